"""What the parsers of all workbook formats share: typed cells, merged cells and the width of rows."""

from collections import defaultdict
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from typing import NamedTuple

from shared.lists.cells import (
    TOO_LONG,
    Cell,
    Cells,
    Formatted,
    LazyRows,
    MergedAcross,
    MergedFromAbove,
    NotText,
    NumberedCells,
    Sheet,
    formatted,
    number_value,
)
from shared.lists.limits import (
    MAX_CELL_LENGTH,
    MAX_IMPORTED_CHARACTERS,
    TOO_LARGE,
    ListUnreadable,
)
from shared.lists.number_formats import date_text, number_text

MIN_WIDE_MERGE_COLUMNS = 3
LAST_SERIAL_DAY = 2_958_465
"""The Excel serial number of 31 December 9999. A date typed as eight digits (YYYYMMDD) is always larger."""
HEADER_LINES = 40
"""The number of lines in which the names of columns after the last imported one are looked for."""
MAX_CELLS = 4_000_000
"""Maximum number of cells that a parser returns from its subprocess."""


class MergedRange(NamedTuple):
    """A merged cell. ``top`` and ``bottom`` are line numbers, and ``left`` is a column index."""

    top: int
    bottom: int
    left: int
    width: int


@dataclass(slots=True)
class Grid:
    """A sheet that is held in memory, as a parser returns it from its subprocess. See ``Sheet`` for the fields."""

    name: str
    is_hidden: bool
    rows: list[tuple[int, Cells]] = field(default_factory=list)
    merges: list[MergedRange] = field(default_factory=list)
    hidden_columns: set[int] = field(default_factory=set)
    far_columns: set[int] = field(default_factory=set)
    may_hide_crossed: bool = False

    def sheet(self) -> Sheet:
        return Sheet(
            name=self.name,
            rows=LazyRows(
                lambda: grid_rows(((line, Cells.of(row)) for line, row in self.rows), self.merges)
            ),
            is_hidden=self.is_hidden,
            is_empty=not self.rows,
            hidden_columns=frozenset(self.hidden_columns),
            far_columns=self.far_columns,
            may_hide_crossed=self.may_hide_crossed,
        )


class CellBudget:
    """Limits the size of a parser's result. A few bytes of a workbook can stand for millions of cells."""

    def __init__(self) -> None:
        self._cells = 0
        self._characters = 0

    def spend(self, cells: Cells, times: int = 1) -> None:
        """Count a row that is returned ``times`` times. Raises ``ListUnreadable`` if the result gets too large."""
        texts = (
            cell.text if isinstance(cell, Formatted) else cell
            for cell in (*cells, *cells.beyond.values())
        )
        self._cells += times * (len(cells) + len(cells.beyond))
        self._characters += times * sum(len(text) for text in texts if isinstance(text, str))
        if self._cells > MAX_CELLS or self._characters > MAX_IMPORTED_CHARACTERS:
            raise ListUnreadable(TOO_LARGE)


def number_cell(number: float, code: str) -> Cell:
    """Return the cell for a number with the number format ``code``."""
    value = number_value(number)
    text = "" if code == "General" or not abs(number) < 10**30 else number_text(number, code)
    if not text and value is NotText.NUMBER:
        text = f"{number:.15G}"
    return formatted(value, text)


def moment_cell(moment: object, code: str) -> Cell:
    """Return the cell for a date, a time of day or a duration with the number format ``code``."""
    if isinstance(moment, datetime):
        return formatted(moment.date(), date_text(moment, code))
    text = str(moment)
    return Formatted(
        NotText.NUMBER, text if isinstance(moment, timedelta) else text.removesuffix(":00")
    )


def truth_cell(is_true: object) -> Cell:
    return Formatted(NotText.TRUTH, "TRUE" if is_true else "FALSE")


def grid_rows(
    rows: Iterable[tuple[int, Cells]], merges: Iterable[MergedRange]
) -> Iterator[NumberedCells]:
    """Yield the rows of a sheet, each padded to the width of the widest row above it.

    The value of a vertically merged cell is repeated in the non-blank rows that it spans.
    """
    merges_by_top = defaultdict(list)
    for merge in merges:
        merges_by_top[merge.top].append(merge)

    # For each column, its latest merged cell: the last line, the value, and whether it is crossed out.
    merged_above: dict[int, tuple[int, Cell, bool]] = {}
    width = 0
    for line, cells in rows:
        while cells and cells[-1] == "":
            cells.pop()
        is_blank = not cells
        cells.extend([""] * (width - len(cells)))

        # Fill in the merged cells that began in earlier rows.
        for index, (bottom, value, is_crossed) in merged_above.items():
            if not is_blank and line <= bottom and cells[index] == "":
                cells[index] = value
                cells.crossed |= {index} if is_crossed else set()

        # Record the merged cells that begin in this row.
        for _, bottom, index, span in merges_by_top.get(line, ()):
            value = cells[index] if index < len(cells) else ""
            if value == "":
                continue
            # All rows share one copy of the text, however many the merged cell covers.
            repeated_value = MergedFromAbove(value) if isinstance(value, str) else value
            merged_above[index] = bottom, repeated_value, index in cells.crossed
            if span > 1:
                cells.spans = {**cells.spans, index: span}
            if span >= MIN_WIDE_MERGE_COLUMNS and isinstance(value, str):
                cells[index] = MergedAcross(value)

        width = len(cells)
        cells.is_grid = True
        is_too_long = any(isinstance(cell, str) and len(cell) > MAX_CELL_LENGTH for cell in cells)
        yield line, TOO_LONG if is_too_long else cells
