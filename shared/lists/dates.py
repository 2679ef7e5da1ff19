"""Date parsing for the cells of a list."""

import re
from datetime import date

from shared.kernel.chinese_numerals import with_arabic_numerals
from shared.kernel.names import normalize_pasted

MONTHS = (
    *("january", "february", "march", "april", "may", "june", "july"),
    *("august", "september", "october", "november", "december"),
)
_TIME = re.compile(r"[t ]\d?\d:\d\d(:\d\d(\.\d+)?)?z?$")
_EIGHT_DIGITS = re.compile(r"(\d{4})\s*(\d\d)\s*(\d\d)(?:\.0)?")
_THREE_NUMBERS = re.compile(r"(\d+)[-/.,·。年月\s]+(\d+)[-/.,·。月\s]+(\d+)\s*[日号號.]?")
_DATE_WITH_MONTH_NAME = re.compile(
    r"(?:(\d\d?)(?:st|nd|rd|th)?[\s-]+)?([a-z]{3,9})\.?[\s-]+(?:(\d\d?)(?:st|nd|rd|th)?,?[\s-]+)?(\d{4})"
)
_MONTH = re.compile(r"(\d{4})\s*(?:[-/.年]?\s*(\d\d?)\s*(?:月份?)?|年度?)?")
_NAMED_MONTH = re.compile(r"([a-z]{3,9})\.?[\s,-]+(\d{4})")


def _normalize(text: str) -> str:
    """Return ``text`` in lowercase, with Arabic instead of Chinese numerals, and without a time of day."""
    return _TIME.sub("", with_arabic_numerals(normalize_pasted(text).strip().lower()))


def _month_number(name: str) -> int:
    return next(
        (number for number, month in enumerate(MONTHS, start=1) if month.startswith(name)), 0
    )


def first_day_of(text: str) -> date | None:
    """Return the first day of a month or year such as 2021年6月, June 2021 or 2021, or None for any other text."""
    written = _normalize(text)
    if with_name := _NAMED_MONTH.fullmatch(written):
        month_name, year = with_name.groups()
        return _date_or_none(year, _month_number(month_name), 1)

    match = _MONTH.fullmatch(written)
    # Five digits are the serial number of a day.
    if match is None or (written.isdecimal() and len(written) == 5):
        return None
    year, month = match.groups()
    return _date_or_none(year, month or 1, 1)


def parse_cell_date(text: str) -> date | None:
    """Parse ``text`` as a date, or return None if it is invalid or ambiguous.

    For example, 2005-03-09, 2005年3月9日, 9 March 2005 and 25/12/2005 are accepted, but 3/9/2005 is ambiguous.
    """
    written = _normalize(text)
    if with_name := _DATE_WITH_MONTH_NAME.fullmatch(written):
        day_before, month_name, day_after, year = with_name.groups()
        if day_before and day_after:
            return None
        return _date_or_none(year, _month_number(month_name), day_before or day_after or 0)

    match = _EIGHT_DIGITS.fullmatch(written) or _THREE_NUMBERS.fullmatch(written)
    if match is None:
        return None
    first, second, third = match.groups()
    if len(first) == 4:
        return _date_or_none(first, second, third)

    # The year comes last, so either of the other numbers may be the month.
    possible = {_date_or_none(third, first, second), _date_or_none(third, second, first)} - {None}
    return possible.pop() if len(third) == 4 and len(possible) == 1 else None


def both_readings(text: str) -> tuple[date, date] | None:
    """Return the dates with the day first and with the month first, if both are possible, as for 09.03.2015."""
    if (match := _THREE_NUMBERS.fullmatch(_normalize(text))) is None or len(match[3]) != 4:
        return None

    first, second, year = match.groups()
    day_first = _date_or_none(year, second, first)
    month_first = _date_or_none(year, first, second)
    return (day_first, month_first) if day_first and month_first else None


def could_match_date(text: str, day: date) -> bool:
    """Check whether ``text`` could represent the date ``day``, allowing ambiguous formats.

    Spreadsheet programs save dates in their own format, such as 3/9/05.
    """
    if (certain := parse_cell_date(text)) is not None:
        return certain == day

    numbers = sorted(int(digits) for digits in re.findall(r"[0-9]{1,4}", text))
    return numbers in [sorted((year, day.month, day.day)) for year in (day.year, day.year % 100)]


def _date_or_none(year: str | int, month: str | int, day: str | int) -> date | None:
    try:
        return date(int(year), int(month), int(day))
    except ValueError:
        return None
