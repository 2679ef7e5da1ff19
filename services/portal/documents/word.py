"""Writes documents as a Word file, which an office can edit before it prints and stamps them."""

import math
import re
from collections.abc import Callable, Hashable, Sequence
from copy import deepcopy
from datetime import UTC, datetime, time
from io import BytesIO
from typing import Any

import docx
from docx.enum.table import WD_CELL_VERTICAL_ALIGNMENT
from docx.enum.text import WD_ALIGN_PARAGRAPH
from docx.oxml.ns import qn
from docx.oxml.xmlchemy import BaseOxmlElement
from docx.shared import Emu, Mm, Pt
from docx.text.paragraph import Paragraph as WordParagraph

from services.portal.documents.model import Document, Paragraph, Table
from services.portal.documents.word_styles import (
    LETTERHEAD_SIZE,
    TITLE_LENGTH,
    TYPE_WIDTH,
    add_character_property,
    blank_file,
    element,
    keep_on_one_page,
    move_to_foot_of_page,
)
from services.portal.languages import LANGUAGES
from shared.kernel.text import shortened

DOCX = "application/vnd.openxmlformats-officedocument.wordprocessingml.document"

_STYLES = {
    "text": "Body Text",
    "flush": "Flush Text",
    "small": "Small Text",
    "heading": "Heading 1",
}
_NOT_IN_XML = re.compile("[\x00-\x08\x0b\x0c\x0e-\x1f\ud800-\udfff\ufffe\uffff]")
_NOT_IN_FILE_NAMES = re.compile(r'[\x00-\x1f\\/:*?"<>|]+')
_MAX_NAME_LENGTH = 70
_MAX_PROPERTY_LENGTH = 250
_MIN_CHARACTER_WIDTH = 0.5
_LABEL_SHARE = 0.38


def file_name(document: Document) -> str:
    name = " ".join(filter(None, [document.number, document.title]))
    return f"{shortened(_NOT_IN_FILE_NAMES.sub('-', name), _MAX_NAME_LENGTH)}.docx"


def word_file(documents: Sequence[Document], language: str) -> bytes:
    """Return one file with all the documents. Its properties name no person."""
    writer = _Writer(language)
    for document in documents:
        writer.add(document)
    if not any(
        document.address and not document.heading for document in documents
    ):  # each recipient's copy would start at another number
        writer.number_pages()
    return writer.save(documents[0])


