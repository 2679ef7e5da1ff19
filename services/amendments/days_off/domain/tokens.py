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
    """``token`` could change the meaning of a line."""

    def __init__(self, token: "Token", reason: words.Reason, part: re.Match[str] | None = None):
        self.reason = reason
        self.start = token.start
        self.end = token.end
        if part and len(token.text) > MAX_QUOTED_WHOLE:
            self.start = token.start + part.start()
            self.end = token.start + part.end()


@dataclass(eq=False)
class Token:
    """``kind`` is ``word``, or a group of ``words.TOKEN``. ``is_off`` is set for a status, and ``days`` for a date."""

    kind: str
    text: str
    start: int
    end: int
    in_brackets: bool = False
    is_off: bool | None = None
    days: list[date] = field(default_factory=list)


@dataclass
class Years:
    """Chooses the year of dates that have none. ``stated`` holds the latest dates that were written with a year."""

    default: int
    stated: dict[int, date] = field(default_factory=dict)


class Tokenizer:
    """Tokenizes one line. Raises ``ValueError`` for a number that is not a date, or an incomplete range.

    ``wrong_weekdays`` holds the dates that do not fall on the weekday that is written after them.
    """

    def __init__(self, line: str, years: Years) -> None:
        self._line = line
        self._years = years
        self._year = years.default
        self._stated_here: set[int] = set()
        self._last: Token | None = None
        self._since_last: list[Token] = []
        self.tokens: list[Token] = []
        self.wrong_weekdays: list[date] = []
        for token, match in scan(line):
            self._add(token, match)
            if len(self.tokens) > MAX_TOKENS:
                raise ValueError(line)
        self._end_clause()
        if self.tokens and self.tokens[-1].kind == "dash" and self._since_last == self.tokens[-1:]:
            raise ValueError(line)

    def _add(self, token: Token, match: re.Match[str] | None) -> None:
        if token.kind == "of_year":
            self._year = int(token.text[:4])
        elif token.kind == "number" or (token.kind == "lunar" and not token.in_brackets):
            is_part_of_date = self._line[token.start - 1 : token.start] in (".", "/", "-")
            if token.text != str(self._year) or is_part_of_date:
                raise ValueError(token.text)
        elif match and token.kind == "date" and not self._is_name(match):
            self._add_date(token, match)
        else:
            if token.kind == "date":
                token.kind = "word"
            if token.kind in ("comma", "stop") and not token.in_brackets:
                self._end_clause()
            self.tokens.append(token)
            self._since_last.append(token)

    def _is_name(self, match: re.Match[str]) -> bool:
        """Check whether an English date is part of a name, as in "2027-07-26 July 23 Revolution Day"."""
        follows_digits = self._last is not None and not re.search("[a-z]", self._last.text)
        is_attached = all(token.kind in ("word", "open") for token in self._since_last)
        return bool(match["name"] or match["late_name"]) and follows_digits and is_attached

    def _end_clause(self) -> None:
        """Treat a "to" that no date follows as an ordinary word, as in "back to work"."""
        for token in self._since_last:
            if token.kind == "to":
                is_last = token is self._since_last[-1]
                if not token.in_brackets and (token.text == "至" or is_last):
                    raise ValueError(token.text)
                if not token.in_brackets and token.text not in ("to", "到"):
                    raise Ambiguous(token, "open_range")
                token.kind = "word"

    def _add_date(self, token: Token, match: re.Match[str]) -> None:
        link = self._range_link()
        day = self._date(match, is_range_end=link is not None)
        if link and self._last:
            if not 0 <= (day - self._last.days[-1]).days < MAX_RANGE_DAYS:
                raise ValueError(day)
            self._last.days += days_between(self._last.days[-1], day)[1:]
            self._last.end = token.end
            link.kind = "neutral"
        else:
            token.days, self._last = [day], token
            self.tokens.append(token)
        self._since_last = []

    def _range_link(self) -> Token | None:
        """Return the token that joins the next date to the previous one as a range, if there is one."""
        is_inside = bool(self._last and self._last.in_brackets)
        between = [t for t in self._since_last if is_inside or not t.in_brackets]
        between = [t for t in between if t.kind not in ("neutral", "open", "close")]
        kinds = [token.kind for token in between]
        if "to" not in kinds:
            is_range = self._last and kinds[-1:] == ["dash"] and set(kinds) <= {"dash", "word"}
            return between[-1] if is_range else None
        at = kinds.index("to")
        has_start = self._last and not {"comma", "stop", "move"} & set(kinds)
        is_verb = "status" in kinds[at:] or (not has_start and "word" in kinds[at:])
        if is_verb and between[at].text in ("to", "到"):
            self._end_clause()
            return None
        if not has_start:
            raise Ambiguous(between[at], "open_range")
        for token in between[:at]:
            is_unknown = token.kind == "word" and not words.HARMLESS.fullmatch(token.text)
            if is_unknown or words.SWAP.search(token.text):
                raise Ambiguous(token, "changed")
        return between[at]

    def _date(self, match: re.Match[str], *, is_range_end: bool) -> date:
        before = self._last.days[-1] if self._last else None
        name = match["name"] or match["late_name"]
        month = words.MONTHS.index(name[:3]) + 1 if name else match["iso_month"] or match["month"]
        number = int(match["iso_day"] or match["name_day"] or match["day"])
        weekday = _weekday_after(match)
        if year := match["iso_year"] or match["year"] or match["name_year"] or match["late_year"]:
            day = date(int(year), int(month or (before.month if before else 0)), number)
            self._years.stated[day.year] = day
            self._stated_here.add(day.year)
        elif not month:
            day = self._day_of_same_month(match, number, is_range_end=is_range_end)
        elif before and is_range_end:
            day = date(before.year, int(month), number)
        else:
            day = self._in_likely_year(date(self._year, int(month), number), weekday)
        if weekday not in (None, day.weekday()):
            self.wrong_weekdays.append(day)
        return day

    def _day_of_same_month(self, match: re.Match[str], number: int, *, is_range_end: bool) -> date:
        """Read a day without a month. A number without 日 counts only if it continues a list or a range."""
        if self._last is None:
            raise ValueError(number)
        before = self._last.days[-1]
        day = before.replace(day=number)
        if is_range_end or day in self._last.days:
            return day
        is_listed = all(t.in_brackets or t.kind not in ("word", "status") for t in self._since_last)
        if before - day > MAX_STEP_BACK or not (match["unit"] or is_listed):
            raise ValueError(number)
        is_name = match.string[match.end() : match.end() + 2].strip().isalpha()
        is_joined = any(token.kind == "and" for token in self._since_last)
        if (day < before or is_name) and not (match["unit"] or is_joined):
            raise ValueError(number)
        return day

    def _in_likely_year(self, day: date, weekday: int | None) -> date:
        """Move a date to the year of a stated date close to it, as in "2026年12月31日放假，12月27日上班"."""
        for year in (day.year - 1, day.year + 1):
            if (stated := self._years.stated.get(year)) and (day.month, day.day) != (2, 29):
                other = day.replace(year=year)
                is_likely = (
                    other.weekday() == weekday
                    if weekday is not None
                    else year in self._stated_here and self._year == self._years.default
                )
                if is_likely and abs(other - stated) <= NEARBY:
                    return other
        return day


