"""A ZIP reader for XLSX and ODS files that enforces size limits on each XML part before a library parses it."""

import io
from dataclasses import dataclass, field
from functools import lru_cache
from typing import IO, Any
from xml.parsers import expat
from zipfile import ZipFile, ZipInfo

from shared.lists.limits import (
    MAX_COLUMNS,
    MAX_LINES,
    MIN_ROW_HEIGHT,
    NO_WORKBOOK,
    TOO_LARGE,
    ListUnreadable,
    check_line_limit,
)

MAX_PARTS = 1_000
MAX_UNPACKED_BYTES = 128 * 1024 * 1024
MAX_BYTES_READ_WHOLE = 4 * 1024 * 1024
MAX_BYTES_STREAMED = 4 * MAX_UNPACKED_BYTES
MAX_COMPRESSION_RATIO = 200
HARMLESS_BYTES = 1024 * 1024
MAX_ELEMENTS = 12_000_000
MAX_ELEMENTS_READ_WHOLE = 200_000
MAX_ROWS_OR_STRINGS = 1_048_576
MAX_ELEMENTS_BETWEEN_ROWS = 50_000
MAX_CHARACTERS_HELD = 24 * 1024 * 1024
MAX_RANGE_LENGTH = len("XFD1048576:XFD1048576")
BLOCK = 64 * 1024
MAX_BLOCKS_WITHOUT_ELEMENT = 16
LAST_COLUMN = 16_384
MAX_CROSSED_CELLS = 200_000

_TRUE = ("1", "true")


@dataclass(slots=True)
class Outline:
    """What the scan of an XLSX part finds that openpyxl does not provide when it streams. Columns count from 0.

    - ``last_line``: the number of the last row that has a value, or 0.
    - ``merged``: the merged cell ranges, such as ``A2:A5``.
    - ``far_columns``: the columns with values after ``MAX_COLUMNS``.
    - ``crossed_strings``, ``crossed_cells``: the shared strings, and the lines and columns of the inline strings, in
      which some characters are crossed out.
    - ``crossing_styles``, ``conditional_styles``: the styles for conditional formatting that cross out text, and those
      that a sheet uses.
    """

    last_line: int = 0
    merged: list[str] = field(default_factory=list)
    hidden_lines: set[int] = field(default_factory=set)
    hidden_columns: set[int] = field(default_factory=set)
    far_columns: set[int] = field(default_factory=set)
    crossed_strings: set[int] = field(default_factory=set)
    crossed_cells: set[tuple[int, int]] = field(default_factory=set)
    crossing_styles: set[int] = field(default_factory=set)
    conditional_styles: set[int] = field(default_factory=set)


class LimitedArchive(ZipFile):
    """A ZIP archive that raises ``ListUnreadable`` if its contents are too large for a member list.

    The declared sizes are checked before anything is unpacked. A part (a file in the archive) that is read whole must
    be small, because the workbook reader builds a tree from it. A streamed part can be large, as long as the reader
    does not have to hold much of it in memory. The limits do not depend on the names of the parts, and parts that are
    not opened are not unpacked.

    ``outlines`` holds the ``Outline`` of each part that has been opened.
    """

    def __init__(self, data: bytes) -> None:
        super().__init__(io.BytesIO(data))
        self.outlines: dict[str, Outline] = {}
        self._streamed_bytes = 0

        parts = self.infolist()
        if len(parts) > MAX_PARTS or sum(part.file_size for part in parts) > MAX_UNPACKED_BYTES:
            raise ListUnreadable(TOO_LARGE)
        for part in parts:
            if part.file_size > max(HARMLESS_BYTES, MAX_COMPRESSION_RATIO * part.compress_size):
                raise ListUnreadable(TOO_LARGE)

    def read(self, name: str | ZipInfo, pwd: bytes | None = None) -> bytes:
        """Return the whole content of a file in the archive, after checking that it is small enough to parse in
        memory.
        """
        part = self._part(name)
        if part.file_size > MAX_BYTES_READ_WHOLE:
            raise ListUnreadable(TOO_LARGE)
        self.outlines[part.filename] = self._measure(part, _Scan(MAX_ELEMENTS_READ_WHOLE))
        return super().read(part, pwd)

    def open(self, name: str | ZipInfo, mode: Any = "r", *args: Any, **kwargs: Any) -> IO[bytes]:
        """Open a file in the archive as a stream, after checking it against the size limits."""
        part = self._part(name)
        if part.filename not in self.outlines:
            self.outlines[part.filename] = self._measure(part, _Scan(MAX_ELEMENTS))

        self._streamed_bytes += part.file_size
        if self._streamed_bytes > MAX_BYTES_STREAMED:
            raise ListUnreadable(TOO_LARGE)
        return super().open(part, mode, *args, **kwargs)

    def _part(self, name: str | ZipInfo) -> ZipInfo:
        return name if isinstance(name, ZipInfo) else self.getinfo(name)

    def _measure(self, part: ZipInfo, scan: _Scan) -> Outline:
        with super().open(part) as source:
            return scan.outline(source)


