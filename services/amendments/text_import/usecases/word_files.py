"""Reading the text of a Word file as Word displays it.

The XML is read directly, because python-docx omits automatic numbers, tracked insertions and content controls.
"""

import io
import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from xml.etree.ElementTree import Element
from zipfile import ZipFile

from services.amendments.convention.domain.labels import ParsedLabel, parse_labels
from services.amendments.text_import.domain.extraction import (
    Extraction,
    ExtractionFailure,
    extraction_of,
)
from services.amendments.text_import.domain.marks import LEFT_OUT, PARAGRAPH
from services.amendments.text_import.domain.raised_text import SCRIPTS
from services.amendments.text_import.domain.word_numbering import FORMATS
from services.amendments.text_import.usecases.word_parts import (
    Styles,
    is_on,
    read_lists,
    read_part,
    related_parts,
)

_CHARACTERS = {"tab": " ", "ptab": " ", "br": "\n", "cr": "\n", "noBreakHyphen": "-"}
_DELETED = ("del", "moveFrom")
_SKIPPED = ("pPr", "rPr", "sdtPr", "rt", "Fallback", *_DELETED)
_WARNINGS = {
    **dict.fromkeys(("ins", "moveTo", *_DELETED), "tracked_changes"),
    **dict.fromkeys(("blip", "imagedata", "object", "altChunk", "oMath", "relIds"), "objects"),
}
_PART_KINDS = ("styles", "numbering", "header", "footer", "footnotes", "endnotes", "comments")
_NUMBER_FIELD = re.compile(r"\s*(?:LISTNUM|AUTONUM)")
"""Fields whose result the file does not store."""
_UNKNOWN_SYMBOL = "\ue000"
"""Stands in for a character of a symbol font. The check of the text asks the user to retype it."""
_FORMULA_SCRIPTS = {"sup": "superscript", "sub": "subscript"}


class _TableRow(str):
    """A line that was a row of a table with data."""

    __slots__ = ()


def read_word(data: bytes) -> Extraction | ExtractionFailure:
    """Return the text of a .docx file with warnings, or the reason why it cannot be read.

    Hidden text, notes, headers and footers are listed at the end, marked as left out.
    """
    with ZipFile(io.BytesIO(data)) as archive:
        if "_rels/.rels" not in archive.namelist():
            return "other_format"
        (document_name,) = related_parts(archive, "")["officeDocument"]
        document = read_part(archive, document_name)
        related = related_parts(archive, document_name)
        body = document.find("body")
        if body is None:
            return "other_format"
        parts = {
            kind: [read_part(archive, name) for name in related.get(kind, ())]
            for kind in _PART_KINDS
        }

    reader = _DocumentReader(Styles(parts["styles"]), parts["numbering"])
    lines = _with_marked_rows(list(reader.blocks(body)))
    warnings = {
        _WARNINGS[element.tag] for element in body.iter() if element.tag in _WARNINGS
    } | reader.warnings
    if any(
        _NUMBER_FIELD.match(element.get("instr") or element.text or "") for element in body.iter()
    ):
        warnings.add("unknown_numbering")

    hidden = [line for line in reader.hidden if line.strip()]
    notes = reader.lines_of([*parts["footnotes"], *parts["endnotes"], *parts["comments"]])
    margins = reader.lines_of([*parts["header"], *parts["footer"]])
    if hidden:
        warnings.add("hidden_text")
    if notes:
        warnings.add("notes")

    if "objects" in warnings and not any(line.strip() for line in lines):
        return "picture"

    # Drop the headers and footers that are only page numbers.
    margins = [
        line for line in margins if any(char.isalpha() and char not in "第共页" for char in line)
    ]
    return extraction_of(lines, [*hidden, *notes, *margins], warnings)


@dataclass
class _Paragraph:
    text: str = ""
    hidden: str = ""
    boxes: tuple[Element, ...] = ()


