"""Splits a line of a holiday notice into dates, date ranges, statuses, punctuation and unknown words."""

import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from datetime import date, timedelta

from services.amendments.days_off.domain import words
from services.amendments.days_off.domain.calendar import days_between

MAX_RANGE_DAYS = 31
"""Maximum number of days in a date range. A longer range is assumed to be a typo."""

MAX_QUOTED_WHOLE = 6
"""Of a longer text, an error quotes only the part that caused it."""

MAX_TOKENS = 2_000
"""Maximum number of tokens in a line. Every day of two years, with separators, has fewer."""

NEARBY = timedelta(days=14)
MAX_STEP_BACK = timedelta(days=20)
"""A day without a month that lies further before the previous date probably belongs to the next month."""


class Ambiguous(Exception):
    """Raised for a ``token`` that could change the meaning of a line. ``start`` and ``end`` locate the text to quote."""

    def __init__(
        self, token: Token, reason: words.AmbiguityReason, part: re.Match[str] | None = None
    ):
        self.reason = reason
        self.start = token.start
        self.end = token.end
        if part and len(token.text) > MAX_QUOTED_WHOLE:
            self.start = token.start + part.start()
            self.end = token.start + part.end()


@dataclass(eq=False)
class Token:
    """A date, status, punctuation mark or unknown word, with its position in the line.

    ``kind`` is ``word``, or a group of ``words.TOKEN``. ``is_off`` is set for a status, and ``days`` for a date.
    """

    kind: str
    text: str
    start: int
    end: int
    in_brackets: bool = False
    is_off: bool | None = None
    days: list[date] = field(default_factory=list)


@dataclass
class YearContext:
    """Chooses the year of dates that have none. ``stated`` holds the latest dates that were written with a year."""

    default: int
    stated: dict[int, date] = field(default_factory=dict)