def _weekday_after(match: re.Match[str]) -> int | None:
    found = words.WEEKDAY.match(match.string, match.end())
    if found is None:
        return None
    key = found[1][:3] if found[1].isascii() else found[1][-1]
    return next(number for number, names in enumerate(words.WEEKDAYS) if key in names)


def scan(line: str) -> Iterator[tuple[Token, re.Match[str] | None]]:
    """Yield the tokens of a line with their matches, without interpreting the dates."""
    position = 0
    depth = 0
    last_close = line.rfind(")")
    for match in (*words.TOKEN.finditer(line), None):
        for word in words.WORD.finditer(line, position, match.start() if match else len(line)):
            is_off = words.SINGLE_CHARACTERS.get(word[0])
            kind = "word" if is_off is None else "status"
            yield Token(kind, word[0], *word.span(), depth > 0, is_off), None
        if match:
            kind = str(match.lastgroup)
            position = match.end()
            depth += kind == "open" and position <= last_close
            is_off = bool(match["work"]) == bool(match["negated"]) if kind == "status" else None
            yield Token(kind, match[0], *match.span(), depth > 0, is_off), match
            depth -= kind == "close" and depth > 0


def has_date(line: str) -> bool:
    """Check whether a line has a date with a month."""
    groups = ("iso_month", "month", "name", "late_name")
    return any(match[group] for match in words.TOKEN.finditer(line) for group in groups)


def clauses(tokens: list[Token]) -> list[list[Token]]:
    """Split a line at its commas and full stops. Each clause but the first begins with that punctuation mark.

    Brackets with their own statement, as in "2月11日放假（2月20日补班）", become a sentence at the end of the line.
    """
    main: list[Token] = []
    asides: list[Token] = []
    inside: list[Token] = []
    follows_date = False
    for token in (*tokens, Token("stop", "", 0, 0)):
        if token.in_brackets:
            inside.append(token)
            continue
        kinds = {one.kind for one in inside}
        for one in inside if "date" in kinds else ():
            one.in_brackets = False
        if follows_date and "date" in kinds and kinds & {"status", "word"}:
            asides += [Token("stop", "(", inside[0].start, inside[0].end), *inside]
        else:
            main += inside
        main.append(token)
        follows_date = follows_date or "date" in (*kinds, token.kind)
        inside = []
    found: list[list[Token]] = [[]]
    for token in (*main, *asides):
        if token.kind in ("comma", "stop") and not token.in_brackets:
            found.append([])
        if token.kind not in ("open", "close"):
            found[-1].append(token)
    return found
