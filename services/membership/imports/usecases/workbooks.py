"""XLSX parsing for member lists. This is the only module that uses openpyxl."""

import io
from collections import defaultdict
from collections.abc import Iterator, Sequence
from datetime import date, datetime
from typing import Any

from services.membership.imports.domain.cells import NumberedCells
from services.membership.imports.domain.columns import COLUMNS
from services.membership.imports.domain.csv_files import MAX_COLUMNS, TOO_LARGE, TOO_LONG
from services.membership.imports.errors import MemberListUnreadable
from services.membership.imports.usecases.limited_archive import NO_WORKBOOK, LimitedArchive
from services.membership.members.domain.cells import Cell, NotText
from services.membership.register.errors import Problem
from shared.kernel.list_rows import MergedAcross, MergedFromAbove

XLSX = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"

MAX_CELL_LENGTH = 32_767
EXACT_NUMBER_LIMIT = 10**15
LAST_SERIAL_DAY = 2_958_465
"""The Excel serial number of 31 December 9999. A date typed as eight digits (YYYYMMDD) is always larger."""
MIN_WIDE_MERGE_COLUMNS = 3
SEVERAL_SHEETS = "rows on several sheets: move them to the first one, or hide the others"


def workbook_rows(data: bytes, left_out: list[str] | None = None) -> Iterator[NumberedCells]:
    """Yield the rows of a workbook's first visible sheet with their row numbers.

    Each row is padded to the width of the widest row above it. A formula is read as its cached value, and a merged
    cell's value is repeated in all its rows. Macros, links, charts, hidden sheets, columns after the 100th and rows
    after the last value are ignored, as are visible sheets with too few columns to be a member list. The names of
    ignored non-empty sheets are appended to ``left_out``.

    Raises ``MemberListUnreadable`` if the file is not a workbook, is too large, or has lists on several sheets.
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
    except MemoryError:
        raise MemberListUnreadable(reason=TOO_LARGE) from None
    except Exception:  # A malicious file can make the parser raise any exception.
        raise MemberListUnreadable(reason=NO_WORKBOOK) from None


def _sheets(data: bytes, archive: LimitedArchive) -> Sequence[Any]:
    from openpyxl.reader.excel import ExcelReader  # noqa: PLC0415 - loaded only by a process that reads a workbook

    class Reader(ExcelReader):
        """An openpyxl workbook reader that skips chart sheets."""

        def read_chartsheet(self, *_: object) -> None:
            pass

    reader: Any = Reader(io.BytesIO(data), read_only=True, data_only=True, keep_links=False)
    reader.archive = archive
    reader.read()
    reader.wb._date_formats = set()  # noqa: SLF001 - openpyxl would turn 20140821 in a date column into an error value
    return list(reader.wb.worksheets)


def _rows_of(sheet: Any, archive: LimitedArchive) -> Iterator[NumberedCells]:
    last = max(1, archive.last_lines[_part_of(sheet)])
    rows = _values(sheet.iter_rows(max_row=last, max_col=MAX_COLUMNS))
    return _rows(_fill_merged_cells(rows, archive.merged[_part_of(sheet)]))


def _part_of(sheet: Any) -> str:
    part: str = sheet._worksheet_path  # noqa: SLF001 - openpyxl can rename a sheet, so its title cannot be used to find the part
    return part


def _is_list(rows: Iterator[NumberedCells]) -> bool:
    """Check whether a sheet looks like a member list, meaning that some row has enough values to describe a member."""
    return any(
        not isinstance(cells, Problem) and sum(cell != "" for cell in cells) >= len(COLUMNS)
        for _, cells in rows
    )


def _values(rows: Iterator[Sequence[Any]]) -> Iterator[list[Cell]]:
    from openpyxl.styles.numbers import is_timedelta_format  # noqa: PLC0415
    from openpyxl.utils.datetime import from_excel  # noqa: PLC0415

    def value_of(cell: Any) -> object:
        is_serial = cell.data_type == "n" and cell.value is not None and cell.is_date
        if not is_serial or not 0 <= cell.value <= LAST_SERIAL_DAY:
            return cell.value
        return from_excel(
            cell.value, cell.parent.parent.epoch, is_timedelta_format(cell.number_format)
        )

    return ([_cell(value_of(cell), cell.data_type) for cell in row] for row in rows)


def _fill_merged_cells(rows: Iterator[list[Cell]], ranges: Sequence[str]) -> Iterator[list[Cell]]:
    """Yield ``rows`` with the value of each vertically merged cell repeated in the non-blank rows that it spans."""
    from openpyxl.utils.cell import range_boundaries  # noqa: PLC0415

    beginning = defaultdict(list)
    for left, top, right, bottom in map(range_boundaries, ranges):
        if left and top and right and bottom and left <= MAX_COLUMNS:
            beginning[top].append((left - 1, right - left + 1, bottom))
    reaching: dict[int, tuple[int, Cell]] = {}
    for line, cells in enumerate(rows, start=1):
        if any(cell != "" for cell in cells):
            for index, (bottom, value) in reaching.items():
                if line <= bottom and cells[index] == "":
                    cells[index] = value
        for index, width, bottom in beginning.get(line, ()):
            value = cells[index]
            # All rows share one copy of the text, however many the merged cell covers.
            reaching[index] = bottom, MergedFromAbove(value) if isinstance(value, str) else value
            if width >= MIN_WIDE_MERGE_COLUMNS and isinstance(value, str):
                cells[index] = MergedAcross(value)
        yield cells


def _rows(rows: Iterator[list[Cell]]) -> Iterator[NumberedCells]:
    width = 0
    for line, cells in enumerate(rows, start=1):
        while cells and cells[-1] == "":
            cells.pop()
        width = max(width, len(cells))
        cells.extend([""] * (width - len(cells)))
        is_too_long = any(isinstance(c, str) and len(c) > MAX_CELL_LENGTH for c in cells)
        yield line, TOO_LONG if is_too_long else cells


def _cell(value: object, data_type: str) -> Cell:
    match value:
        case str():
            return NotText.FAULT if data_type == "e" else value.replace("_x000D_", "\r")
        case bool():
            return NotText.TRUTH
        case datetime():
            return value.date()
        case date():
            return value
        case int() | float() if abs(value) < EXACT_NUMBER_LIMIT:
            return int(value) if value == int(value) else value
    return "" if value is None else NotText.NUMBER