class Tokenizer:
    """Tokenizes one line. Raises ``ValueError`` for a number that is not a date, or an incomplete range.

    ``wrong_weekdays`` holds the dates that do not fall on the weekday that is written after them.
    """

    def __init__(self, line: str, years: YearContext) -> None:
        """Split a line of a holiday announcement into ``tokens``, resolving its dates and ranges. Raises if it is
        unclear.
        """
        self._line = line
        self._years = years
        self._year = years.default
        self._years_in_line: set[int] = set()
        self._last_date: Token | None = None
        self._since_last_date: list[Token] = []
        self.tokens: list[Token] = []
        self.wrong_weekdays: list[date] = []

        for token, match in scan(line):
            self._add(token, match)
            if len(self.tokens) > MAX_TOKENS:
                raise ValueError(line)

        self._resolve_dangling_to()
        # A dash after the last date is a range without an end: "2月5日-".
        if (
            self.tokens
            and self.tokens[-1].kind == "dash"
            and self._since_last_date == self.tokens[-1:]
        ):
            raise ValueError(line)

    def _add(self, token: Token, match: re.Match[str] | None) -> None:
        """Add a scanned token to ``tokens``, or raise ``ValueError`` for a stray number or an unbracketed lunar date.

        A year on its own (2027年) is not added. It becomes the year of the dates after it.
        """
        if token.kind == "of_year":
            self._year = int(token.text[:4])
        elif token.kind == "number" or (token.kind == "lunar" and not token.in_brackets):
            # A number that only repeats the year is dropped, as in "2027 元旦 1月1日", but not in "1.1.2027".
            is_part_of_date = self._line[token.start - 1 : token.start] in (".", "/", "-")
            if token.text != str(self._year) or is_part_of_date:
                raise ValueError(token.text)
        elif match and token.kind == "date" and not self._is_part_of_holiday_name(match):
            self._add_date(token, match)
        else:
            if token.kind == "date":
                # It only looks like a date, as in "July 23 Revolution Day".
                token.kind = "word"
            if token.kind in ("comma", "stop") and not token.in_brackets:
                self._resolve_dangling_to()
            self.tokens.append(token)
            self._since_last_date.append(token)

    def _is_part_of_holiday_name(self, match: re.Match[str]) -> bool:
        """Check whether an English date is part of a name, as in "2027-07-26 July 23 Revolution Day"."""
        follows_digits = self._last_date is not None and not re.search(
            "[a-z]", self._last_date.text
        )
        is_attached = all(token.kind in ("word", "open") for token in self._since_last_date)
        return bool(match["name"] or match["late_name"]) and follows_digits and is_attached

    def _resolve_dangling_to(self) -> None:
        """Treat a "to" that no date follows as an ordinary word, as in "back to work", or reject it as an open range."""
        for token in self._since_last_date:
            if token.kind == "to":
                is_last = token is self._since_last_date[-1]
                if not token.in_brackets and (token.text == "至" or is_last):
                    raise ValueError(token.text)
                if not token.in_brackets and token.text not in ("to", "到"):
                    raise Ambiguous(token, "open_range")
                token.kind = "word"

    def _add_date(self, token: Token, match: re.Match[str]) -> None:
        """Add a date as a new token or, if it ends a range, extend the previous date's token up to it."""
        range_link = self._range_link()
        day = self._parse_date(match, is_range_end=range_link is not None)

        if range_link and self._last_date:
            if not 0 <= (day - self._last_date.days[-1]).days < MAX_RANGE_DAYS:
                raise ValueError(day)
            self._last_date.days += days_between(self._last_date.days[-1], day)[1:]
            self._last_date.end = token.end
            # The 至 or dash is now part of the range, so later checks must ignore it.
            range_link.kind = "neutral"
        else:
            token.days = [day]
            self._last_date = token
            self.tokens.append(token)
        self._since_last_date = []

    def _range_link(self) -> Token | None:
        """Return the "to" or dash that joins the next date to the previous one as a range, if there is one.

        A ``status`` token says "day off" or "working day", ``move`` says "rest day moved to", and ``neutral`` is filler
        such as a weekday.
        """
        starts_in_brackets = bool(self._last_date and self._last_date.in_brackets)
        between = [
            token for token in self._since_last_date if starts_in_brackets or not token.in_brackets
        ]
        between = [token for token in between if token.kind not in ("neutral", "open", "close")]
        kinds = [token.kind for token in between]

        if "to" not in kinds:
            is_range = self._last_date and kinds[-1:] == ["dash"] and set(kinds) <= {"dash", "word"}
            return between[-1] if is_range else None

        to_index = kinds.index("to")
        has_start = self._last_date and not {"comma", "stop", "move"} & set(kinds)
        # In "2月20日到公司上班", 到 means "go to" and starts no range.
        is_verb = "status" in kinds[to_index:] or (not has_start and "word" in kinds[to_index:])
        if is_verb and between[to_index].text in ("to", "到"):
            self._resolve_dangling_to()
            return None

        if not has_start:
            raise Ambiguous(between[to_index], "open_range")
        # Another word before 至 can turn the range into a move: "2月5日延期至2月8日".
        for token in between[:to_index]:
            is_unknown = token.kind == "word" and not words.HARMLESS.fullmatch(token.text)
            if is_unknown or words.SWAP.search(token.text):
                raise Ambiguous(token, "changed")
        return between[to_index]

    def _parse_date(self, match: re.Match[str], *, is_range_end: bool) -> date:
        """Return the date in ``match``, inferring a missing month or year. Notes a stated year and a wrong weekday."""
        previous = self._last_date.days[-1] if self._last_date else None
        month_name = match["name"] or match["late_name"]
        month = (
            words.MONTHS.index(month_name[:3]) + 1
            if month_name
            else (match["iso_month"] or match["month"])
        )
        day_of_month = int(match["iso_day"] or match["name_day"] or match["day"])
        weekday = _weekday_after(match)
        year = match["iso_year"] or match["year"] or match["name_year"] or match["late_year"]

        if year:
            if not month:
                month = previous.month if previous else 0  # month 0 raises ValueError
            day = date(int(year), int(month), day_of_month)
            self._years.stated[day.year] = day
            self._years_in_line.add(day.year)
        elif not month:
            day = self._day_of_same_month(match, day_of_month, is_range_end=is_range_end)
        elif previous and is_range_end:
            day = date(previous.year, int(month), day_of_month)
        else:
            day = self._in_likely_year(date(self._year, int(month), day_of_month), weekday)

        if weekday not in (None, day.weekday()):
            self.wrong_weekdays.append(day)
        return day

    def _day_of_same_month(self, match: re.Match[str], number: int, *, is_range_end: bool) -> date:
        """Return day ``number`` in the previous date's month, or raise ``ValueError`` if it may mean something else.

        Without a suffix such as 日 or "th" (``unit``), a number counts only if it continues a list or a range.
        """
        if self._last_date is None:
            raise ValueError(number)

        previous = self._last_date.days[-1]
        day = previous.replace(day=number)
        if is_range_end or day in self._last_date.days:
            return day

        is_listed = all(
            token.in_brackets or token.kind not in ("word", "status")
            for token in self._since_last_date
        )
        # In "2月28日、1日", the second date probably belongs to the next month.
        if previous - day > MAX_STEP_BACK or not (match["unit"] or is_listed):
            raise ValueError(number)

        # A bare number may count something else, as in "2月5日 20人".
        precedes_word = match.string[match.end() : match.end() + 2].strip().isalpha()
        is_joined_by_and = any(token.kind == "and" for token in self._since_last_date)
        if (day < previous or precedes_word) and not (match["unit"] or is_joined_by_and):
            raise ValueError(number)
        return day

    def _in_likely_year(self, day: date, weekday: int | None) -> date:
        """Move a date to the year of a stated date close to it, as in "2026年12月31日放假，12月27日上班"."""
        for year in (day.year - 1, day.year + 1):
            stated = self._years.stated.get(year)
            is_leap_day = (day.month, day.day) == (2, 29)
            if not stated or is_leap_day:
                continue

            candidate = day.replace(year=year)
            if weekday is not None:
                is_likely = candidate.weekday() == weekday
            else:
                is_likely = year in self._years_in_line and self._year == self._years.default
            if is_likely and abs(candidate - stated) <= NEARBY:
                return candidate
        return day


