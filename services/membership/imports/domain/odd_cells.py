"""Cells of an office's own list that do not fit their column, such as 2021年6月 as the join date.

Such a cell does not reject the list. Its usable part is imported, and its whole text is saved in a custom column.
"""

import re
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass
from datetime import date

from services.membership.corrections.domain import FIRST_YEAR
from services.membership.members.domain.cells import GARBLED, cell_text
from services.membership.register.domain.particulars import check_email, check_name, check_phone
from shared.kernel.addresses import EMAIL_REGEX, normalize_email
from shared.kernel.names import normalize_name, normalize_pasted
from shared.kernel.problem import FieldProblem
from shared.lists.cells import STRAY_QUOTE, Cell, Formatted, displayed, excerpt, stored
from shared.lists.columns import parse_sectors, split_sectors
from shared.lists.dates import first_day_of, parse_cell_date

MAX_EXAMINED_LENGTH = 500

_CHECKS: Mapping[str, Callable[[str, str], Iterator[FieldProblem]]] = {
    **dict.fromkeys(("legal_name_en", "legal_representative", "group"), check_name),
    **dict.fromkeys(("contact_email", "representative_email"), check_email),
    "contact_phone": check_phone,
}
_EMAIL = re.compile(rf"(?<![A-Za-z0-9_.#@-]){EMAIL_REGEX}(?![A-Za-z0-9@-])")
_PHONE = re.compile(r"(?<![\d.])(?:\+\d\d[ -]?)?(?:\(?0\d{2,3}[) -]{0,2})?\d[\d-]{5,14}\d(?![\d.])")


@dataclass(frozen=True, slots=True)
class OddCell:
    """What is wrong with a cell. ``reason`` is a key of ``doubt_messages``, and ``usable`` the text to import."""

    reason: str
    usable: str = ""


def source_column(name: str) -> str:
    """Return the name of the custom column for the odd texts of the file's column ``name``."""
    without_notes = re.sub(r"[(（\[【].*|[*＊:：]", "", name, flags=re.DOTALL)
    bare = normalize_name(excerpt(without_notes or name, 40))
    return f"Listed {bare}" if bare.isascii() else f"原表{bare.replace(' ', '')}"


def is_source_column(name: str) -> bool:
    return name.startswith(("Listed ", "原表"))


def odd_cell(column: str, cell: Cell, sectors: Mapping[str, str], today: date) -> OddCell | None:
    """Return what is wrong with a cell that does not fit its column, and which part of it can be imported.

    The cell is not empty, and belongs to a register column other than the name and the identifier.

    Returns None if the cell is fine, and also if its problem shows that the whole file is broken.
    """
    if column not in (*_CHECKS, "sectors", "acceded_on"):
        return None
    text = cell_text(column, cell)
    if isinstance(text, FieldProblem) and text.problem in (GARBLED, STRAY_QUOTE):
        return None

    shown = displayed(cell)[:MAX_EXAMINED_LENGTH]
    if column == "acceded_on":
        return _odd_date(cell, text, today)
    if column == "sectors":
        is_fine = isinstance(text, str) and parse_sectors(text, sectors) is not None
        return None if is_fine else _known_sectors(shown, sectors)
    if column == "contact_phone" and (odd := _number_as_phone(cell)):
        return odd

    is_fine = isinstance(text, str) and (not text or _is_valid(column, text))
    return None if is_fine else _usable_part(column, shown, is_text=isinstance(cell, str))


def _is_valid(column: str, text: str) -> bool:
    problems = _CHECKS[column](column, text)
    return not any(problems)


def _usable_part(column: str, shown: str, *, is_text: bool) -> OddCell:
    """Pick the first phone number or contact address. A representative's is never picked, because it grants rights."""
    match = None
    if column == "contact_email":
        match = _EMAIL.search(normalize_email(shown))
    elif column == "contact_phone" and is_text:
        match = _PHONE.search(normalize_pasted(shown))

    if match and _is_valid(column, match[0]):
        return OddCell("partly used", match[0])
    return OddCell("not usable")


def shows_no_day(cell: Cell) -> bool:
    """Check whether a cell is a date that shows only its month. Excel stores a typed 2021年6月 as 1 June."""
    return (
        isinstance(cell, Formatted)
        and isinstance(cell.value, date)
        and cell.value.day == 1
        and len(re.findall(r"\d+|[A-Za-z]+", cell.text)) <= 2
        and parse_cell_date(cell.text) is None
    )


def _odd_date(cell: Cell, text: str | FieldProblem, today: date) -> OddCell | None:
    """Report a join date that lacks the day or is not a possible date. Returns None if it is fine."""
    day = parse_cell_date(text) if isinstance(text, str) else None
    if text == "" or (day and day.year >= FIRST_YEAR and day <= today):
        return OddCell("month_only", str(day)) if shows_no_day(cell) else None

    shown = displayed(cell)[:MAX_EXAMINED_LENGTH]
    # As a number, 2021.1 can be January or October.
    is_ambiguous = isinstance(stored(cell), float) and shown.endswith(".1")
    first_day = None if is_ambiguous else first_day_of(shown)
    if first_day and first_day.year >= FIRST_YEAR and first_day <= today:
        return OddCell("month_only", first_day.isoformat())
    return OddCell("not a date")


def _known_sectors(text: str, sectors: Mapping[str, str]) -> OddCell:
    known = [name.strip() for name in split_sectors(text, sectors) if parse_sectors(name, sectors)]
    return OddCell("partly used", "; ".join(known)) if known else OddCell("not a sector")


def _number_as_phone(cell: Cell) -> OddCell | None:
    """Examine a phone number that is stored as a number, which has lost any leading zero."""
    number = stored(cell)
    if not isinstance(number, int) or displayed(cell).lstrip("(").startswith("0"):
        return None

    digits = str(number)
    is_mobile_or_hotline = re.fullmatch(r"1\d{10}|[48]00\d{7}", digits)
    if 9 <= len(digits) <= 11 and not is_mobile_or_hotline:
        return OddCell("lost zero", digits)
    return None
