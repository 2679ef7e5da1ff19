"""The short notices that tell a respondent by post what others would read in the history of their case."""

from collections.abc import Iterator
from dataclasses import dataclass

from services.portal.documents.case_record import CaseAtIssue
from services.portal.documents.office import salutation, text_paragraphs
from services.portal.web.i18n import _, _l, localized
from shared.kernel.ids import short_id
from shared.kernel.letter_text import Paragraph

NOTICE_TITLES = {
    "discontinuance": _l("Notice of discontinuance"),
    "joining": _l("Notice of merged cases"),
    "appeal-receipt": _l("Receipt for an appeal"),
    "succession": _l("Notice to the new respondent"),
    "deadline": _l("Notice of a new deadline"),
}
"""The title of each notice, by the kind of paper."""


@dataclass(frozen=True)
class PostalNotice:
    """The notice of the last entry in the case's docket."""

    case: CaseAtIssue

    def body(self) -> Iterator[Paragraph]:
        yield salutation(self.case.addressee)

        texts = {
            "discontinuance": self._discontinuance,
            "joining": self._joining,
            "appeal-receipt": self._appeal_receipt,
            "succession": self._succession,
            "deadline": self._new_deadline,
        }
        yield from texts[self.case.kind]()
        yield from self.case.office.contact_details()

    def _discontinuance(self) -> Iterator[Paragraph]:
        yield Paragraph(
            _(
                "The association has discontinued case %(reference)s without a decision. No sanction is imposed, and "
                "your organization need not respond.",
                reference=self.case.reference,
            )
        )
        yield from self._reasons()

    def _joining(self) -> Iterator[Paragraph]:
        yield Paragraph(
            _(
                "Case %(reference)s has been merged into case %(other)s, which continues with its own deadlines. Your "
                "organization’s statements are considered there.",
                reference=self.case.reference,
                other=short_id(self.case.entry.details.case_id or "").removeprefix("#"),
            )
        )
        yield from self._reasons()

    def _appeal_receipt(self) -> Iterator[Paragraph]:
        details = self.case.entry.details
        yield Paragraph(
            _(
                "The letter received on %(date)s has been recorded as your organization’s appeal in case "
                "%(reference)s. An officer who has had no part in the case decides it.",
                date=self.case.office.day(details.received_on or self.case.entry.entered_at),
                reference=self.case.reference,
            )
        )

        if details.stay == "granted":
            yield Paragraph(_("The cancellation of membership is on hold during the appeal."))
        elif details.stay:
            yield Paragraph(_("The cancellation of membership stays in effect during the appeal."))
        yield from self._how_to_answer("violation.reconsideration_term")

    def _succession(self) -> Iterator[Paragraph]:
        yield Paragraph(
            _(
                "Following a merger or its reversal, your organization is now the respondent in case %(reference)s, "
                "which concerns the conduct of %(name)s.",
                reference=self.case.reference,
                name=localized(self.case.respondent.name),
            )
        )
        yield Paragraph(
            _(
                "Copies of the earlier letters are attached, including the allegations. The deadline below replaces "
                "theirs."
            )
        )
        yield from self._how_to_answer(self.case.entry.details.deadline)

    def _new_deadline(self) -> Iterator[Paragraph]:
        details = self.case.entry.details
        if self.case.entry.action == "extension-refusal":
            line = _(
                "Your request for more time in case %(reference)s has been refused.",
                reference=self.case.reference,
            )
        else:
            line = _(
                "Your organization’s deadline in case %(reference)s has changed.",
                reference=self.case.reference,
            )
        yield Paragraph(line)

        is_suspension = details.deadline == "violation.waiting"
        issued_on = self.case.office.formats.local_date(self.case.entry.entered_at)
        if is_suspension and details.until and details.until > issued_on:
            day = self.case.office.day(details.until)
            yield Paragraph(_("This case is suspended until %(date)s.", date=day))

        yield from self._reasons()
        yield from self._how_to_answer(details.deadline)

    def _reasons(self) -> Iterator[Paragraph]:
        yield from text_paragraphs(_("Reason: %(reason)s", reason=self.case.entry.text))

    def _how_to_answer(self, deadline: str | None) -> Iterator[Paragraph]:
        """Yield by when the respondent's letter must arrive. ``deadline`` is the key of its time limit."""
        if self.case.due_on is None:
            return

        day = self.case.office.day(self.case.due_on)
        if deadline == "violation.reconsideration_term":
            yield Paragraph(
                _(
                    "An appeal, or further grounds for one, must reach us in writing by %(date)s.",
                    date=day,
                )
            )
        else:
            yield Paragraph(_("Your letter must reach us by %(date)s.", date=day))