def _weekday_after(match: re.Match[str]) -> int | None:
    """Return the weekday that is written after a date (Monday is 0), if any."""
    weekday_match = words.WEEKDAY.match(match.string, match.end())
    if weekday_match is None:
        return None
    name = weekday_match[1]
    key = name[:3] if name.isascii() else name[-1]
    return next(number for number, names in enumerate(words.WEEKDAYS) if key in names)


def scan(line: str) -> Iterator[tuple[Token, re.Match[str] | None]]:
    """Yield the tokens of a line of a holiday announcement with their matches, without interpreting the dates.

    A ``status`` token says "day off" or "working day".
    """
    position = 0
    bracket_depth = 0
    last_close = line.rfind(")")

    # The final None stands for the end of the line.
    for match in (*words.TOKEN.finditer(line), None):
        gap_end = match.start() if match else len(line)
        for word in words.WORD.finditer(line, position, gap_end):
            is_off = words.SINGLE_CHARACTERS.get(word[0])
            kind = "word" if is_off is None else "status"
            token = Token(kind, word[0], *word.span(), in_brackets=bracket_depth > 0, is_off=is_off)
            yield token, None

        if match:
            kind = str(match.lastgroup)
            position = match.end()
            if kind == "open" and position <= last_close:
                bracket_depth += 1
            is_off = _means_day_off(match) if kind == "status" else None
            token = Token(
                kind, match[0], *match.span(), in_brackets=bracket_depth > 0, is_off=is_off
            )
            yield token, match
            if kind == "close" and bracket_depth > 0:
                bracket_depth -= 1


def _means_day_off(status: re.Match[str]) -> bool:
    """Check whether a status is a negated word for work (不上班), or a word for rest that is not negated (放假)."""
    is_negated = bool(status["negated"])
    return is_negated if status["work"] else not is_negated


def has_date(line: str) -> bool:
    """Check whether a line has a date with a month."""
    groups = ("iso_month", "month", "name", "late_name")
    return any(match[group] for match in words.TOKEN.finditer(line) for group in groups)


def clauses(tokens: list[Token]) -> list[list[Token]]:
    """Split a line at its commas and full stops. Each clause but the first begins with that punctuation mark.

    Brackets with their own statement, as in "2月11日放假（2月20日补班）", become a sentence at the end of the line.
    """
    line_clauses: list[list[Token]] = [[]]
    for token in _with_asides_last(tokens):
        if token.kind in ("comma", "stop") and not token.in_brackets:
            line_clauses.append([])
        if token.kind not in ("open", "close"):
            line_clauses[-1].append(token)
    return line_clauses


def _with_asides_last(tokens: list[Token]) -> list[Token]:
    """Return ``tokens`` with a final full stop. Brackets that follow a date and hold both a date and words, such as
    "(2月8日上班)", move behind it as separate sentences.

    Clears ``in_brackets`` for the tokens of all brackets that contain a date.
    """
    main: list[Token] = []
    asides: list[Token] = []
    bracketed: list[Token] = []
    follows_date = False

    for token in (*tokens, Token("stop", "", start=0, end=0)):
        if token.in_brackets:
            bracketed.append(token)
            continue

        bracketed_kinds = {inner.kind for inner in bracketed}
        brackets_have_date = "date" in bracketed_kinds
        if brackets_have_date:
            for inner in bracketed:
                inner.in_brackets = False
        if follows_date and brackets_have_date and bracketed_kinds & {"status", "word"}:
            asides += [Token("stop", "(", bracketed[0].start, bracketed[0].end), *bracketed]
        else:
            main += bracketed
        bracketed = []

        main.append(token)
        if brackets_have_date or token.kind == "date":
            follows_date = True

    return main + asides
