"""The texts of the notices in a case, such as 调查通知书 and 调查结论告知书."""

from collections.abc import Iterator
from dataclasses import dataclass

from services.portal.documents.case_record import CaseAtIssue
from services.portal.documents.office import salutation, sections, text_paragraphs
from services.portal.web.i18n import _, localized, pgettext
from shared.kernel.letter_text import DocumentBlock, Paragraph


@dataclass(frozen=True)
class CaseNotice:
    """Each public method yields the text of one kind of notice."""

    case: CaseAtIssue

    def investigation(self) -> Iterator[DocumentBlock]:
        """Yield the text of the notice of investigation: the allegations, how to respond, and the member's rights."""
        yield salutation(self.case.addressee)
        yield from self.case.merger_note()
        yield Paragraph(
            _(
                "The association is investigating whether %(name)s has breached the %(convention)s "
                "(case %(reference)s). No decision has been made.",
                name=localized(self.case.respondent.name)
                if self.case.successor
                else pgettext("in a sentence", "your organization"),
                convention=self.case.convention_title,
                reference=self.case.reference,
            )
        )
        if earlier := self.case.last_earlier_entry("service"):
            day = self.case.office.day(earlier.entered_at)
            yield Paragraph(_("This notice replaces the one issued on %(date)s.", date=day))

        yield from sections(
            (pgettext("document", "Allegations"), list(self.case.facts())),
            (pgettext("document", "Provisions concerned"), self.case.provisions()),
            (
                pgettext("document", "Your response"),
                [*text_paragraphs(self.case.entry.text), *self._how_to_respond()],
            ),
            (pgettext("document", "Your rights"), list(self._rights())),
        )

    def _how_to_respond(self) -> Iterator[Paragraph]:
        """Yield by when and how the member can respond, and the office's contact details."""
        due_on = self.case.due_on
        if due_on and self.case.goes_by_post:
            yield Paragraph(
                _(
                    "Please send us your statement and evidence in writing. Your letter must arrive by %(date)s. If "
                    "you do not respond, the case continues.",
                    date=self.case.office.day(due_on),
                )
            )
        elif due_on and self.case.entry.action == "findings":
            yield self.case.office.with_site(
                _(
                    "You can comment on these findings until %(date)s. To do so, sign in at %(site)s and open the "
                    "case. If you do not respond, the case continues.",
                    date=self.case.office.day(due_on),
                    site=self.case.office.site,
                )
            )
        elif due_on:
            yield self.case.office.with_site(
                _(
                    "Please submit your response and evidence by %(date)s. To do so, sign in at %(site)s and open "
                    "the case. If you do not respond, the investigation continues.",
                    date=self.case.office.day(due_on),
                    site=self.case.office.site,
                )
            )

        yield from self.case.how_to_write_to_us()

    @staticmethod
    def _rights() -> Iterator[Paragraph]:
        yield Paragraph(
            _(
                "You have the right to be heard. You can respond to the allegations, submit evidence, and comment on "
                "the findings before a decision is made."
            )
        )
        yield Paragraph(
            _("You can ask for more time, and object to an officer who has a conflict of interest.")
        )

    def findings(self) -> Iterator[DocumentBlock]:
        """Yield the text of the notice of findings, with the sanction that the investigator proposes."""
        yield salutation(self.case.addressee)
        yield from self.case.merger_note()
        yield Paragraph(
            _(
                "The investigation in case %(reference)s under the %(convention)s has led to the findings below. No "
                "decision has been made. A different officer will decide the case.",
                convention=self.case.convention_title,
                reference=self.case.reference,
            )
        )

        proposals = {
            "circular": _(
                "The investigator proposes a reprimand in an internal circular to all members."
            ),
            "cancellation": _("The investigator proposes to cancel the membership."),
        }
        proposal = proposals.get(
            self.case.entry.details.intended or "", _("The investigator proposes no sanction.")
        )
        # A paper keeps its wording as issued: one without stored dates calls the findings the association's.
        facts = self.case.facts(are_preliminary=self.case.entry.details.as_issued is not None)
        yield from sections(
            (pgettext("document", "Facts and findings"), list(facts)),
            (_("Summary of the investigation"), text_paragraphs(self.case.entry.text)),
            (pgettext("document", "Provisions concerned"), self.case.provisions()),
            (_("Proposed sanction"), [Paragraph(proposal)]),
            (pgettext("document", "Your comments"), list(self._how_to_respond())),
        )

    def reopening(self) -> Iterator[DocumentBlock]:
        yield salutation(self.case.addressee)
        yield from self.case.merger_note()
        yield Paragraph(
            _(
                "The association has reopened case %(reference)s. The decision stands until an officer who has had no "
                "part in the case reviews it. The outcome can be milder or harsher.",
                reference=self.case.reference,
            )
        )
        yield from sections(
            (pgettext("document", "Reasons for reopening"), text_paragraphs(self.case.entry.text)),
            (pgettext("document", "Facts and findings"), list(self.case.facts())),
            (pgettext("document", "Your comments"), list(self._how_to_respond())),
        )

    def error_mark(self) -> Iterator[DocumentBlock]:
        """Yield the text of the notice that a letter was recorded as the member's by mistake."""
        yield salutation(self.case.addressee)
        yield Paragraph(
            _(
                "The letter received on %(date)s was entered in error, and no longer counts as the member’s statement.",
                date=self.case.office.day(
                    self.case.entry.details.letter_received_on or self.case.entry.entered_at
                ),
            )
        )
        yield Paragraph(_("If your organization did send it, contact the association at once."))

        review = self.case.review_request()
        if review and review.number == self.case.entry.details.letter_in_error:
            yield Paragraph(_("The review goes on, and the member can add its own grounds."))
        yield from self.case.office.contact_details()
