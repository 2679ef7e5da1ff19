"""The cells, rows and sheets of a list, independent of the file format."""

import re
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date
from enum import Enum
from types import MappingProxyType

from shared.kernel.formulas import FORMULA_STARTS
from shared.kernel.problem import FieldProblem
from shared.kernel.text import clean_text
from shared.lists.limits import check_line_limit

EXACT_NUMBER_LIMIT = 10**15
STRAY_QUOTE = "a quotation mark is missing or one too many"
TOO_LONG = FieldProblem(None, "a cell is too long")

_PLAIN_NUMBER = re.compile(r"-?(?:0|[1-9]\d*)(?P<groups>(?:,\d{3})*)(?:\.(?P<decimals>\d+))?")

SHEET_STEP = 1_000_000
"""A row's position in a workbook is its line number, plus this step for each sheet before its own."""


class NotText(Enum):
    """The kinds of spreadsheet cells that do not contain text. Each value is the message shown in the import report."""

    NUMBER = "a number, not text"
    TRUTH = "true or false, not text"
    DAY = "a date, not text"
    FAULT = "a spreadsheet error"


Value = str | date | int | float | NotText
"""The stored value of a cell.

An ``int`` or ``float`` has at most 15 digits before the decimal point, so the spreadsheet has not truncated it.
"""


@dataclass(frozen=True, slots=True)
class Formatted:
    """A cell that is displayed differently from its stored value, such as 0.35 as ``35%``."""

    value: Value
    text: str


Cell = Value | Formatted


class MergedAcross(str):
    """The text of a spreadsheet cell that is merged across three or more columns."""

    __slots__ = ()


class MergedFromAbove(str):
    """The text of a vertically merged cell, as repeated in the rows below its first row."""

    __slots__ = ()


class Cells(list[Cell]):
    """The cells of a row, and what else a person sees of that row. Columns are counted from 0.

    - ``is_grid``: the row is from a workbook, where a cell cannot slip into another column as it can in CSV.
    - ``crossed``: the columns whose text is crossed out, wholly or in part.
    - ``spans``: the number of columns of each horizontally merged cell, by its first column.
    - ``beyond``: the texts after the last column that is read. Workbooks provide them only in their first rows.
    - ``heading``: the heading above the row, if it announces former members.
    - ``is_right_below``: no other heading stands between ``heading`` and the row.
    """

    is_grid = False
    is_hidden = False
    is_right_below = False
    crossed: frozenset[int] = frozenset()
    spans: Mapping[int, int] = MappingProxyType({})
    beyond: Mapping[int, str] = MappingProxyType({})
    heading = ""

    @classmethod
    def of(cls, cells: Sequence[Cell]) -> Cells:
        """Return a copy of ``cells``, with their attributes if they have any."""
        copy = cls(cells)
        if isinstance(cells, Cells):
            vars(copy).update(vars(cells))
        return copy


NumberedCells = tuple[int, Sequence[Cell] | FieldProblem]
"""A file row as a tuple of its starting line number and its cells, or a ``FieldProblem`` if the row is unreadable."""


@dataclass(frozen=True, slots=True)
class LazyRows:
    """An iterable that reads the rows again on each iteration, so a long list is never fully in memory."""

    read: Callable[[], Iterator[NumberedCells]]

    def __iter__(self) -> Iterator[NumberedCells]:
        return self.read()


@dataclass(frozen=True, slots=True)
class Sheet:
    """A sheet of a workbook, or a whole CSV file. ``rows`` can be iterated more than once.

    - ``far_columns``: the columns with values after the last column that is read. For CSV, it is complete once the
      rows have been read.
    - ``may_hide_crossed``: conditional formatting crosses out text, and it is not known in which rows.
    """

    name: str
    rows: Iterable[NumberedCells]
    is_hidden: bool = False
    is_empty: bool = False
    hidden_columns: frozenset[int] = frozenset()
    far_columns: set[int] = field(default_factory=set)
    may_hide_crossed: bool = False


def stored(cell: Cell) -> Value:
    return cell.value if isinstance(cell, Formatted) else cell


def displayed(cell: Cell) -> str:
    """Return the text that a person sees in a cell."""
    match cell:
        case str():
            return cell
        case Formatted():
            return cell.text
        case int() | float():
            return f"{cell:.15g}"
        case date():
            return cell.isoformat()
    return "#"


def without_rounding(cell: Cell) -> Cell:
    """Return the stored number if the cell's format only rounds it or groups its digits, and otherwise the cell.

    Leading zeros, units and a scale such as thousands carry meaning, so those cells stay as they are displayed.
    """
    if not isinstance(cell, Formatted) or not isinstance(cell.value, int | float):
        return cell
    plain_number = _PLAIN_NUMBER.fullmatch(cell.text)
    if plain_number is None:
        return cell

    difference = abs(float(cell.text.replace(",", "")) - cell.value)
    is_padded = (
        difference == 0 and plain_number["decimals"] and not plain_number["groups"]
    )  # 2021.10, 500.00
    last_digit = 10.0 ** -len(plain_number["decimals"] or "")
    # Rounding changes a number by less than its last displayed digit. A larger difference comes from a scale.
    return cell if is_padded or difference >= last_digit else cell.value


def formatted(value: Value, text: str) -> Cell:
    """Return the cell that stores ``value`` and displays ``text``."""
    return value if text in ("", displayed(value)) else Formatted(value, text)


def number_value(number: float) -> Value:
    """Return the value of a numeric cell, or ``NotText.NUMBER`` if the spreadsheet may have truncated it."""
    if not abs(number) < EXACT_NUMBER_LIMIT:
        return NotText.NUMBER
    return int(number) if number == int(number) else number


def texts_of(cells: Sequence[Cell] | FieldProblem) -> list[str]:
    """Convert a row's stored values to strings. Returns an empty list for an unreadable row."""
    if isinstance(cells, FieldProblem):
        return []
    return [cell if isinstance(cell, str) else displayed(stored(cell)) for cell in cells]


def unescape_cell(text: str) -> str:
    """Strip invisible characters and spreadsheet escaping (``="…"`` or a leading apostrophe) from ``text``."""
    cleaned = clean_text(text).strip()
    if cleaned.startswith('="') and cleaned.endswith('"') and cleaned.count('"') == 2:
        return cleaned[2:-1].strip()

    has_escape = cleaned[:1] == "'" and (cleaned[1:2] in FORMULA_STARTS or cleaned[1:2].isdigit())
    return cleaned[1:] if has_escape and cleaned[1:2] else cleaned


def excerpt(cell: Cell, length: int = 200) -> str:
    """Return the start of a cell's displayed text on one line, for a report."""
    one_line = " ".join(displayed(cell).strip()[: 2 * length].split())
    return "".join(filter(str.isprintable, one_line[:length]))


def non_blank_rows(rows: Iterable[NumberedCells]) -> Iterator[NumberedCells]:
    """Yield the rows that are not blank. Raises ``ListUnreadable`` if the list exceeds the row limit."""
    for line, cells in rows:
        if isinstance(cells, FieldProblem) or any(
            not isinstance(cell, str) or cell.strip() for cell in cells
        ):
            check_line_limit(line)
            yield line, cells


def location(place: int, seen_from: int) -> str:
    """Describe the position ``place`` for a problem of the row at ``seen_from``. Sheets are counted from 1."""
    sheet, line = divmod(place, SHEET_STEP)
    is_same_sheet = sheet == seen_from // SHEET_STEP
    return f"on line {line}" if is_same_sheet else f"in sheet {sheet + 1} on line {line}"
