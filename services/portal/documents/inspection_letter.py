"""The letter that asks a member for its self-assessment (督促检查通知书), if it cannot open the inspection online."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from datetime import date

from services.portal.client.cases.inspections import InspectionEntry
from services.portal.documents.model import Document, DocumentBlock, DocumentLink, Paragraph
from services.portal.documents.office import (
    IssuingOffice,
    enclosures,
    salutation,
    sections,
    text_paragraphs,
)
from services.portal.web.citations import AppliedCitation
from services.portal.web.i18n import _, pgettext


@dataclass(frozen=True)
class InspectionLetter:
    """The text that all members get. ``request`` is the docket entry that opened the inspection."""

    office: IssuingOffice
    reference: str
    request: InspectionEntry
    provisions: Sequence[AppliedCitation]
    due_on: date

    def document(self, name: str, address: Sequence[str]) -> Document:
        """Build the letter to one member."""
        files = [
            DocumentLink(file.title, f"/files/documents/{file.id}")
            for file in self.request.documents
            if not file.erased_at
        ]
        letter = self.office.letter(
            _("Notice of inspection"),
            self.request.entered_at,
            self._body(name),
            _("Inspection %(reference)s", reference=self.reference),
        )
        return replace(letter, address=[*address, name], enclosures=enclosures(files))

    def _body(self, name: str) -> Iterator[DocumentBlock]:
        yield salutation(name)
        yield Paragraph(
            _(
                "The association asks your organization to check its compliance with the convention, and to report the result."
            )
        )

        quotations = []
        for provision in self.provisions:
            quotations += self.office.quotation(provision.citation, is_amended=provision.is_amended)

        how_to_answer = Paragraph(
            _(
                "Please send us your self-assessment in writing. Your letter must arrive by %(date)s.",
                date=self.office.day(self.due_on),
            )
        )
        yield from sections(
            (_("What is asked"), text_paragraphs(self.request.text)),
            (pgettext("document", "Provisions concerned"), quotations),
            (_("Your self-assessment"), [how_to_answer, *self.office.contact_details()]),
        )
