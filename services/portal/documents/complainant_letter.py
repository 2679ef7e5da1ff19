"""A letter to a person who complained by post or telephone."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from datetime import date, datetime

from services.portal.client.cases.reports import LetterToComplainant, ReportEntry
from services.portal.documents.model import Annotations, Document
from services.portal.documents.notes import Note, annotate, erasure_notes, holiday_notes
from services.portal.documents.office import IssuingOffice, text_paragraphs
from services.portal.web.i18n import _, _l
from shared.kernel.letter_text import Paragraph

TITLES = {
    "tip": _l("Acknowledgement of your complaint"),
    "question": _l("A question about your complaint"),
    "refusal": _l("Decision not to investigate"),
    "answer": _l("The outcome of your complaint"),
}
"""The title of each letter, by the action of its docket entry."""


@dataclass(frozen=True)
class ComplainantLetter:
    """The letter that conveys the docket entry ``entry``.

    Attributes:
        text: The officer's words, if the letter has any.
        verdict: The outcome of the case, if the letter tells it.
        replaces_outcome: Whether an earlier letter has told another.
        due_on: The day by which the association promised to screen the complaint.
        breaches: The labels of the provisions that the member broke.
    """

    office: IssuingOffice
    reference: str
    name: str
    address: str
    received_at: datetime
    company: str
    entry: ReportEntry
    text: str | None
    verdict: str | None
    replaces_outcome: bool
    due_on: date | None
    breaches: Sequence[str]

    def document(self) -> Document:
        title = str(TITLES.get(self.entry.action, self.entry.action))
        number = _("Reference: %(reference)s", reference=self.reference)
        return self.office.official(title, self.entry.entered_at, self._body(), number)

    def _body(self) -> Iterator[Paragraph]:
        yield Paragraph(_("Delivery address: %(address)s", address=self.address), "addressee")
        yield Paragraph(_("Dear %(name)s,", name=self.name), "flush")
        yield Paragraph(
            _(
                "On %(date)s, we received your complaint about %(name)s.",
                date=self.office.day(self.received_at),
                name=self.company,
            )
        )

        yield from map(Paragraph, self._message())
        yield from text_paragraphs(self.text)
        yield from self.office.contact_details()

        for file in self.entry.documents:
            if self.entry.action != "tip" and not file.erased_at:
                yield Paragraph(_("Enclosed: %(file)s", file=file.title))

    def _message(self) -> Iterator[str]:
        if self.entry.action == "tip":
            if self.due_on:
                yield _(
                    "We will decide by %(date)s whether to investigate, and let you know.",
                    date=self.office.day(self.due_on),
                )
            yield _("The member is not told who you are.")
        elif self.entry.action == "question":
            yield _(
                "Please answer the following by letter or telephone, and quote the reference above:"
            )
        elif self.entry.action == "refusal":
            yield _("We have decided not to investigate, for these reasons:")
        else:
            yield from self._outcome()

    def _outcome(self) -> Iterator[str]:
        if self.replaces_outcome:
            yield _("The case has been reviewed. This letter replaces our earlier one.")

        verdicts = {
            "breach": _(
                "The association has investigated, and found that the member broke the convention."
            ),
            "cleared": _(
                "The association has investigated, and found no breach of the convention."
            ),
            "discontinued": _(
                "The case ended without a decision. The association has not said whether the member broke the convention."
            ),
        }
        yield verdicts.get(self.verdict or "", _("The case is closed."))

        if self.breaches:
            labels = _(", ").join(self.breaches)
            yield _("It broke %(provisions)s. No other breach was found.", provisions=labels)
            yield _("The association does not tell the public whether it imposes a sanction.")


def complainant_annotations(
    letter: ComplainantLetter,
    later: Sequence[LetterToComplainant],
    due_on: date | None,
    corrected_names: Sequence[Note],
) -> Annotations:
    """Note what has happened since a letter was issued. ``due_on`` is today's day of the deadline that it states."""
    formats = letter.office.formats
    notes = [*corrected_names]
    if letter.entry.action == "tip":
        notes += holiday_notes(formats, letter.due_on, due_on)
    else:
        notes += erasure_notes(letter.entry.documents)

    new_outcome = next((other for other in later if other.verdict), None)
    if not (letter.verdict and new_outcome):
        return annotate(formats, notes)

    notes.append(Note(new_outcome.entered_at, _("A later notice has replaced this one.")))
    return annotate(formats, notes, remark=_("Replaced by a later notice"))
