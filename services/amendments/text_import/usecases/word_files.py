"""Reading the text of a Word file as Word displays it.

The XML is read directly, because python-docx omits automatic numbers, tracked insertions and content controls.
"""

import io
import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from xml.etree.ElementTree import Element
from zipfile import ZipFile

from services.amendments.convention.domain.labels import Label, parse_labels
from services.amendments.text_import.domain.extraction import Extraction, Failure, extraction_of
from services.amendments.text_import.domain.marks import LEFT_OUT, PARAGRAPH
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
_NUMBER_FIELD = re.compile(r"\s*(?:LISTNUM|AUTONUM)")
"""Fields whose result the file does not store."""
_UNKNOWN_SYMBOL = "\ue000"
"""Stands in for a character of a symbol font. The check of the text asks the user to retype it."""


class _TableRow(str):
    """A line that was a row of a table with data."""

    __slots__ = ()


def read_word(data: bytes) -> Extraction | Failure:
    with ZipFile(io.BytesIO(data)) as archive:
        if "_rels/.rels" not in archive.namelist():
            return "other_format"
        (name,) = related_parts(archive, "")["officeDocument"]
        document, related = read_part(archive, name), related_parts(archive, name)
        if (body := document.find("body")) is None:
            return "other_format"
        parts = {
            kind: [read_part(archive, one) for one in related.get(kind, ())]
            for kind in (
                "styles",
                "numbering",
                "header",
                "footer",
                "footnotes",
                "endnotes",
                "comments",
            )
        }
    reader = _Reader(Styles(parts["styles"]), parts["numbering"])
    lines = _with_marked_rows(list(reader.blocks(body)))
    found = {_WARNINGS[one.tag] for one in body.iter() if one.tag in _WARNINGS} | reader.warnings
    if any(_NUMBER_FIELD.match(one.get("instr") or one.text or "") for one in body.iter()):
        found.add("unknown_numbering")
    hidden = [line for line in reader.hidden if line.strip()]
    notes = reader.lines_of([*parts["footnotes"], *parts["endnotes"], *parts["comments"]])
    margins = reader.lines_of([*parts["header"], *parts["footer"]])
    found |= {code for code, own in (("hidden_text", hidden), ("notes", notes)) if own}
    if "objects" in found and not any(line.strip() for line in lines):
        return "picture"
    margins = [line for line in margins if any(c.isalpha() and c not in "第共页" for c in line)]
    return extraction_of(lines, [*hidden, *notes, *margins], found)


@dataclass
class _Paragraph:
    text: str = ""
    hidden: str = ""
    boxes: tuple[Element, ...] = ()


class _Reader:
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
        unfinished = ""
        for block in _find(parent, "p", "tbl"):
            if block.tag == "tbl":
                yield from [unfinished] if unfinished else []
                yield from self._table(block)
                unfinished = ""
                continue
            read = _Paragraph(unfinished)
            self._read_runs(block, block, read)
            self.hidden.append(read.hidden)
            # Without its paragraph mark, a paragraph runs on into the next one.
            is_deleted = any(block.find(f"pPr/rPr/{tag}") is not None for tag in _DELETED)
            is_hidden = not read.text and self._is_hidden(block.find("pPr/rPr"), block)
            unfinished = read.text if is_deleted else ""
            if not (is_deleted or is_hidden):
                yield from self._lines(block, read.text)
            for box in read.boxes:
                lines = self.lines_of([box])
                self.warnings.update(["text_boxes"] if lines else [])
                yield from lines
        yield from [unfinished] if unfinished else []

    def _lines(self, paragraph: Element, text: str) -> list[str]:
        number = self._number(paragraph)
        space = "" if number.endswith(("）", "、")) else " "
        lines = [line.strip() for line in f"{number}{space}{text.strip()}".split("\n")]
        is_contents = self._styles.is_contents(paragraph) and text.strip()
        return [f"{LEFT_OUT} {line}" for line in lines] if is_contents else lines

    def _number(self, paragraph: Element) -> str:
        list_id, depth, style = self._styles.numbering_of(paragraph)
        if (numbered := self._lists.get(list_id)) is None:
            return ""
        if depth is None:
            depth = next(
                (n for n, one in numbered.levels.items() if style and one.style == style), 0
            )
        if depth not in numbered.levels:
            return ""
        if numbered.levels[depth].format not in FORMATS:
            self.warnings.add("unknown_numbering")
        return numbered.advance(depth).strip()

    def _is_hidden(self, properties: Element | None, paragraph: Element) -> bool:
        return is_on(self._styles.run_property("vanish", properties, paragraph))

    def _read_runs(self, parent: Element, paragraph: Element, read: _Paragraph) -> None:
        for child in parent:
            if child.tag == "txbxContent":
                read.boxes += (child,)
            elif child.tag == "r" and self._is_hidden(child.find("rPr"), paragraph):
                read.hidden += "".join(one.text or "" for one in child.iter("t"))
            elif child.tag == "t":
                read.text += re.sub(r"[\t\r\n]", " ", child.text or "")
                if any(is_on(parent.find(f"rPr/{tag}")) for tag in ("strike", "dstrike")):
                    self.warnings.add("struck_text")
            elif child.tag in _CHARACTERS:
                read.text += _CHARACTERS[child.tag]
            elif child.tag == "sym":
                read.text += _UNKNOWN_SYMBOL
            elif child.tag not in _SKIPPED:
                read.text += "/" if child.tag == "den" else ""  # of a fraction in a formula
                self._read_runs(child, paragraph, read)

    def _table(self, table: Element) -> Iterator[str]:
        """A table that only lays out provisions is read cell by cell, and any other table row by row."""
        rows = [
            [self.lines_of([cell]) for cell in _find(row, "tc")]
            for row in _find(table, "tr")
            if row.find("trPr/del") is None
        ]
        is_layout = any(_keyword_label(cells[0][0]) for cells in rows if cells and cells[0])
        for cells in rows:
            if is_layout or len(cells) == 1:
                lines = [line for cell in cells for line in cell]
                label = next(parse_labels(lines[0]), None) if len(lines) > 1 else None
                is_number = label is not None and not label.rest
                yield from [" ".join(lines[:2]), *lines[2:]] if is_number else lines
            elif any(cells):
                self.warnings.add("tables")
                yield _TableRow(" | ".join(" ".join(cell) for cell in cells).strip(" |"))


def _find(parent: Element, *tags: str) -> Iterator[Element]:
    """Yield the outermost elements with these tags, also those inside content controls and other wrappers."""
    for child in parent:
        if child.tag in tags:
            yield child
        elif child.tag not in _SKIPPED:
            yield from _find(child, *tags)


def _keyword_label(line: str) -> Label | None:
    return next((label for label in parse_labels(line) if label.has_keyword), None)


def _with_marked_rows(lines: Sequence[str]) -> list[str]:
    """Mark table rows as paragraphs if they stand between provisions or in an annex. The check asks about the rest."""
    labels = {n: label for n, line in enumerate(lines) if (label := _keyword_label(line))}
    first = min(labels, default=0)
    last = max(labels, default=0)
    end = len(lines) if labels and labels[last].is_annex else last
    return [
        (f"{PARAGRAPH} {line}" if first < n < end else f"\n{line}")
        if isinstance(line, _TableRow)
        else line
        for n, line in enumerate(lines)
    ]