class _Scan:
    """A streaming XML scanner that raises ``ListUnreadable`` if parsing the XML would need too much memory.

    At the end of a row or shared string, the workbook reader frees everything except an empty element and the text of
    the string. The scanner therefore limits the number of rows and strings, the number of elements between two of them,
    and the total length of the retained text. It also limits long stretches without any element, such as comments.
    """

    def __init__(self, max_elements: int) -> None:
        self._outline = Outline()
        self._max_elements = max_elements

        # The position in the XML.
        self._line = 0
        self._column = -1
        self._style = -1
        self._enclosing_tag = ""

        # The counters that have limits.
        self._elements = 0
        self._rows_or_strings = 0
        self._elements_since_row = 0
        self._characters = 0
        self._blocks_without_element = 0

        self._parser = expat.ParserCreate(namespace_separator=" ")
        self._parser.buffer_text = True
        self._parser.StartElementHandler = self._on_element
        self._parser.CharacterDataHandler = self._on_text
        self._parser.StartDoctypeDeclHandler = self._reject_doctype

    def outline(self, source: IO[bytes]) -> Outline:
        """Scan the XML of a part.

        Raises ``ListUnreadable`` if the row limit or a size limit is exceeded.
        """
        while block := source.read(BLOCK):
            self._blocks_without_element += 1
            self._parser.Parse(block)
            if self._blocks_without_element > MAX_BLOCKS_WITHOUT_ELEMENT:
                raise ListUnreadable(TOO_LARGE)
        self._parser.Parse(b"", True)

        check_line_limit(self._outline.last_line)
        return self._outline

    def _on_element(self, name: str, attributes: dict[str, str]) -> None:
        """Handle the start of an XML element: track the position, update the outline and check the limits."""
        tag = name.rpartition(" ")[2]
        self._blocks_without_element = 0
        self._elements += 1
        self._elements_since_row += 1

        if tag == "c":  # a cell, with an optional reference such as B7
            if "r" in attributes:
                self._column = _column_of(attributes["r"].rstrip("0123456789"))
            else:
                self._column += 1
        elif tag in ("v", "is"):  # a cell's value or inline string
            self._outline.last_line = self._line
            if MAX_COLUMNS <= self._column < LAST_COLUMN:
                self._outline.far_columns.add(self._column)
        elif tag in ("row", "si", "table-row"):
            self._start_row_or_string(tag, attributes)
        elif tag in ("mergeCell", "col", "strike", "dxf", "cfRule"):
            self._record_formatting(tag, attributes)

        if (
            self._elements_since_row > MAX_ELEMENTS_BETWEEN_ROWS
            or self._rows_or_strings > MAX_ROWS_OR_STRINGS
            or self._elements > self._max_elements
        ):
            raise ListUnreadable(TOO_LARGE)

    def _start_row_or_string(self, tag: str, attributes: dict[str, str]) -> None:
        """Move to the next row or shared string (``si``), and record a row that is hidden or too low to be seen."""
        self._elements_since_row = 0
        self._column = -1
        self._enclosing_tag = tag
        self._rows_or_strings += 1
        self._advance_to_line(int(float(attributes.get("r", self._line + 1))))
        if tag != "si":
            self._characters = 0

        is_flat = float(attributes.get("ht") or MIN_ROW_HEIGHT) < MIN_ROW_HEIGHT
        if (is_flat or attributes.get("hidden") in _TRUE) and self._line <= MAX_LINES:
            self._outline.hidden_lines.add(self._line)

    def _record_formatting(self, tag: str, attributes: dict[str, str]) -> None:
        """Record merged cells, hidden columns and crossed-out text in the outline.

        ``cfRule`` is a rule of conditional formatting, ``dxf`` is a style for such rules, and ``si`` is a shared
        string.
        """
        outline = self._outline
        if tag == "mergeCell" and len(outline.merged) < MAX_ELEMENTS_BETWEEN_ROWS:
            outline.merged.append(attributes.get("ref", "")[:MAX_RANGE_LENGTH])
        elif tag == "col" and (attributes.get("hidden") in _TRUE or attributes.get("width") == "0"):
            first = int(attributes.get("min", 1))
            last = int(attributes.get("max", 1))
            outline.hidden_columns.update(range(max(first - 1, 0), min(last, MAX_COLUMNS)))
        elif tag == "cfRule" and attributes.get("dxfId", "").isdecimal():
            outline.conditional_styles.add(int(attributes["dxfId"]))
        elif tag == "dxf":
            self._enclosing_tag = tag
            self._style += 1
        elif tag == "strike" and attributes.get("val", "1") in _TRUE:
            if self._enclosing_tag == "si":
                outline.crossed_strings.add(self._rows_or_strings - 1)
            elif self._enclosing_tag == "dxf":
                outline.crossing_styles.add(self._style)
            elif self._enclosing_tag == "row" and len(outline.crossed_cells) < MAX_CROSSED_CELLS:
                outline.crossed_cells.add((self._line, self._column))

    def _advance_to_line(self, line: int) -> None:
        if line <= self._line:  # openpyxl would silently skip a row that is out of order.
            raise ListUnreadable(NO_WORKBOOK)
        self._line = line

    def _on_text(self, text: str) -> None:
        self._characters += len(text)
        if self._characters > MAX_CHARACTERS_HELD:
            raise ListUnreadable(TOO_LARGE)

    @staticmethod
    def _reject_doctype(*_: object) -> None:
        raise ListUnreadable(NO_WORKBOOK)


@lru_cache(maxsize=1024)
def _column_of(letters: str) -> int:
    """Convert column letters, such as ``AB``, to an index that counts from 0."""
    number = 0
    for letter in letters[:4].upper():
        number = 26 * number + ord(letter) - ord("A") + 1
    return number - 1
