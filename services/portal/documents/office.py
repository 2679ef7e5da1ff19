"""What all documents share: the association as their issuer, and the customary wording of their parts."""

import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from datetime import date
from itertools import groupby

from services.portal.client.cases.matters import Exhibit
from services.portal.client.lookups import Association, Convention
from services.portal.client.models import Text
from services.portal.documents.model import (
    Document,
    DocumentBlock,
    DocumentLink,
    IssuerSignature,
    Paragraph,
    Table,
)
from services.portal.web.citations import Quotation
from services.portal.web.formats import Formats
from services.portal.web.i18n import _, current_language, localized, pgettext
from shared.kernel.chinese_numerals import chinese
from shared.kernel.text import quoted_title

_HAN = re.compile("[\u4e00-\u9fff]")
_HEADING = re.compile("[一二三四五六七八九十]+、[^。]{1,24}")
_EXTENSION = re.compile(
    r"(?<=.)\.(pdf|ofd|docx?|xlsx?|pptx?|wps|et|csv|txt|zip|rar|jpe?g|png)$", re.I
)
_LIST_ITEM = re.compile(r"(?:[(（]?\w{1,3}[.．、)）]|\W)\t[^\t]*")
"""Word puts a tab after the number or bullet of an item."""
_GREETINGS = ("各", "尊敬的", "Dear ", "To ")
_MAX_SALUTATION_LENGTH = 40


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
    content = localized(text) if isinstance(text, Text) else text or ""
    lines = filter(None, map(str.strip, content.splitlines()))
    return [Paragraph(line, language="zh" if _is_chinese(line) else "") for line in lines]


def _is_chinese(line: str) -> bool:
    """Check whether a line is Chinese. An English line with a Chinese name in it is not."""
    return len(_HAN.findall(line)) > len(re.findall("[A-Za-z]+", line))


def letter_text(text: Text) -> list[DocumentBlock]:
    """Split a whole letter into blocks, and recognize its salutation, headings such as 一、时间, and pasted tables."""
    blocks: list[DocumentBlock] = []
    for _has_tabs, group in groupby(localized(text).splitlines(), lambda line: "\t" in line):
        blocks += _with_table(list(group))

    is_second_a_table = len(blocks) > 1 and isinstance(blocks[1], Table)
    for index, block in enumerate(blocks):
        if isinstance(block, Table):
            continue
        if _HEADING.fullmatch(block.text.rstrip("：:")):
            blocks[index] = replace(block, style="heading")
        elif index == 0 and _is_salutation(block.text, precedes_table=is_second_a_table):
            blocks[index] = replace(block, style="flush")
    return blocks


def _is_salutation(line: str, *, precedes_table: bool) -> bool:
    """Check whether a letter's first line is its salutation. Before a table, it must start with a known greeting."""
    return (
        len(line) < _MAX_SALUTATION_LENGTH
        and line.endswith(("：", ":", ","))
        and (line.startswith(_GREETINGS) or not precedes_table)
    )


def _with_table(lines: Sequence[str]) -> list[DocumentBlock]:
    """Turn lines into paragraphs, with one table from the first row to the last if there are several rows.

    A row has tabs between its cells. An indented line or a list item does not start a table.
    """
    row_indexes = [index for index, line in enumerate(lines) if "\t" in line.lstrip()]
    start = next((index for index in row_indexes if _can_start_table(lines[index])), None)
    if start is None or start == row_indexes[-1]:
        return [*text_paragraphs("\n".join(lines))]

    end = row_indexes[-1] + 1
    before = text_paragraphs("\n".join(lines[:start]))
    after = text_paragraphs("\n".join(lines[end:]))
    return [*before, _pasted_table(lines[start:end]), *after]


def _can_start_table(line: str) -> bool:
    content = line.strip()
    return "\t" in content and not _LIST_ITEM.fullmatch(content)


def _pasted_table(lines: Sequence[str]) -> Table:
    """Make a table of rows that were pasted from a spreadsheet. The first row holds the headings."""
    rows = [[cell.strip() for cell in line.rstrip().split("\t")] for line in lines]
    width = max(map(len, rows))
    padded_rows = [row + [""] * (width - len(row)) for row in rows]
    headings, *body = padded_rows
    return Table(body, headings, is_list=True)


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
