"""The parser of XLSX workbooks. This is the only module that uses openpyxl."""

import io
import re
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from datetime import date, datetime, time
from typing import Any
from zipfile import ZipInfo

from openpyxl.reader.excel import ExcelReader
from openpyxl.styles.numbers import is_date_format, is_timedelta_format
from openpyxl.utils.cell import range_boundaries
from openpyxl.utils.datetime import from_excel

from shared.lists.cells import (
    Cell,
    Cells,
    Formatted,
    LazyRows,
    NotText,
    NumberedCells,
    Sheet,
    displayed,
)
from shared.lists.files.grid import (
    HEADER_LINES,
    LAST_SERIAL_DAY,
    MergedRange,
    grid_rows,
    moment_cell,
    number_cell,
    truth_cell,
)
from shared.lists.files.limited_archive import LimitedArchive, Outline
from shared.lists.limits import MAX_COLUMNS, NO_WORKBOOK, STRICT, TOO_LARGE, ListUnreadable
from shared.lists.number_formats import CHINESE_DATE_FORMATS


class _Archive(LimitedArchive):
    """Handles two valid forms of a workbook on which openpyxl fails."""

    def read(self, name: str | ZipInfo, pwd: bytes | None = None) -> bytes:
        """Return a part of the workbook with a pattern added to its empty fills. Reject Strict Open XML."""
        content = super().read(name, pwd)
        if b'"http://purl.oclc.org/ooxml/spreadsheetml/main"' in content:
            raise ListUnreadable(STRICT)
        return re.sub(
            rb"<((?:\w+:)?)fill\s*(?:/|></\1fill)>", rb"<\1fill><\1patternFill/></\1fill>", content
        )


class _Reader(ExcelReader):
    """An openpyxl workbook reader that skips chart sheets."""

    def read_chartsheet(self, *_: object) -> None:
        pass


@dataclass(frozen=True, slots=True)
class _Style:
    code: str
    is_date: bool
    is_crossed: bool


def xlsx_sheets(data: bytes) -> list[Sheet]:
    """Return the sheets of a workbook, whose rows are read on demand.

    A formula is read as its cached value. Macros, links and charts are ignored. This function and the iteration of rows
    raise ``ListUnreadable`` if the file is not a workbook or is too large.
    """
    with _as_unreadable():
        archive = _Archive(data)
        reader: Any = _Reader(io.BytesIO(data), read_only=True, data_only=True, keep_links=False)
        reader.archive = archive
        reader.read()
        # openpyxl would turn 20140821 in a date column into an error value, and has no option to leave numbers alone.
        reader.wb._date_formats = set()  # noqa: SLF001

        outlines = archive.outlines
        strings = reader.shared_strings
        crossed_strings = {
            strings[index]
            for outline in outlines.values()
            for index in outline.crossed_strings
            if index < len(strings)
        }
        crossing_styles = {
            style for outline in outlines.values() for style in outline.crossing_styles
        }

        sheet_parts = [
            relation.target
            for _, relation in reader.parser.find_sheets()
            if relation.target in reader.valid_files and "chartsheet" not in relation.Type
        ]
        return [
            _SheetReader(sheet, outlines[part], crossed_strings).sheet(crossing_styles)
            for sheet, part in zip(reader.wb.worksheets, sheet_parts, strict=True)
        ]


@contextmanager
def _as_unreadable() -> Iterator[None]:
    try:
        yield
    except ListUnreadable:
        raise
    except MemoryError:
        raise ListUnreadable(TOO_LARGE) from None
    except Exception:  # A malicious file can make the parser raise any exception.
        raise ListUnreadable(NO_WORKBOOK) from None


