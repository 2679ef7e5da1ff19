"""Read member lists from XLSX workbooks. No other module of the services uses openpyxl."""

import io
from collections.abc import Iterator, Sequence
from datetime import date, datetime
from typing import Any

from services.membership.domain.cells import Cell, NotText, NumberedCells
from services.membership.domain.columns import COLUMNS
from services.membership.domain.csv_files import MOST_COLUMNS, TOO_LONG
from services.membership.domain.errors import MemberListUnreadable, Problem
from services.membership.usecases.limited_archive import NO_WORKBOOK, LimitedArchive

XLSX = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"

MOST_CHARACTERS = 32_767
MOST_EXACT = 10**15
SEVERAL_SHEETS = "rows on several sheets: move them to the first one, or hide the others"


def workbook_rows(data: bytes, left_out: list[str] | None = None) -> Iterator[NumberedCells]:
    """The rows of the first visible sheet with their numbers, each at least as wide as those above it.

    A formula counts as the value stored for it. Macros, links, charts, hidden sheets, columns after
    the hundredth and rows after the last value are ignored, and also visible sheets that have fewer
    columns than a list. Raises MemberListUnreadable if the file is not a workbook, is larger than a
    member list can be, or has lists on several sheets.

    ``left_out`` gets the names of the ignored sheets that have values.
    """
    try:
        with LimitedArchive(data) as archive:
            sheets = _sheets(data, archive)
            sheet, *others = (s for s in sheets if s.sheet_state == "visible")
            if any(_is_list(_rows_of(other, archive)) for other in others):
                raise MemberListUnreadable(reason=SEVERAL_SHEETS)
            if left_out is not None:
                left_out += (
                    other.title
                    for other in sheets
                    if other is not sheet and archive.last_lines[_part_of(other)]
                )
            yield from _rows_of(sheet, archive)
    except MemberListUnreadable:
        raise
    except Exception:  # a hostile file can make the parser raise anything
        raise MemberListUnreadable(reason=NO_WORKBOOK) from None


def _sheets(data: bytes, archive: LimitedArchive) -> Sequence[Any]:
    from openpyxl.reader.excel import ExcelReader  # noqa: PLC0415 - loaded only by a process that reads a workbook

    class Reader(ExcelReader):
        """Skips chart sheets."""

        def read_chartsheet(self, *_: object) -> None:
            pass

    reader = Reader(io.BytesIO(data), read_only=True, data_only=True, keep_links=False)
    reader.archive = archive
    reader.read()
    return reader.wb.worksheets


def _rows_of(sheet: Any, archive: LimitedArchive) -> Iterator[NumberedCells]:
    last = max(1, archive.last_lines[_part_of(sheet)])
    return _rows(sheet.iter_rows(max_row=last, max_col=MOST_COLUMNS))


def _part_of(sheet: Any) -> str:
    part: str = sheet._worksheet_path  # noqa: SLF001 - openpyxl can give a sheet another title than the file, so no name leads here
    return part


def _is_list(rows: Iterator[NumberedCells]) -> bool:
    """Whether a row has as many values as that of a member."""
    return any(
        not isinstance(cells, Problem) and sum(cell != "" for cell in cells) >= len(COLUMNS)
        for _, cells in rows
    )


def _rows(rows: Iterator[Sequence[Any]]) -> Iterator[NumberedCells]:
    width = 0
    for line, row in enumerate(rows, start=1):
        cells = [_cell(cell.value, cell.data_type) for cell in row]
        while cells and cells[-1] == "":
            cells.pop()
        width = max(width, len(cells))
        cells += [""] * (width - len(cells))
        is_too_long = any(isinstance(c, str) and len(c) > MOST_CHARACTERS for c in cells)
        yield line, TOO_LONG if is_too_long else cells


def _cell(value: object, data_type: str) -> Cell:
    match value:
        case str():
            return NotText.FAULT if data_type == "e" else value
        case bool():
            return NotText.TRUTH
        case datetime():
            return value.date()
        case date():
            return value
        case int() | float() if abs(value) < MOST_EXACT:
            return int(value) if value == int(value) else value
    return "" if value is None else NotText.NUMBER
