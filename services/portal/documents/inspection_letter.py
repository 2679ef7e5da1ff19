"""The letter that asks a member for its self-assessment (督促检查通知书), if it cannot open the inspection online."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from datetime import date

from services.portal.client.cases.inspections import InspectionEntry
from services.portal.documents.model import Annotations, Document
from services.portal.documents.notes import (
    Note,
    annotate,
    erasure_notes,
    holiday_notes,
    moved_deadline_remark,
)
from services.portal.documents.office import (
    IssuingOffice,
    enclosed_files,
    salutation,
    sections,
    text_paragraphs,
)
from services.portal.web.citations import Quotation
from services.portal.web.i18n import _, pgettext
from shared.kernel.letter_text import DocumentBlock, Paragraph


@dataclass(frozen=True)
class InspectionLetter:
    """The text that all members get. ``request`` is the docket entry that opened the inspection."""

    office: IssuingOffice
    reference: str
    request: InspectionEntry
    provisions: Sequence[Quotation]
    due_on: date

    def document(self, name: str, address: Sequence[str]) -> Document:
        """Build the letter to one member."""
        letter = self.office.letter(
            _("Notice of inspection"),
            self.request.entered_at,
            self._body(name),
            _("Inspection %(reference)s", reference=self.reference),
        )
        return replace(
            letter, address=[*address, name], enclosures=enclosed_files(self.request.documents)
        )

    def _body(self, name: str) -> Iterator[DocumentBlock]:
        yield salutation(name)
        yield Paragraph(
            _(
                "The association asks your organization to check its compliance with the convention, and to report the result."
            )
        )

        how_to_answer = Paragraph(
            _(
                "Please send us your self-assessment in writing. Your letter must arrive by %(date)s.",
                date=self.office.day(self.due_on),
            )
        )
        yield from sections(
            (_("What is asked"), text_paragraphs(self.request.text)),
            (pgettext("document", "Provisions concerned"), self.office.quotations(self.provisions)),
            (_("Your self-assessment"), [how_to_answer, *self.office.contact_details()]),
        )


def inspection_annotations(
    letter: InspectionLetter, due_on: date, changes_of_text: Sequence[Note]
) -> Annotations:
    """Note what has changed since the inspection began. The letters have yet to be posted, so a new deadline leads."""
    formats = letter.office.formats
    moved = holiday_notes(formats, letter.due_on, due_on)
    notes = [*moved, *erasure_notes(letter.request.documents), *changes_of_text]

    remark = moved_deadline_remark(formats, due_on) if moved else ""
    return annotate(formats, notes, remark=remark, are_above_body=bool(moved))