class _DocumentReader:
    """Reads paragraphs in document order, which the counters of the lists depend on."""

    def __init__(self, styles: Styles, numbering: Sequence[Element]) -> None:
        self._styles = styles
        self._lists = read_lists(numbering, styles)
        self.warnings: set[str] = set()
        self.hidden: list[str] = []

    def lines_of(self, parts: Sequence[Element]) -> list[str]:
        return [line for part in parts for line in self.blocks(part) if line.strip()]

    def blocks(self, parent: Element) -> Iterator[str]:
        """Yield the lines of the paragraphs and tables in ``parent``."""
        carried_over = ""
        for block in _find_outermost(parent, "p", "tbl"):
            if block.tag == "tbl":
                if carried_over:
                    yield carried_over
                yield from self._table_lines(block)
                carried_over = ""
                continue

            content = _Paragraph(carried_over)
            self._read_runs(block, paragraph=block, content=content)
            self.hidden.append(content.hidden)

            # Without its paragraph mark, a paragraph runs on into the next one.
            is_deleted = any(block.find(f"pPr/rPr/{tag}") is not None for tag in _DELETED)
            is_hidden = not content.text and self._is_hidden(block.find("pPr/rPr"), block)
            carried_over = content.text if is_deleted else ""
            if not (is_deleted or is_hidden):
                yield from self._paragraph_lines(block, content.text)

            for box in content.boxes:
                lines = self.lines_of([box])
                if lines:
                    self.warnings.add("text_boxes")
                yield from lines

        if carried_over:
            yield carried_over

    def _paragraph_lines(self, paragraph: Element, text: str) -> list[str]:
        """Return the lines of a paragraph, with its automatic number. A table of contents is marked as left out."""
        number = self._next_number(paragraph)
        space = "" if number.endswith(("）", "、")) else " "
        lines = [line.strip() for line in f"{number}{space}{text.strip()}".split("\n")]
        is_contents = self._styles.is_contents(paragraph) and text.strip()
        return [f"{LEFT_OUT} {line}" for line in lines] if is_contents else lines

    def _next_number(self, paragraph: Element) -> str:
        """Count the paragraph in its list, and return its automatic number, or "" if it has none."""
        list_id, depth, style = self._styles.numbering_of(paragraph)
        if (numbered_list := self._lists.get(list_id)) is None:
            return ""

        if depth is None:
            depth = next(
                (
                    level_depth
                    for level_depth, level in numbered_list.levels.items()
                    if style and level.style == style
                ),
                0,
            )
        if depth not in numbered_list.levels:
            return ""

        if numbered_list.levels[depth].format not in FORMATS:
            self.warnings.add("unknown_numbering")
        return numbered_list.advance(depth).strip()

    def _is_hidden(self, properties: Element | None, paragraph: Element) -> bool:
        return is_on(self._styles.run_property("vanish", properties, paragraph))

    def _read_runs(
        self, parent: Element, paragraph: Element, content: _Paragraph, script: str = ""
    ) -> None:
        """Add the text, the hidden text and the text boxes under ``parent`` to ``content``, recursively.

        In Word's XML, ``r`` is a run of characters with the same format, ``rPr`` that format, and ``t`` their text.
        ``script`` is the key in ``SCRIPTS`` if the text is raised or lowered.
        """
        if parent.tag == "r":
            script = self._run_format("vertAlign", parent, paragraph) or script
        script = _FORMULA_SCRIPTS.get(parent.tag, script)

        for child in parent:
            if child.tag == "txbxContent":
                content.boxes += (child,)
            elif child.tag == "r" and self._is_hidden(child.find("rPr"), paragraph):
                content.hidden += "".join(element.text or "" for element in child.iter("t"))
            elif child.tag == "t":
                content.text += self._in_script(re.sub(r"[\t\r\n]", " ", child.text or ""), script)
                self._warn_of_lost_format(parent, paragraph)
            elif child.tag in _CHARACTERS:
                content.text += self._in_script(_CHARACTERS[child.tag], script)
            elif child.tag == "sym":
                content.text += _UNKNOWN_SYMBOL
            elif child.tag not in _SKIPPED:
                if child.tag == "den":  # the denominator of a fraction in a formula
                    content.text += "/"
                self._read_runs(child, paragraph, content, script)

    def _run_format(self, tag: str, run: Element, paragraph: Element) -> str:
        element = self._styles.run_property(tag, run.find("rPr"), paragraph)
        return "" if element is None else element.get("val", "")

    def _in_script(self, text: str, script: str) -> str:
        """Replace raised or lowered digits and signs with their Unicode forms, and warn of other characters."""
        if script not in SCRIPTS:
            return text

        forms = SCRIPTS[script]
        if any(char not in forms and not char.isspace() for char in text):
            self.warnings.add("raised_text")
        return "".join(forms.get(char, char) for char in text)

    def _warn_of_lost_format(self, run: Element, paragraph: Element) -> None:
        if any(is_on(run.find(f"rPr/{tag}")) for tag in ("strike", "dstrike")):
            self.warnings.add("struck_text")
        # A shifted baseline can be an exponent, but also only aligns text with a picture or another font.
        if self._run_format("position", run, paragraph) not in ("", "0"):
            self.warnings.add("raised_text")

    def _table_lines(self, table: Element) -> Iterator[str]:
        """Yield the lines of a table.

        A table that only lays out provisions is read cell by cell, and any other table row by row.
        """
        rows = [
            [self.lines_of([cell]) for cell in _find_outermost(row, "tc")]
            for row in _find_outermost(table, "tr")
            if row.find("trPr/del") is None
        ]
        # A row that starts with a label such as "Article 3" shows that the table holds provisions.
        is_layout = any(_keyword_label(cells[0][0]) for cells in rows if cells and cells[0])

        for cells in rows:
            if is_layout or len(cells) == 1:
                lines = [line for cell in cells for line in cell]
                label = next(parse_labels(lines[0]), None) if len(lines) > 1 else None
                starts_with_bare_number = label is not None and not label.rest
                if starts_with_bare_number:
                    lines = [" ".join(lines[:2]), *lines[2:]]
                yield from lines
            elif any(cells):
                self.warnings.add("tables")
                yield _TableRow(" | ".join(" ".join(cell) for cell in cells).strip(" |"))


def _find_outermost(parent: Element, *tags: str) -> Iterator[Element]:
    """Yield the outermost elements with these tags, also those inside content controls and other wrappers."""
    for child in parent:
        if child.tag in tags:
            yield child
        elif child.tag not in _SKIPPED:
            yield from _find_outermost(child, *tags)


def _keyword_label(line: str) -> ParsedLabel | None:
    return next((label for label in parse_labels(line) if label.has_keyword), None)


def _with_marked_rows(lines: Sequence[str]) -> list[str]:
    """Prefix table rows with the import markup for a paragraph if they stand between provisions or in an annex.

    Other rows only get a blank line before them, so that the import guesses their markup.
    """
    labels = {index: label for index, line in enumerate(lines) if (label := _keyword_label(line))}
    first = min(labels, default=0)
    last = max(labels, default=0)
    end = len(lines) if labels and labels[last].is_annex else last

    marked = []
    for index, line in enumerate(lines):
        if not isinstance(line, _TableRow):
            marked.append(line)
        elif first < index < end:
            marked.append(f"{PARAGRAPH} {line}")
        else:
            marked.append(f"\n{line}")
    return marked
