"""The letters to the respondent in a case: the notices (调查通知书, 调查结论告知书) and the decisions (决定书).

Each belongs to a docket entry, and shows the case as it was then. It uses only the kinds of entry that the respondent
can read, so an officer's copy can be handed over as it is.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import datetime
from itertools import takewhile

from services.portal.client.cases.postings import Posting
from services.portal.client.cases.violation_cases import (
    Allegation,
    CaseEntry,
    CaseFinding,
    MergedStatement,
    OutcomeInForce,
)
from services.portal.client.lookups import Convention, Party
from services.portal.documents.model import Document, DocumentBlock, DocumentLink, Paragraph
from services.portal.documents.office import (
    IssuingOffice,
    enclosures,
    salutation,
    sections,
    sub_numbered,
    text_paragraphs,
    title_of,
)
from services.portal.documents.postal_notices import NOTICE_TITLES, PostalNotice
from services.portal.documents.postal_service import extension_note, paper_kind, posting_record
from services.portal.web.citations import AppliedCitation, Charge
from services.portal.web.i18n import _, _l, localized, pgettext
from shared.kernel.ids import short_id

TITLES = {
    "service": _l("Notice of investigation"),
    "findings": _l("Notice of findings"),
    "decision": _l("Decision on the case"),
    "reconsideration": _l("Decision on reconsideration"),
}
"""The actions that issue a letter, with its title."""

POSTAL_TITLES = {
    **TITLES,
    "reopening": _l("Notice of reopening"),
    "letter-in-error": _l("Notice of a letter entered in error"),
    **NOTICE_TITLES,
}
"""The title of each kind of paper. A member that is reached by post gets more letters than others."""


@dataclass(frozen=True)
class CaseLetter:
    """A letter to the respondent, with the data that it is made from.

    Attributes:
        respondent: The organization whose conduct the case is about.
        successor: The member that responds for it, if it had been merged into one at the time.
        names: The names of all organizations that have responded, by id.
        docket: The entries up to and including the letter's own.
        later: The entries after it.
        basis: The provision that allows sanctions, if the convention has one.
        postings: The papers that go by post, by the number of their entry.
        address: The lines of the postal address, if this letter goes by post.
        merged_statements: The statements from merged cases that a decision quotes.
    """

    office: IssuingOffice
    convention: Convention | None
    reference: str
    respondent: Party
    successor: Party | None
    names: Mapping[str, str]
    docket: Sequence[CaseEntry]
    later: Sequence[CaseEntry]
    charges: Sequence[Charge]
    standing: OutcomeInForce
    basis: AppliedCitation | None
    postings: Mapping[int, Posting]
    address: Sequence[str]
    merged_statements: Sequence[MergedStatement]

    @property
    def entry(self) -> CaseEntry:
        return self.docket[-1]

    @property
    def _addressee(self) -> str:
        return localized((self.successor or self.respondent).name)

    @property
    def _goes_by_post(self) -> bool:
        return self.entry.number in self.postings

    @property
    def kind(self) -> str:
        """The key of the letter in ``POSTAL_TITLES``."""
        return paper_kind(self.entry, self.postings.get(self.entry.number))

    def document(self) -> Document:
        """Build the letter for the last entry of ``docket``."""
        entry = self.entry
        notices = {
            "service": self._investigation_body,
            "findings": self._findings_body,
            "reopening": self._reopening_body,
            "letter-in-error": self._error_mark_body,
            **dict.fromkeys(NOTICE_TITLES, self._postal_notice_body),
        }
        build_body = notices.get(self.kind, self._decision_body)
        body = build_body()

        number = entry.details.document_number or _("Case %(reference)s", reference=self.reference)
        files = [
            DocumentLink(file.title, f"/files/documents/{file.id}")
            for file in entry.documents
            if not file.erased_at
        ]

        letter = self.office.letter(str(POSTAL_TITLES[self.kind]), entry.entered_at, body, number)
        return replace(
            letter,
            enclosures=enclosures(files),
            remark=self._remark(),
            address=[*self.address, self._addressee] if self.address else (),
            note=extension_note(self.office, entry, self.later) if self._goes_by_post else "",
        )

    def _remark(self) -> str:
        """Return the remark that the letter no longer applies, or an empty string."""
        later_actions = {entry.action for entry in self.later}
        # The letters that go only by post report one event, which stays true.
        if self.kind not in TITLES:
            return ""

        # Any letter other than the notices of investigation ("service") and of findings is a decision.
        if self.entry.action not in ("service", "findings"):
            is_changed = any(
                entry.details.outcome in ("replaced", "annulled") for entry in self.later
            )
            return _("Changed or set aside by a later decision") if is_changed else ""

        if later_actions & {"service", self.entry.action}:
            return _("Replaced by a later notice")
        if "joining" in later_actions:
            return _("This case has been merged into another")
        return _("This case has been discontinued") if "discontinuance" in later_actions else ""

    def _merger_note(self) -> Iterator[Paragraph]:
        if self.successor:
            yield Paragraph(
                _(
                    "The case concerns the conduct of %(name)s, which has been merged into %(successor)s and is "
                    "represented by it.",
                    name=localized(self.respondent.name),
                    successor=localized(self.successor.name),
                )
            )

    def _last_earlier_entry(self, *actions: str) -> CaseEntry | None:
        return next(
            (entry for entry in reversed(self.docket[:-1]) if entry.action in actions), None
        )

    # The notice of investigation

    def _investigation_body(self) -> Iterator[DocumentBlock]:
        """Yield the text of the notice of investigation: the allegations, how to respond, and the member's rights."""
        yield salutation(self._addressee)
        yield from self._merger_note()
        yield Paragraph(
            _(
                "The association is investigating whether %(name)s has breached the %(convention)s "
                "(case %(reference)s). No decision has been made.",
                name=localized(self.respondent.name)
                if self.successor
                else pgettext("in a sentence", "your organization"),
                convention=title_of(self.convention),
                reference=self.reference,
            )
        )
        if earlier := self._last_earlier_entry("service"):
            day = self.office.day(earlier.entered_at)
            yield Paragraph(_("This notice replaces the one issued on %(date)s.", date=day))

        yield from sections(
            (pgettext("document", "Allegations"), list(self._facts())),
            (pgettext("document", "Provisions concerned"), self._provisions()),
            (
                pgettext("document", "Your response"),
                [*text_paragraphs(self.entry.text), *self._how_to_respond()],
            ),
            (pgettext("document", "Your rights"), list(self._rights())),
        )

    def _how_to_respond(self) -> Iterator[Paragraph]:
        """Yield by when and how the member can respond, and the office's contact details."""
        due_on = self.standing.due_on
        if due_on and self._goes_by_post:
            yield Paragraph(
                _(
                    "Please send us your statement and evidence in writing. Your letter must arrive by %(date)s. If "
                    "you do not respond, the case continues.",
                    date=self.office.day(due_on),
                )
            )
        elif due_on and self.entry.action == "findings":
            yield self.office.with_site(
                _(
                    "You can comment on these findings until %(date)s. To do so, sign in at %(site)s and open the "
                    "case. If you do not respond, the case continues.",
                    date=self.office.day(due_on),
                    site=self.office.site,
                )
            )
        elif due_on:
            yield self.office.with_site(
                _(
                    "Please submit your response and evidence by %(date)s. To do so, sign in at %(site)s and open "
                    "the case. If you do not respond, the investigation continues.",
                    date=self.office.day(due_on),
                    site=self.office.site,
                )
            )

        yield from self._how_to_write_to_us()

    def _how_to_write_to_us(self) -> Iterator[Paragraph]:
        if (
            self.standing.due_on
            and self.office.association.office_address
            and not self._goes_by_post
        ):
            yield Paragraph(_("You can also write to us. Your letter must arrive by that date."))
        yield from self.office.contact_details()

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

    # The notices of findings, of a reopening and of a letter entered in error

    def _findings_body(self) -> Iterator[DocumentBlock]:
        """Yield the text of the notice of findings, with the sanction that the investigator proposes."""
        yield salutation(self._addressee)
        yield from self._merger_note()
        yield Paragraph(
            _(
                "The investigation in case %(reference)s under the %(convention)s has led to the findings below. No "
                "decision has been made. A different officer will decide the case.",
                convention=title_of(self.convention),
                reference=self.reference,
            )
        )

        proposals = {
            "circular": _(
                "The investigator proposes a reprimand in an internal circular to all members."
            ),
            "cancellation": _("The investigator proposes to cancel the membership."),
        }
        proposal = proposals.get(
            self.entry.details.intended or "", _("The investigator proposes no sanction.")
        )
        yield from sections(
            (pgettext("document", "Facts and findings"), list(self._facts())),
            (_("Summary of the investigation"), text_paragraphs(self.entry.text)),
            (pgettext("document", "Provisions concerned"), self._provisions()),
            (_("Proposed sanction"), [Paragraph(proposal)]),
            (pgettext("document", "Your comments"), list(self._how_to_respond())),
        )

    def _reopening_body(self) -> Iterator[DocumentBlock]:
        yield salutation(self._addressee)
        yield from self._merger_note()
        yield Paragraph(
            _(
                "The association has reopened case %(reference)s. The decision stands until an officer who has had no "
                "part in the case reviews it. The outcome can be milder or harsher.",
                reference=self.reference,
            )
        )
        yield from sections(
            (pgettext("document", "Reasons for reopening"), text_paragraphs(self.entry.text)),
            (pgettext("document", "Facts and findings"), list(self._facts())),
            (pgettext("document", "Your comments"), list(self._how_to_respond())),
        )

    def _error_mark_body(self) -> Iterator[DocumentBlock]:
        """Yield the text of the notice that a letter was recorded as the member's by mistake."""
        yield salutation(self._addressee)
        yield Paragraph(
            _(
                "The letter received on %(date)s was entered in error, and no longer counts as the member’s statement.",
                date=self.office.day(
                    self.entry.details.letter_received_on or self.entry.entered_at
                ),
            )
        )
        yield Paragraph(_("If your organization did send it, contact the association at once."))

        review = self._review_request()
        if review and review.number == self.entry.details.letter_in_error:
            yield Paragraph(_("The review goes on, and the member can add its own grounds."))
        yield from self.office.contact_details()

    def _postal_notice_body(self) -> Iterator[DocumentBlock]:
        yield salutation(self._addressee)
        notice = PostalNotice(
            self.office,
            reference=self.reference,
            accused=localized(self.respondent.name),
            docket=self.docket,
            due_on=self.standing.due_on,
        )
        yield from notice.body(self.kind)

    # The parts that all letters have

    def _facts(self) -> Iterator[Paragraph]:
        """Yield the period, provision and facts of each allegation, and its finding if there is one."""
        for number, charge in enumerate(self.charges, start=1):
            article = localized(charge.provision.citation.label)
            line = _(
                "Period: %(period)s. Provision: %(article)s.",
                period=self._period(charge.allegation),
                article=article,
            )
            yield Paragraph(sub_numbered(number, line) if len(self.charges) > 1 else line)
            yield from text_paragraphs(charge.allegation.facts)
            if finding := charge.finding:
                yield Paragraph(_verdict_sentence(finding, article))
                yield from text_paragraphs("" if self._is_set_aside(finding) else finding.reasons)

    def _is_set_aside(self, finding: CaseFinding) -> bool:
        """Check whether an annulment has followed the latest finding on this allegation.

        An annulment clears the member, but a finding keeps its old reasons until it is rewritten.
        """
        for entry in reversed(self.docket):
            if any(
                recorded.allegation == finding.allegation for recorded in entry.details.findings
            ):
                return False
            if entry.details.outcome == "annulled":
                return True
        return False

    def _period(self, allegation: Allegation) -> str:
        first = self.office.day(allegation.from_on)
        last = self.office.day(allegation.to_on)
        return first if first == last else _("%(first)s to %(last)s", first=first, last=last)

    def _provisions(self) -> list[Paragraph]:
        """Quote each provision of the charges once, and the basis of the sanction if there is one."""
        applied = [charge.provision for charge in self.charges]
        if self.basis and self.standing.measure:
            applied.append(self.basis)
        distinct = {
            (provision.citation.id, provision.citation.version): provision for provision in applied
        }

        paragraphs = []
        for provision in distinct.values():
            paragraphs += self.office.quotation(provision.citation, is_amended=provision.is_amended)
        return paragraphs

    # The decisions

    def _decision_body(self) -> Iterator[DocumentBlock]:
        """Yield the text of a decision on the case or on its review."""
        review = self._review_request()
        ruling_heading = _("Appeal decision") if review else pgettext("document", "Decision")
        yield Paragraph(_("Respondent: %(name)s", name=localized(self.respondent.name)))
        yield Paragraph(_("Unified social credit code: %(code)s", code=self.respondent.identifier))
        yield from self._merger_note()
        yield from self._background(review)

        yield from sections(
            (pgettext("document", "Facts and findings"), list(self._facts())),
            (pgettext("document", "The respondent’s statement"), self._statements()),
            (pgettext("document", "Reasons"), text_paragraphs(self.entry.text)),
            (pgettext("document", "Provisions applied"), self._provisions()),
            (ruling_heading, list(self._ruling())),
            (pgettext("document", "Appeal"), list(self._how_to_appeal())),
        )

    def _review_request(self) -> CaseEntry | None:
        """Return the appeal or the reopening that began this review."""
        ruling = self._last_earlier_entry("decision", "discontinuance", "reconsideration")
        since_ruling = self.docket[self.docket.index(ruling) :] if ruling else []
        return next(
            (entry for entry in since_ruling if entry.action == "reconsideration-request"), None
        )

    def _posting_records(self) -> Iterator[Paragraph]:
        for paper in self.docket[:-1]:
            if posting := self.postings.get(paper.number):
                title = str(POSTAL_TITLES[paper_kind(paper, posting)])
                yield posting_record(self.office, title, paper, posting, self.entry)

    def _introduction(self) -> Paragraph:
        """Return the opening of a decision. It dates the service of the allegations, unless they went by post."""
        service = self._last_earlier_entry("service") or self.entry
        if service.number in self.postings:
            return Paragraph(
                _(
                    "The association has investigated whether the respondent breached the %(convention)s "
                    "(case %(reference)s).",
                    convention=title_of(self.convention),
                    reference=self.reference,
                )
            )
        return Paragraph(
            _(
                "The association has investigated whether the respondent breached the %(convention)s "
                "(case %(reference)s). The allegations were served on %(date)s.",
                convention=title_of(self.convention),
                reference=self.reference,
                date=self.office.day(service.entered_at),
            )
        )

    def _background(self, review: CaseEntry | None) -> Iterator[Paragraph]:
        """Yield the history of the case. In a review, it includes the earlier ruling and how the review began."""
        yield self._introduction()
        yield from self._posting_records()

        ruling = self._last_earlier_entry("decision", "discontinuance", "reconsideration")
        if review and ruling:
            decided_on = self.office.day(ruling.entered_at)
            day = self.office.day(review.entered_at)
            if number := ruling.details.document_number:
                line = _(
                    "The case was decided on %(date)s (%(number)s).", date=decided_on, number=number
                )
            else:
                line = _("The case was decided on %(date)s.", date=decided_on)
            yield Paragraph(line)

            if review.details.reopens:
                yield Paragraph(
                    _("The association reopened it on %(date)s, for these reasons:", date=day)
                )
                yield from text_paragraphs(review.text)
            # The letter that began the appeal was later marked as entered in error.
            elif review.details.marked_at:
                yield Paragraph(
                    _(
                        "The review began on %(date)s, when a letter was recorded as an appeal.",
                        date=day,
                    )
                )
            else:
                day = self.office.day(review.details.received_on or review.entered_at)
                yield Paragraph(_("The respondent appealed on %(date)s.", date=day))

    def _statements(self) -> list[Paragraph]:
        """Quote all that the respondent has submitted, and mention the hearings."""
        paragraphs = []
        for entry in self.docket:
            day = self.office.day(entry.entered_at)
            is_statement = entry.member_id and entry.action in (
                "response",
                "reconsideration-request",
            )
            # A letter marked as entered in error gets a note in place of its quotation.
            if is_statement or entry.details.marked_at:
                paragraphs += text_paragraphs(self._quotation(entry))
            elif entry.action == "session":
                paragraphs.append(
                    Paragraph(
                        _("The minutes of a hearing or interview were filed on %(date)s.", date=day)
                    )
                )

        paragraphs += self._merged_quotations()
        return paragraphs or [
            Paragraph(_("The respondent submitted no written statement in this case."))
        ]

    def _merged_quotations(self) -> Iterator[Paragraph]:
        for case_id in self.entry.details.merged_cases:
            yield Paragraph(
                _(
                    "The following was submitted in case %(reference)s, which has been merged into this case:",
                    reference=short_id(case_id).removeprefix("#"),
                )
            )
            for statement in self.merged_statements:
                if statement.case_id == case_id:
                    yield from text_paragraphs(self._quotation(statement.entry))

    def _error_notice(self, letter: CaseEntry, marked_at: datetime) -> str:
        """Return the sentence that replaces the quotation of a letter that was entered in error.

        Only a decision made after the mark can say that the letter was set aside.
        """
        received_on = self.office.day(letter.details.received_on or letter.entered_at)
        marked_on = self.office.day(marked_at)

        if marked_at > self.entry.entered_at:
            return _(
                "The letter received on %(received)s was marked as entered in error on %(date)s, after this decision. "
                "Its quotation has been removed.",
                received=received_on,
                date=marked_on,
            )
        return _(
            "A letter received on %(received)s was marked as entered in error on %(date)s, and was set aside.",
            received=received_on,
            date=marked_on,
        )

    def _quotation(self, entry: CaseEntry) -> str:
        """Quote a statement with its author and date, unless it was entered in error."""
        if entry.details.marked_at:
            return self._error_notice(entry, entry.details.marked_at)

        name = pgettext("in a sentence", "the respondent")
        if self.successor and entry.member_id:
            name = self.names.get(entry.member_id) or name

        day = self.office.day(entry.details.received_on or entry.entered_at)
        if entry.details.is_in_time:
            return _(
                "In a letter received on %(date)s, within the deadline, %(name)s stated: “%(text)s”",
                date=day,
                name=name,
                text=entry.text,
            )
        if entry.details.received_on:
            return _(
                "In a letter received on %(date)s, %(name)s stated: “%(text)s”",
                date=day,
                name=name,
                text=entry.text,
            )
        return _("On %(date)s, %(name)s stated: “%(text)s”", date=day, name=name, text=entry.text)

    @property
    def _is_moot(self) -> bool:
        """Whether the membership had ended before it could be cancelled. The register reports that after a ruling."""
        until_next_ruling = takewhile(lambda entry: entry.action != "reconsideration", self.later)
        effects = [
            entry for entry in (*self.docket, *until_next_ruling) if entry.action == "effect"
        ]
        return bool(effects) and effects[-1].details.outcome == "moot"

    def _ruling(self) -> Iterator[Paragraph]:
        """Yield the outcome of any review, the sanction, and what becomes of a cancellation of the membership."""
        details = self.entry.details
        outcomes = {
            "confirmed": _("The earlier decision is upheld."),
            "replaced": _("The earlier decision is changed."),
            "annulled": _("The earlier decision is set aside."),
        }
        if details.outcome in outcomes:
            yield Paragraph(outcomes[details.outcome])
        yield Paragraph(self._sanction_sentence())

        if self._is_moot:
            if self.standing.measure == "cancellation":
                yield Paragraph(
                    _("The cancellation has no effect, because the membership had already ended.")
                )
        elif details.lifted_before_effect:
            yield Paragraph(_("The cancellation is lifted, and has not ended the membership."))
        elif details.readmitted_from:
            day = self.office.day(details.readmitted_from)
            yield Paragraph(_("The organization is readmitted from %(date)s.", date=day))
        elif details.cancellation:
            yield Paragraph(
                _("The cancellation is lifted, and the membership counts as uninterrupted.")
            )

    def _sanction_sentence(self) -> str:
        """State the sanction, or that there is none. A cancellation is dated unless it precedes this letter."""
        # ``standing`` is the outcome in force when this letter was issued.
        measure = self.standing.measure
        effective_on = self.standing.effective_on
        if measure == "circular":
            return _("The respondent is reprimanded in an internal circular to all members.")

        if effective_on and effective_on >= self.office.formats.local_date(self.entry.entered_at):
            day = self.office.day(effective_on)
            return _(
                "The respondent’s membership is cancelled with effect from %(date)s.", date=day
            )
        if measure == "cancellation":
            return _("The respondent’s membership is cancelled.")

        if any(finding.breach and finding.verified for finding in self.standing.findings):
            return _("The respondent breached the convention. No sanction is imposed.")
        return _("No breach of the convention was found. No sanction is imposed.")

    def _how_to_appeal(self) -> Iterator[Paragraph]:
        """Yield by when and how the respondent can appeal, and whether an appeal suspends the sanction."""
        if self.standing.due_on is None:
            yield Paragraph(_("There is no further appeal against this decision."))
            return

        if self._goes_by_post:
            yield Paragraph(
                _(
                    "The respondent can appeal against this decision in writing. Its letter must arrive by %(date)s. "
                    "An officer who has had no part in the case decides the appeal.",
                    date=self.office.day(self.standing.due_on),
                )
            )
        else:
            yield self.office.with_site(
                _(
                    "The respondent can appeal against this decision until %(date)s. To do so, sign in at %(site)s, open "
                    "the case and choose “Appeal against the decision”. An officer who has had no part in the case "
                    "decides the appeal.",
                    date=self.office.day(self.standing.due_on),
                    site=self.office.site,
                )
            )
        yield from self._how_to_write_to_us()

        if self.standing.measure == "cancellation":
            yield Paragraph(
                _(
                    "If the cancellation has not yet taken effect, it is put on hold during an appeal."
                )
            )
        elif self.standing.measure:
            yield Paragraph(_("An appeal does not suspend this decision."))


def _verdict_sentence(finding: CaseFinding, article: str) -> str:
    sentences = {
        "harmful": _(
            "The association finds a breach of %(article)s, with adverse effects.", article=article
        ),
        "harmless": _(
            "The association finds a breach of %(article)s, without adverse effects.",
            article=article,
        ),
        "unproven": _(
            "The association finds that a breach of %(article)s has not been proven.",
            article=article,
        ),
        "no_breach": _("The association finds no breach of %(article)s.", article=article),
    }
    return sentences[finding.verdict]