class _SheetReader:
    """Reads a sheet. ``crossed`` holds the shared strings in which some characters are crossed out."""

    def __init__(self, source: Any, outline: Outline, crossed: set[str]) -> None:
        self._source = source
        self._outline = outline
        self._crossed = crossed
        self._styles: dict[tuple[int, int], _Style] = {}
        self._beyond: dict[int, dict[int, str]] | None = None

    def sheet(self, crossing_styles: set[int]) -> Sheet:
        outline = self._outline
        return Sheet(
            self._source.title,
            LazyRows(self._rows),
            is_hidden=self._source.sheet_state != "visible",
            is_empty=not outline.last_line,
            hidden_columns=frozenset(outline.hidden_columns),
            far_columns=outline.far_columns,
            may_hide_crossed=bool(crossing_styles & outline.conditional_styles),
        )

    def _rows(self) -> Iterator[NumberedCells]:
        with _as_unreadable():
            merges = [
                MergedRange(top=top, bottom=bottom, left=left - 1, width=right - left + 1)
                for left, top, right, bottom in map(range_boundaries, self._outline.merged)
                if left and top and right and bottom
            ]
            rows = self._source.iter_rows(
                max_row=max(1, self._outline.last_line), max_col=MAX_COLUMNS
            )
            yield from grid_rows(
                ((line, self._cells(line, row)) for line, row in enumerate(rows, 1)), merges
            )

    def _cells(self, line: int, row: Sequence[Any]) -> Cells:
        """Convert a row of openpyxl, and mark what is crossed out or hidden."""
        cells = Cells([""] * len(row))
        for index, cell in enumerate(row):
            if cell.value is not None:
                style = self._style(cell)
                cells[index] = self._cell(cell, style)
                is_crossed = style.is_crossed or cell.value in self._crossed
                if is_crossed or (line, index) in self._outline.crossed_cells:
                    cells.crossed |= {index}

        if line in self._outline.hidden_lines:
            cells.is_hidden = True
        # For possible header rows, also note the texts to the right of the last column that is read.
        if self._outline.far_columns and line <= HEADER_LINES:
            cells.beyond = self._far_texts().get(line, {})
        return cells

    def _far_texts(self) -> dict[int, dict[int, str]]:
        """Return the texts past ``MAX_COLUMNS`` in the lines that may hold the header, by line and column."""
        if self._beyond is None:
            last = max(self._outline.far_columns) + 1
            rows = self._source.iter_rows(max_row=HEADER_LINES, max_col=last)
            self._beyond = {
                line: {
                    column: displayed(self._cell(row[column], self._style(row[column])))
                    for column in self._outline.far_columns
                    if row[column].value is not None
                }
                for line, row in enumerate(rows, 1)
            }
        return self._beyond

    def _style(self, cell: Any) -> _Style:
        """Return a cell's number format and whether its font is crossed out. The result is cached."""
        code = "General"
        is_crossed = False
        # Some programs refer to styles or fonts that they do not write.
        with suppress(IndexError):
            ids = cell.style_array
            key = (ids.fontId, ids.numFmtId)
            if cached := self._styles.get(key):
                return cached

            code = cell.number_format or code
            if code == "General":
                code = CHINESE_DATE_FORMATS.get(ids.numFmtId, code)
            is_crossed = bool(cell.font.strike)
            self._styles[key] = _Style(code, is_date_format(code), is_crossed)
        return _Style(code, is_date_format(code), is_crossed)

    def _cell(self, cell: Any, style: _Style) -> Cell:
        """Convert a cell of openpyxl, applying its number format to a number or a date."""
        value = cell.value
        if isinstance(value, str):
            is_error = cell.data_type == "e"
            # XLSX stores a carriage return as _x000D_.
            return Formatted(NotText.FAULT, value) if is_error else value.replace("_x000D_", "\r")
        if isinstance(value, bool):
            return truth_cell(value)

        if isinstance(value, int | float):
            if not style.is_date or not 0 <= value <= LAST_SERIAL_DAY:
                return number_cell(value, "General" if style.is_date else style.code)
            value = from_excel(value, self._source.parent.epoch, is_timedelta_format(style.code))
        elif isinstance(value, date) and not isinstance(value, datetime):
            value = datetime.combine(value, time())
        return moment_cell(value, style.code if style.is_date else "yyyy-mm-dd")
