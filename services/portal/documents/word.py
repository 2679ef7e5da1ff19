"""Writes documents as a Word file, which an office can edit before it prints and stamps them."""

import math
import re
from collections.abc import Sequence
from copy import deepcopy
from datetime import UTC, datetime, time
from functools import cache, partial
from io import BytesIO
from typing import cast

import docx
from docx.enum.table import WD_CELL_VERTICAL_ALIGNMENT
from docx.enum.text import WD_ALIGN_PARAGRAPH
from docx.oxml.ns import qn
from docx.oxml.table import CT_Row, CT_Tbl
from docx.oxml.text.paragraph import CT_P
from docx.shared import Emu, Length, Mm, Pt
from docx.table import Table as WordTable
from docx.text.paragraph import Paragraph as WordParagraph

from services.portal.documents.model import Annotations, Document, Paper
from services.portal.documents.word_styles import (
    LETTERHEAD_SIZE,
    TITLE_LENGTH,
    TYPE_WIDTH,
    add_character_property,
    blank_file,
    element,
    move_to_foot_of_page,
)
from services.portal.languages import LANGUAGES
from shared.kernel.letter_text import Paragraph, Table
from shared.kernel.text import shortened

DOCX = "application/vnd.openxmlformats-officedocument.wordprocessingml.document"

_STYLES = {
    "text": "Body Text",
    "flush": "Flush Text",
    "small": "Small Text",
    "heading": "Heading 1",
    "addressee": "Address",
}
_NOT_IN_XML = re.compile("[\x00-\x08\x0b\x0c\x0e-\x1f\ud800-\udfff\ufffe\uffff]")
_NOT_IN_FILE_NAMES = re.compile(r'[\x00-\x1f\\/:*?"<>|]+')
_MAX_NAME_LENGTH = 70
_MAX_PROPERTY_LENGTH = 250
_MIN_CHARACTER_WIDTH = 0.5
_LABEL_SHARE = 0.38
_MAX_COLUMN_CHARACTERS = 20
_PADDING_CHARACTERS = 2


def file_name(document: Document) -> str:
    name = " ".join(filter(None, [document.number, document.title]))
    return f"{shortened(_NOT_IN_FILE_NAMES.sub('-', name), _MAX_NAME_LENGTH)}.docx"


def word_file(papers: Sequence[Paper], language: str) -> bytes:
    """Return one file with all the papers. Its properties name no person."""
    writer = _Writer(language)
    for paper in papers:
        writer.add(paper.document, paper.annotations)

    documents = [paper.document for paper in papers]
    # With page numbers, each recipient's copy would start at another number.
    is_mass_mailing = any(document.address and not document.heading for document in documents)
    if not is_mass_mailing:
        writer.number_pages()
    return writer.save(documents[0])


