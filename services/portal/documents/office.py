"""What all documents share: the association as their issuer, and the customary wording of their parts."""

import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from datetime import date

from services.portal.client.cases.matters import Exhibit
from services.portal.client.lookups import Association, Convention
from services.portal.client.models import Text
from services.portal.documents.model import Document, IssuerSignature
from services.portal.web.citations import Quotation
from services.portal.web.formats import Formats
from services.portal.web.i18n import _, current_language, localized, pgettext
from shared.kernel.chinese_numerals import chinese
from shared.kernel.letter_text import DocumentBlock, DocumentLink, Paragraph, paragraphs
from shared.kernel.text import quoted_title

_EXTENSION = re.compile(
    r"(?<=.)\.(pdf|ofd|docx?|xlsx?|pptx?|wps|et|csv|txt|zip|rar|jpe?g|png)$", re.I
)


@dataclass(frozen=True)
class IssuingOffice:
    """The association as it was on a document's date. ``site`` is the address of its web pages."""

    association: Association
    formats: Formats
    site: str

    @property
    def name(self) -> str:
        return localized(self.association.name) or _("The association")

    def day(self, value: date) -> str:
        return self.formats.day(value)

    def document(self, title: str, at: date, body: Iterable[DocumentBlock]) -> Document:
        """Start a document that has no letterhead and no signature."""
        return Document(title, self.formats.local_date(at), list(body), unbroken=[self.name])

    def letter(self, title: str, at: date, body: Iterable[DocumentBlock], number: str) -> Document:
        """Start a letter to one party, with the association's name above its title."""
        document = self.document(title, at, body)
        issuer = IssuerSignature(self.name, self.day(at))
        return replace(document, heading=self.name, number=number, issuer=issuer)

    def official(
        self, title: str, at: date, body: Iterable[DocumentBlock], number: str
    ) -> Document:
        """Start a document with a red letterhead and an imprint, after GB/T 9704."""
        return replace(
            self.letter(title, at, body, number),
            heading="",
            letterhead=pgettext("letterhead", "%(name)s", name=self.name),
            imprint=(self.name, _("Issued %(date)s", date=self.day(at))),
        )

    def with_site(self, text: str) -> Paragraph:
        """Return a paragraph in which the address of the web pages is a link."""
        return Paragraph(text, link=DocumentLink(self.site, self.formats.url()))

    def contact_details(self) -> Iterator[Paragraph]:
        if address := self.association.office_address:
            yield Paragraph(_("Our address: %(address)s", address=address))
        if telephone := self.association.telephone:
            yield Paragraph(_("Telephone: %(number)s", number=telephone))

    def quotations(self, provisions: Iterable[Quotation]) -> list[Paragraph]:
        return [paragraph for provision in provisions for paragraph in self._quotation(provision)]

    def _quotation(self, provision: Quotation) -> list[Paragraph]:
        citation = provision.citation
        label = localized(citation.label)
        if provision.names_version:
            label = _("%(article)s (version %(version)s)", article=label, version=citation.version)

        href = f"{self.formats.url('convention', version=citation.version)}#{citation.id}"
        text = localized(citation.text)
        first, *rest = text_paragraphs(
            _("%(article)s: “%(text)s”", article=label, text=text) if text else label
        )
        return [replace(first, link=DocumentLink(label, href)), *rest]


def text_paragraphs(text: Text | str | None) -> list[Paragraph]:
    """Split a user's text into paragraphs, one for each line that is not blank."""
    return paragraphs(localized(text) if isinstance(text, Text) else text or "")


def quoted(title: str) -> str:
    return quoted_title(title, current_language.get())


def salutation(name: str) -> Paragraph:
    return Paragraph(_("To %(name)s:", name=name), "flush")


def closing_formula(words: str) -> list[Paragraph]:
    """Return a customary closing line, such as 特此公告. An English document gets none."""
    return [Paragraph(words)] if _in_chinese() else []


def sections(
    *parts: tuple[str, Sequence[DocumentBlock]], are_numbered: bool = True
) -> Iterator[DocumentBlock]:
    """Number the sections, each given as its heading and content. Empty ones are left out."""
    filled_parts = [(heading, blocks) for heading, blocks in parts if blocks]
    for number, (heading, blocks) in enumerate(filled_parts, start=1):
        yield Paragraph(numbered(number, heading) if are_numbered else heading, "heading")
        yield from blocks


def numbered(number: int, text: str) -> str:
    """Number a heading: 一、text, or 1. text."""
    return f"{_numeral(number)}、{text}" if _in_chinese() else f"{number}. {text}"


def sub_numbered(number: int, text: str) -> str:
    """Number an item within a section: （一）text, or (1) text."""
    return f"（{_numeral(number)}）{text}" if _in_chinese() else f"({number}) {text}"


def _in_chinese() -> bool:
    return current_language.get() == "zh"


def _numeral(number: int) -> str:
    return chinese(number) if number < 100 else str(number)


def enclosures(links: Sequence[DocumentLink]) -> list[Paragraph]:
    """List the attachments, numbered if there are several. A link without ``href`` is only named."""
    lines = []
    for number, file in enumerate(links, start=1):
        title = _EXTENSION.sub("", file.words)
        link = replace(file, words=title.removeprefix(f"附件{number}：") or title)
        line = f"{number}. {link.words}" if len(links) > 1 else link.words
        if len(links) == 1 or (number == 1 and _in_chinese()):
            line = _("Attachment: %(title)s", title=line)
        elif _in_chinese():
            line = "\u3000" * len("附件：") + line
        lines.append(Paragraph(line, link=link if link.href else None))

    has_heading = len(links) > 1 and not _in_chinese()
    return [Paragraph(_("Attachments:")), *lines] if has_heading else lines


def enclosed_files(files: Iterable[Exhibit]) -> list[Paragraph]:
    """List the files of a docket entry as attachments, without those that have been erased."""
    return enclosures(
        [
            DocumentLink(file.title, f"/files/documents/{file.id}")
            for file in files
            if not file.erased_at
        ]
    )


def title_of(convention: Convention | None) -> str:
    """Return the convention's name as a sentence cites it. In Chinese, it is in title marks."""
    title = localized(convention.titles) if convention else ""
    if not title:
        return pgettext("title", "convention")
    return quoted(title) if _in_chinese() and not title.startswith("《") else title
