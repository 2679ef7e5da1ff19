"""Finds the dates in a docket entry's text. A line that begins with a date is tracked as a commitment.

Examples: ``2027-03-01 B pays 10,000 yuan``, ``2027年3月1日前支付1万元``.
"""

import re
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import date

from shared.kernel.text import shortened

MAX_WATCHED_LINES = 120
MAX_WATCHED_LINE_LENGTH = 300
LAST_YEAR = 2199

_ONES = "一二三四五六七八九"
_DIGITS = str.maketrans(f"{_ONES}〇零○", "123456789000")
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
class Line:
    """A dated commitment parsed from one line of a docket entry.

    ``words`` includes the date as written, because a qualifier such as "by" or "from" can follow it.
    """

    due_on: date
    words: str


def parse_dated_lines(text: str | None, first_on: date) -> list[Line]:
    """Return the lines of ``text`` that begin with a date on or after ``first_on`` and have text after the date."""
    return [Line(day, words) for day, words in _lines(text) if day and day >= first_on][
        :MAX_WATCHED_LINES
    ]


def lines_with_invalid_date(text: str | None) -> list[str]:
    """Return the lines of ``text`` that begin with an invalid date, such as 30 February.

    These lines are not tracked, although their author expects them to be.
    """
    return [words for day, words in _lines(text) if day is None][:MAX_WATCHED_LINES]


def untracked_commitments(text: str | None, today: date) -> list[str]:
    """Return the lines of ``text`` that look like commitments but are not tracked, as they do not begin with a full
    date.

    Such a line mentions a future date, or a due date without a year.
    """
    others = (line.strip() for line in (text or "").splitlines() if not _LINE.match(line))
    promises = (line for line in others if _names_coming_day(line, today))
    return [shortened(line, MAX_WATCHED_LINE_LENGTH) for line in promises][:MAX_WATCHED_LINES]


def mentioned_dates(text: str, today: date) -> list[Line]:
    """Return each future date that an untracked line of ``text`` mentions in full, with that line."""
    found = (Line(day, line) for day, line in _mentions(text, today) if day and day > today)
    return list(dict.fromkeys(found))


def lines_with_unclear_date(text: str, today: date) -> list[str]:
    """Return the untracked lines of ``text`` that mention an incomplete or invalid date."""
    return list(dict.fromkeys(line for day, line in _mentions(text, today) if day is None))


def _mentions(text: str, today: date) -> Iterator[tuple[date | None, str]]:
    for line in untracked_commitments(text, today):
        for day in _DAY_WITHIN.finditer(line):
            try:
                yield (date(*map(_number, day.groups()[:3])) if day[1] else None), line
            except ValueError:
                yield None, line


def _names_coming_day(line: str, today: date) -> bool:
    return any(
        not day[1] or tuple(map(_number, day.groups()[:3])) > today.timetuple()[:3]
        for day in _DAY_WITHIN.finditer(line)
    )


def _lines(text: str | None) -> Iterator[tuple[date | None, str]]:
    for line in (text or "").splitlines():
        if found := _LINE.match(line):
            words = shortened(line[found.start(1) :].strip(), MAX_WATCHED_LINE_LENGTH)
            try:
                due_on = date(*map(_number, found.groups()))
            except ValueError:
                yield None, words
            else:
                yield (due_on if due_on.year <= LAST_YEAR else None), words


def _number(written: str) -> int:
    tens, ten, ones = written.translate(_DIGITS).partition("十")
    return int(tens or 1) * 10 + int(ones or 0) if ten else int(tens)