class _Writer:
    """A builder of one Word file.

    python-docx searches the whole body for each new paragraph or table, and all styles for each use of one. So this
    class inserts and copies elements with lxml's methods, and names a style by its id.
    """

    def __init__(self, language: str) -> None:
        self._language = language
        self._file = docx.Document(BytesIO(blank_file(language)))
        self._style_ids = {style.name: style.style_id for style in self._file.styles}
        self._page_settings = self._file.element.find(qn("w:body"))[-1]
        self._paragraphs: dict[tuple[str, str], CT_P] = {}
        self._tables: dict[str, CT_Tbl] = {}
        self._last_paragraph: WordParagraph | None = None
        self._needs_new_page = False

    def save(self, first: Document) -> bytes:
        """Return the finished file, with the title and date of the ``first`` document as its properties."""
        properties = self._file.core_properties
        properties.title = shortened(_NOT_IN_XML.sub("", first.title), _MAX_PROPERTY_LENGTH)
        properties.author = ""
        properties.last_modified_by = ""
        properties.comments = ""
        midnight = datetime.combine(first.day, time(), UTC)
        properties.created = midnight
        properties.modified = midnight
        properties.language = LANGUAGES[self._language]

        saved = BytesIO()
        self._file.save(saved)
        return saved.getvalue()

    def add(self, document: Document, annotations: Annotations) -> None:
        self._write_opening(document, annotations.remark)
        if annotations.are_above_body:
            self._write_notes(annotations)

        for block in document.body:
            if isinstance(block, Paragraph):
                self._write(block.text, _STYLES[block.style])
            else:
                self._write_table(block)

        self._write_closing(document)
        if not annotations.are_above_body:
            self._write_notes(annotations)
        self._write_imprint(document)
        self._needs_new_page = True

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
            paragraph.style = "Footer"
            paragraph.alignment = side
            paragraph.add_run("— ")
            field = element("w:fldSimple", instr="PAGE")
            field.append(paragraph.add_run("1").element)
            paragraph.paragraph_format.element.append(field)
            paragraph.add_run(" —")

    def _write(self, text: str, style: str) -> WordParagraph:
        """Add a paragraph. Most are the same for all recipients, and copying is faster than building."""
        if (text, style) not in self._paragraphs:
            self._paragraphs[text, style] = self._new_paragraph(text, style)
        copy = deepcopy(self._paragraphs[text, style])
        self._page_settings.addprevious(copy)

        paragraph = WordParagraph(copy, self._file)
        if self._needs_new_page:
            paragraph.paragraph_format.page_break_before = True
            self._needs_new_page = False
        self._last_paragraph = paragraph
        return paragraph

    def _new_paragraph(self, text: str, style: str) -> CT_P:
        paragraph = cast("CT_P", element("w:p"))
        paragraph.style = self._style_ids[style]
        if text := _NOT_IN_XML.sub("", text):
            paragraph.add_r().text = text
        return paragraph

    def _write_with_previous(self, text: str, style: str, *, gap: bool = False) -> WordParagraph:
        """Write a paragraph that stays on the same page as the end of the previous one."""
        if self._last_paragraph is not None:
            self._last_paragraph.paragraph_format.keep_with_next = True
        paragraph = self._write(text, style)
        paragraph.paragraph_format.keep_together = True
        if gap:
            paragraph.paragraph_format.space_before = Mm(10)
        return paragraph

    def _write_notes(self, annotations: Annotations) -> None:
        """Write the notes in one box, which a word processor draws around paragraphs with the same borders."""
        if not annotations.notes:
            return

        heading = self._write(annotations.heading, "Later Note")
        heading.runs[0].bold = True
        heading.paragraph_format.space_before = Mm(5)
        for note in annotations.notes:
            last = self._write_with_previous(note, "Later Note")
        last.paragraph_format.space_after = Mm(5)

    def _write_opening(self, document: Document, remark: str) -> None:
        """Write everything above the body: remark, label, address, letterhead, title and number."""
        if remark:
            self._write(remark, "Remark")
        if document.label:
            self._write(document.label, "Label")
        for line in document.address:
            self._write(line, "Address")

        if document.letterhead:
            self._write_letterhead(document, has_remark=bool(remark))
            self._write(document.number, "Letterhead Number")
        elif document.heading:
            self._write(document.heading, "Issuer")

        self._write_title(document)
        if document.number and not document.letterhead:
            self._write(document.number, "Number")

    def _write_title(self, document: Document) -> None:
        """Write the title. Break a long Chinese one between its parts, or else into lines of equal length."""
        title = document.title
        limit = TITLE_LENGTH
        if self._language != "zh" or len(title) <= limit:
            self._write(title, "Title")
            return

        if len(document.title_parts) > 1:
            lines = [""]
            for part in document.title_parts:
                used = len(lines[-1]) % limit or limit  # Word wraps a part that exceeds a line
                if lines[-1] and used + len(part) > limit:
                    lines.append("")
                lines[-1] += part
            self._write("\n".join(lines), "Title")
            return

        # Narrow the paragraph from both sides, so that Word wraps it evenly.
        line_count = math.ceil(len(title) / limit)
        line_length = math.ceil(len(title) / line_count) + 1
        indent = Emu(TYPE_WIDTH * max(0, limit - line_length) // limit // 2)
        layout = self._write(title, "Title").paragraph_format
        layout.left_indent = indent
        layout.right_indent = indent

    def _write_letterhead(self, document: Document, *, has_remark: bool) -> None:
        """Write the letterhead. A Chinese one stays on one line: its characters get narrower, and then smaller."""
        paragraph = self._write(document.letterhead, "Letterhead")
        is_chinese = self._language == "zh"
        if not is_chinese:
            paragraph.paragraph_format.space_before = Mm(5)
        elif document.address or has_remark:
            paragraph.paragraph_format.space_before = Mm(12)
        else:
            paragraph.paragraph_format.space_before = Mm(30)

        size = LETTERHEAD_SIZE["zh"]
        scale_to_fit = 0.97 * TYPE_WIDTH.pt / (size * len(document.letterhead))
        if is_chinese and scale_to_fit < 1:
            run = paragraph.runs[0]
            character_width = max(scale_to_fit, _MIN_CHARACTER_WIDTH)
            run.font.size = Pt(int(size * scale_to_fit / character_width))
            add_character_property(run.element.get_or_add_rPr(), "w:w", int(100 * character_width))

    def _write_table(self, table: Table) -> None:
        if self._last_paragraph is not None and self._last_paragraph.text:
            self._last_paragraph.paragraph_format.space_after = Mm(2.5)

        key = repr(table)
        if key not in self._tables:
            self._tables[key] = self._new_table(table)
        self._page_settings.addprevious(deepcopy(self._tables[key]))
        self._write("", "Gap")  # without it, Word joins two tables

    def _new_table(self, table: Table) -> CT_Tbl:
        """Build a table. A list can continue on the next page; any other table stays on one."""
        rows = [table.headings, *table.rows] if table.headings else table.rows
        widths = [Emu(int(TYPE_WIDTH * share)) for share in _column_shares(table, rows)]

        tbl = CT_Tbl.new_tbl(rows=0, cols=len(widths), width=TYPE_WIDTH)
        tbl.tblStyle_val = self._style_ids["Table Grid"]
        grid = WordTable(tbl, self._file)
        grid.autofit = False
        for column, width in zip(grid.columns, widths, strict=True):
            column.width = width

        blank_row = cache(partial(self._blank_row, grid, Mm(8 if table.is_list else 11)))
        for number, texts in enumerate(rows, start=1):
            is_heading = texts is table.headings
            keep_with_next = is_heading if table.is_list else number < len(rows)
            row = deepcopy(blank_row(is_heading=is_heading, keep_with_next=keep_with_next))
            tbl.append(row)
            for run, text in zip(list(row.iter(qn("w:r"))), texts, strict=True):
                run.text = _NOT_IN_XML.sub("", text)
        return tbl

    def _blank_row(
        self, grid: WordTable, height: Length, *, is_heading: bool, keep_with_next: bool
    ) -> CT_Row:
        """Build a formatted row for ``grid``, with an empty run in each cell. It is not added to the table."""
        row = grid.add_row()  # type: ignore[no-untyped-call]  # python-docx leaves it untyped
        row.height = height
        tr: CT_Row = row._tr  # noqa: SLF001 - python-docx has no public name for it
        tr.get_or_add_trPr().insert(0, element("w:cantSplit"))

        for cell in row.cells:
            cell.vertical_alignment = WD_CELL_VERTICAL_ALIGNMENT.CENTER
            paragraph = cell.paragraphs[0]
            paragraph.paragraph_format.element.style = self._style_ids["Table Text"]
            paragraph.paragraph_format.keep_with_next = keep_with_next
            paragraph.add_run().bold = True if is_heading else None

        tr.getparent().remove(tr)
        return tr

    def _write_closing(self, document: Document) -> None:
        """Write the attachments, the signatures and the remark below them."""
        for number, enclosure in enumerate(document.enclosures):
            self._write_with_previous(enclosure.text, "Enclosure", gap=number == 0)

        if document.issuer:
            self._write_with_previous(document.issuer.name, "Signature Line", gap=True)
            self._write_with_previous(document.issuer.date, "Signature Line")

        for lines in document.signers:
            for number, line in enumerate(lines):
                paragraph = self._write_with_previous(line, "Signing Space", gap=number == 0)
                if number == 0:
                    paragraph.paragraph_format.space_after = Mm(6)  # for the stamp
                if len(document.signers) == 1:
                    paragraph.paragraph_format.left_indent = Emu(TYPE_WIDTH // 4)

        if document.note:
            self._write_with_previous(document.note, "Body Text")

    def _write_imprint(self, document: Document) -> None:
        if document.imprint:
            imprint = self._write_with_previous("\t".join(document.imprint), "Imprint")
            move_to_foot_of_page(imprint)
            # A frame belongs to the page of the next paragraph.
            self._write_with_previous("", "Anchor")


def _column_shares(table: Table, rows: Sequence[Sequence[str]]) -> list[float]:
    """Return each column's share of the table's width. ``rows`` includes the headings."""
    if table.is_list:
        text_widths = [max(map(_width_of, column)) for column in zip(*rows, strict=True)]
        widths = [min(width, _MAX_COLUMN_CHARACTERS) + _PADDING_CHARACTERS for width in text_widths]
        return [width / sum(widths) for width in widths]

    if table.headings:
        column_count = len(table.headings)
        return [1 / column_count] * column_count
    return [_LABEL_SHARE, 1 - _LABEL_SHARE]


def _width_of(text: str) -> float:
    """Return the width of a text in Chinese characters."""
    return sum(0.5 if character.isascii() else 1 for character in text)