class _Writer:
    """Builds one file. python-docx cannot copy or move paragraphs and tables, so lxml's methods do that."""

    def __init__(self, language: str) -> None:
        self._language = language
        self._file = docx.Document(BytesIO(blank_file(language)))
        self._styles = {style.name: style for style in self._file.styles}
        self._body = self._file.element.find(qn("w:body"))
        self._finished: list[BaseOxmlElement] = []
        self._built: dict[Hashable, BaseOxmlElement] = {}
        self._last: WordParagraph | None = None
        self._needs_new_page = False

    def save(self, first: Document) -> bytes:
        self._body[:0] = self._finished
        properties = self._file.core_properties
        properties.title = shortened(_NOT_IN_XML.sub("", first.title), _MAX_PROPERTY_LENGTH)
        properties.author = properties.last_modified_by = properties.comments = ""
        properties.created = properties.modified = datetime.combine(first.day, time(), UTC)
        properties.language = LANGUAGES[self._language]
        saved = BytesIO()
        self._file.save(saved)
        return saved.getvalue()

    def add(self, document: Document) -> None:
        self._opening(document)
        for block in document.body:
            if isinstance(block, Paragraph):
                self._write(block.text, _STYLES[block.style])
            else:
                self._table(block)
        self._closing(document)
        self._needs_new_page = True

        # python-docx searches the whole body for each paragraph and table, so only the page settings stay in it.
        self._finished += self._body[:-1]
        del self._body[:-1]

    def number_pages(self) -> None:
        """Put “— 1 —” at the outer edge of each page."""
        self._file.settings.odd_and_even_pages_header_footer = True
        section = self._file.sections[0]
        sides = (
            (section.footer, WD_ALIGN_PARAGRAPH.RIGHT),
            (section.even_page_footer, WD_ALIGN_PARAGRAPH.LEFT),
        )
        for footer, side in sides:
            paragraph = footer.paragraphs[0]
            paragraph.style = self._styles["Footer"]
            paragraph.alignment = side
            paragraph.add_run("— ")
            field = element("w:fldSimple", instr="PAGE")
            field.append(paragraph.add_run("1").element)
            paragraph.paragraph_format.element.append(field)
            paragraph.add_run(" —")

    def _add_block(self, key: Hashable, build: Callable[[], None]) -> Any:
        """Add a paragraph or a table, and return its element. ``build`` runs once for each ``key``.

        Most blocks are the same for all recipients, and copying is faster than building.
        """
        page_settings = self._body[-1]
        if key in self._built:
            page_settings.addprevious(deepcopy(self._built[key]))
        else:
            build()
            self._built[key] = deepcopy(page_settings.getprevious())
        return page_settings.getprevious()

    def _write(self, text: str, style: str) -> WordParagraph:
        def build() -> None:
            self._file.add_paragraph(_NOT_IN_XML.sub("", text), self._styles[style])

        paragraph = WordParagraph(self._add_block((text, style), build), self._file)
        if self._needs_new_page:
            paragraph.paragraph_format.page_break_before = True
            self._needs_new_page = False
        self._last = paragraph
        return paragraph

    def _append(self, text: str, style: str, *, gap: bool = False) -> WordParagraph:
        """Write a paragraph that stays on the same page as the end of the previous one."""
        if self._last is not None:
            self._last.paragraph_format.keep_with_next = True
        paragraph = self._write(text, style)
        paragraph.paragraph_format.keep_together = True
        if gap:
            paragraph.paragraph_format.space_before = Mm(10)
        return paragraph

    def _opening(self, document: Document) -> None:
        if document.remark:
            self._write(document.remark, "Remark")
        if document.label:
            self._write(document.label, "Label")
        for line in document.address:
            self._write(line, "Address")
        if document.letterhead:
            self._letterhead(document)
            self._write(document.number, "Letterhead Number")
        elif document.heading:
            self._write(document.heading, "Issuer")
        self._title(document)
        if document.number and not document.letterhead:
            self._write(document.number, "Number")

    def _title(self, document: Document) -> None:
        """Break a long Chinese title between its parts, or else into lines of equal length."""
        title = document.title
        limit = TITLE_LENGTH
        if self._language != "zh" or len(title) <= limit:
            self._write(title, "Title")
            return
        if len(document.title_parts) > 1:
            lines = [""]
            for part in document.title_parts:
                used = len(lines[-1]) % limit or limit  # Word wraps a part that exceeds a line
                lines += [""] if lines[-1] and used + len(part) > limit else []
                lines[-1] += part
            self._write("\n".join(lines), "Title")
            return
        length = math.ceil(len(title) / math.ceil(len(title) / limit)) + 1
        layout = self._write(title, "Title").paragraph_format
        layout.left_indent = layout.right_indent = Emu(
            TYPE_WIDTH * max(0, limit - length) // limit // 2
        )

    def _letterhead(self, document: Document) -> None:
        """A Chinese letterhead stays on one line: its characters get narrower, and then smaller."""
        paragraph = self._write(document.letterhead, "Letterhead")
        is_chinese = self._language == "zh"
        is_first = not (document.address or document.remark)
        paragraph.paragraph_format.space_before = Mm((30 if is_first else 12) if is_chinese else 5)
        size = LETTERHEAD_SIZE["zh"]
        share = 0.97 * TYPE_WIDTH.pt / (size * len(document.letterhead))
        if is_chinese and share < 1:
            run = paragraph.runs[0]
            width = max(share, _MIN_CHARACTER_WIDTH)
            run.font.size = Pt(int(size * share / width))
            add_character_property(run.element.get_or_add_rPr(), "w:w", int(100 * width))

    def _table(self, table: Table) -> None:
        if self._last is not None and self._last.text:
            self._last.paragraph_format.space_after = Mm(2.5)
        self._add_block(repr(table), lambda: self._build_table(table))
        self._write("", "Gap")  # without it, Word joins two tables

    def _build_table(self, table: Table) -> None:
        rows = [table.headings, *table.rows] if table.headings else table.rows
        count = len(rows[0])
        shares = [1 / count] * count if table.headings else [_LABEL_SHARE, 1 - _LABEL_SHARE]
        if table.is_list:
            lengths = [
                min(max(map(_width_of, column)), 20) + 2 for column in zip(*rows, strict=True)
            ]
            shares = [length / sum(lengths) for length in lengths]
        widths = [Emu(int(TYPE_WIDTH * share)) for share in shares]
        grid = self._file.add_table(0, count, self._styles["Table Grid"])
        grid.autofit = False
        for column, width in zip(grid.columns, widths, strict=True):
            column.width = width
        for number, texts in enumerate(rows, start=1):
            row = grid.add_row()
            row.height = Mm(8 if table.is_list else 11)
            keep_on_one_page(row.cells[0].paragraphs[0])
            for cell, text in zip(row.cells, texts, strict=True):
                cell.vertical_alignment = WD_CELL_VERTICAL_ALIGNMENT.CENTER
                paragraph = cell.paragraphs[0]
                paragraph.style = self._styles["Table Text"]
                is_heading = texts is table.headings
                paragraph.add_run(_NOT_IN_XML.sub("", text)).bold = is_heading or None
                paragraph.paragraph_format.keep_with_next = (
                    is_heading if table.is_list else number < len(rows)
                )

    def _closing(self, document: Document) -> None:
        for number, enclosure in enumerate(document.enclosures):
            self._append(enclosure.text, "Enclosure", gap=number == 0)
        if document.issuer:
            self._append(document.issuer.name, "Signature Line", gap=True)
            self._append(document.issuer.date, "Signature Line")
        for lines in document.signers:
            for number, line in enumerate(lines):
                paragraph = self._append(line, "Signing Space", gap=number == 0)
                if number == 0:
                    paragraph.paragraph_format.space_after = Mm(6)  # for the stamp
                if len(document.signers) == 1:
                    paragraph.paragraph_format.left_indent = Emu(TYPE_WIDTH // 4)
        if document.note:
            self._append(document.note, "Body Text")
        if document.imprint:
            imprint = self._append("\t".join(document.imprint), "Imprint")
            move_to_foot_of_page(imprint)
            self._append("", "Anchor")  # a frame belongs to the page of the next paragraph


def _width_of(text: str) -> float:
    return sum(0.5 if character.isascii() else 1 for character in text)
