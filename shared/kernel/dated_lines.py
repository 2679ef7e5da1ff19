"""Finds the dates in a docket entry's text. A line that begins with a date is tracked as a commitment.

Examples: ``2027-03-01 B pays 10,000 yuan``, ``2027年3月1日前支付1万元``.
"""

import re
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import date

from shared.kernel.chinese_numerals import with_arabic_numerals
from shared.kernel.text import shortened

MAX_WATCHED_LINES = 120
MAX_WATCHED_LINE_LENGTH = 300
LAST_YEAR = 2199

_ONES = "一二三四五六七八九"
_SMALL = rf"(\d\d?|[二三]?十[{_ONES}]?|[{_ONES}])"
_LINE = re.compile(
    rf"[\W①-⒛㈠-㈩]*(?:第?(?:\d\d?|[{_ONES}十]{{1,3}}|[a-zA-Z])[条项期]?\W+){{0,2}}?"  # bullets, list numbers
    rf"([\d{_ONES}〇零○]{{4}})\s*[-/.－／．‐-—−年]\s*{_SMALL}\s*[-/.－／．‐-—−月]\s*{_SMALL}"
    rf"(?:\s*[日号號]|(?![\d{_ONES}十]|[-/.]\d|\s*[日号號]))\W*\w"
)
_DAY_WITHIN = re.compile(
    rf"([\d{_ONES}〇零○]{{4}})\s*[-/.－／．‐-—−年]\s*{_SMALL}\s*[-/.－／．‐-—−月]\s*{_SMALL}"
    rf"|{_SMALL}\s*月\s*{_SMALL}\s*[日号號]?[之以]?前"
    r"|(?i:\bby (?:\d\d?\w* )?(?:jan|feb|mar|apr|may|june?|july?|aug|sept?|oct|nov|dec)"
    r"(?:r?uary|ch|il|ust|[eo]m?ber)?\b)"
)


@dataclass(frozen=True, slots=True)
class DatedLine:
    """A dated commitment parsed from one line of a docket entry.

    ``words`` includes the date as written, because a qualifier such as "by" or "from" can follow it.
    """

    due_on: date
    words: str


def parse_dated_lines(text: str | None, first_on: date) -> list[DatedLine]:
    """Return the lines of ``text`` that begin with a date on or after ``first_on`` and have text after the date."""
    lines = [DatedLine(day, words) for day, words in _dated_lines(text) if day and day >= first_on]
    return lines[:MAX_WATCHED_LINES]


def lines_with_invalid_date(text: str | None) -> list[str]:
    """Return the lines of ``text`` that begin with an invalid date, such as 30 February.

    These lines are not tracked, although their author expects them to be.
    """
    return [words for day, words in _dated_lines(text) if day is None][:MAX_WATCHED_LINES]


def untracked_commitments(text: str | None, today: date) -> list[str]:
    """Return the lines of ``text`` that look like commitments but are not tracked, as they do not begin with a full
    date.

    Such a line mentions a future date, or a due date without a year.
    """
    undated = (line.strip() for line in (text or "").splitlines() if not _LINE.match(line))
    commitments = (line for line in undated if _may_name_future_date(line, today))
    return [shortened(line, MAX_WATCHED_LINE_LENGTH) for line in commitments][:MAX_WATCHED_LINES]


def mentioned_dates(text: str, today: date) -> list[DatedLine]:
    """Return each future date that an untracked line of ``text`` mentions in full, with that line."""
    future_dates = (
        DatedLine(day, line) for day, line in _mentions(text, today) if day and day > today
    )
    return list(dict.fromkeys(future_dates))


def lines_with_unclear_date(text: str, today: date) -> list[str]:
    """Return the untracked lines of ``text`` that mention an incomplete or invalid date."""
    return list(dict.fromkeys(line for day, line in _mentions(text, today) if day is None))


def _mentions(text: str, today: date) -> Iterator[tuple[date | None, str]]:
    """Yield each date within an untracked line, with that line. The date is None if it is incomplete or invalid."""
    for line in untracked_commitments(text, today):
        for match in _DAY_WITHIN.finditer(line):
            try:
                numbers = _year_month_day(match)
                day = date(*numbers) if numbers else None
            except ValueError:
                day = None
            yield day, line


def _may_name_future_date(line: str, today: date) -> bool:
    """Check whether ``line`` mentions a date after ``today``, or a due date without a year."""
    for match in _DAY_WITHIN.finditer(line):
        numbers = _year_month_day(match)
        if numbers is None or numbers > (today.year, today.month, today.day):
            return True
    return False


def _year_month_day(match: re.Match[str]) -> tuple[int, ...] | None:
    """Return the numbers of a date that ``_DAY_WITHIN`` matched, or None if it is not written in full."""
    year, month, day = match.groups()[:3]
    return tuple(map(_parse_number, (year, month, day))) if year else None


def _dated_lines(text: str | None) -> Iterator[tuple[date | None, str]]:
    """Yield the date and text of each line that begins with a date. The date is None if it is invalid."""
    for line in (text or "").splitlines():
        if match := _LINE.match(line):
            words = shortened(line[match.start(1) :].strip(), MAX_WATCHED_LINE_LENGTH)
            try:
                due_on = date(*map(_parse_number, match.groups()))
            except ValueError:
                yield None, words
            else:
                yield (due_on if due_on.year <= LAST_YEAR else None), words


def _parse_number(written: str) -> int:
    """Parse a number in Arabic or Chinese numerals, such as 2027, 二〇二七 or 二十一."""
    return int(with_arabic_numerals(written))
