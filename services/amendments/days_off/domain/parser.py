"""Parses the holidays and working days that staff type or paste, from single dates to a whole State Council notice."""

import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from datetime import date, timedelta
from typing import Literal

from services.amendments.days_off.domain import modifiers, words
from services.amendments.days_off.domain.calendar import COUNTRY, DayEntry, days_between
from services.amendments.days_off.domain.lines import Line, is_typical
from services.amendments.days_off.domain.modifiers import find, of_kind
from services.amendments.days_off.domain.tokens import (
    NEARBY,
    Ambiguous,
    Token,
    Tokenizer,
    Years,
    has_date,
    scan,
)
from services.amendments.days_off.errors import DaysAmbiguous, DaysUnreadable
from shared.kernel.names import normalize_pasted
from shared.kernel.time_limits import NO_CALENDAR_OVERRIDES, CalendarOverrides, official_holidays

MAX_QUOTED_LENGTH = 40
_EIGHT_DIGITS = re.compile(r"(?<!\d)(\d{4})(\d\d)(\d\d)(?!\d)")

WarningCode = Literal[
    "text_skipped", "weekday_differs", "weekend_off", "extension_filled", "extension_unknown"
]


@dataclass(frozen=True, slots=True)
class ParserWarning:
    """A doubt about a line that was accepted. ``text`` is the skipped text, or the date concerned."""

    code: WarningCode
    pointer: str
    line: int
    text: str


@dataclass
class ParsedDays:
    entries: list[DayEntry] = field(default_factory=list)
    warnings: list[ParserWarning] = field(default_factory=list)


@dataclass(frozen=True, slots=True)
class DayTexts:
    """The texts of a request. ``year`` applies to dates that are written without a year."""

    year: int
    days_off: str = ""
    working_days: str = ""
    days_taken_back: str = ""


def parse_days(texts: DayTexts, stored: CalendarOverrides = NO_CALENDAR_OVERRIDES) -> ParsedDays:
    """Return the dates in ``texts`` with their statuses. ``stored`` tells where a holiday that is extended ends.

    Raises ``DaysUnreadable`` for a line with an invalid date, and ``DaysAmbiguous`` for one that could be misread.
    """
    parsed = ParsedDays()
    for name, default in (("days_off", True), ("working_days", False), ("days_taken_back", None)):
        _Field(
            pointer=f"/{name}",
            default=default,
            years=Years(texts.year),
            stored=stored,
            parsed=parsed,
        ).read(getattr(texts, name))
    return parsed


@dataclass
class _Field:
    """Reads the lines of one field, whose dates have the status ``default`` unless the text states another.

    A line without a date is skipped only if it cannot affect any date. ``heading`` is the status of the latest such
    line, as in "上班：". ``unknown_line`` is the number of that line if its meaning is unknown, so that the dates below it
    need a status of their own. ``has_unstated`` is true once a date has got the default for lack of a status.
    """

    pointer: str
    default: bool | None
    years: Years
    stored: CalendarOverrides
    parsed: ParsedDays
    number: int = 0
    original: str = ""
    heading: Token | None = None
    unknown_line: int = 0
    has_unstated: bool = False
    is_unfinished: bool = False
    moved: list[tuple[date, DaysAmbiguous]] = field(default_factory=list)

    def read(self, text: str) -> None:
        text = _EIGHT_DIGITS.sub(r"\1-\2-\3", normalize_pasted(text))
        lines = [(n, line) for n, line in enumerate(text.splitlines(), 1) if line.strip()]
        dated = [n for n, line in lines if has_date(line.translate(words.FOLDED))]
        count = len(self.parsed.entries)
        for self.number, self.original in lines:
            try:
                self._read_line(last_dated=max(dated[-1:], default=0))
            except Ambiguous as error:
                raise self._ambiguous(error) from None
            except (ValueError, OverflowError):
                raise self._unreadable(self.number) from None
        if lines and len(self.parsed.entries) == count:
            raise self._unreadable(lines[0][0])
        stated = {day for day, _ in self.parsed.entries}
        for day, refusal in self.moved:
            if day not in stated:
                raise refusal

    def _ambiguous(self, error: Ambiguous) -> DaysAmbiguous:
        word = self.original[error.start : error.end][:MAX_QUOTED_LENGTH]
        return DaysAmbiguous(
            line=self.number, word=word, reason=error.reason, pointers=[self.pointer]
        )

    def _unreadable(self, number: int) -> DaysUnreadable:
        return DaysUnreadable(line=number, pointers=[self.pointer])

    def _warn(self, code: WarningCode, text: str) -> None:
        text = text.strip(" \t,。;")
        text = text if len(text) <= MAX_QUOTED_LENGTH else f"{text[:MAX_QUOTED_LENGTH]}…"
        self.parsed.warnings.append(ParserWarning(code, self.pointer, self.number, text))

    def _read_line(self, last_dated: int) -> None:
        line = words.NUMBERING.sub(_blank, self.original.translate(words.FOLDED))
        is_end = self.number >= last_dated and bool(self.parsed.entries) and not self.has_unstated
        if words.METADATA.search(line) and not of_kind(_tokens(line), "status"):
            return self._warn("text_skipped", self.original)
        if is_end and self.unknown_line and words.LONE_DATE.fullmatch(line):
            return self._warn("text_skipped", self.original)
        for pattern in (words.SUGGESTION, *([words.SIGNATURE] if is_end else [])):
            for match in pattern.finditer(line):
                self._warn("text_skipped", self.original[match.start() : match.end()])
            line = pattern.sub(_blank, line)
        if not line.strip():
            return None
        if not has_date(line):
            return self._read_dateless(line, is_followed=self.number < last_dated)
        try:
            return self._read_dated(line)
        except (Ambiguous, ValueError):
            # A preamble can cite the date of a regulation.
            if self.parsed.entries or not (words.PREAMBLE.search(line) and "《" in line):
                raise
            self.unknown_line = self.number
            return self._warn("text_skipped", self.original)

    def _read_dateless(self, line: str, *, is_followed: bool) -> None:
        tokens = _tokens(line)
        statuses = of_kind(tokens, "status")
        is_label = line.rstrip().endswith(":")
        is_heading = is_followed and _is_heading(tokens)
        is_prose = words.PREAMBLE.search(line) or "《" in line
        if (words.DATE_FRAGMENT.search(line) and not is_prose) or (
            self.has_unstated and not (is_heading and is_label)
        ):
            raise ValueError(line)
        is_remark = self.parsed.entries and modifiers.is_short(tokens)
        if is_remark or (is_label and not is_prose) or find(words.REFERENCE, tokens):
            modifiers.check_reversing(tokens)
        refers_back = bool(is_remark or (self.parsed.entries and find(words.REFERENCE, tokens)))
        if self.parsed.entries and not find(words.OTHER_DAYS, tokens):
            refers_back = refers_back or any("常" in status.text for status in statuses)  # 照常上班
        if statuses and refers_back and not is_heading:
            raise Ambiguous(statuses[0], "unclear")
        if is_followed and (year := words.TITLE_YEAR.search(line)):
            self.years.default = int(year[1])
        self.heading = statuses[0] if is_heading and statuses else None
        is_title = is_heading and (statuses or self.default or not find(words.HOLIDAY, tokens))
        self.unknown_line = 0 if is_title else self.number
        if not is_title:
            self._warn("text_skipped", self.original)

    def _read_dated(self, line: str) -> None:
        extensions = [match.end() for match in words.EXTENSION.finditer(line)]
        line = words.EXTENSION.sub(lambda match: "放假".rjust(len(match[0])), line)
        tokenizer = Tokenizer(_with_plain_exchanges(line), self.years)
        tokens = tokenizer.tokens
        if self.default is None:
            modifiers.check_absent(words.EXCLUDING, tokens, "partial")
            self.parsed.entries += [(day, None) for token in tokens for day in token.days]
            return
        reading = Line(tokens, bool(self.heading.is_off) if self.heading else self.default)
        if not reading.entries:
            raise ValueError(line)
        self._check_context(reading, tokens)
        for day in tokenizer.wrong_weekdays:
            self._warn("weekday_differs", str(day))
        for entry in reading.entries:
            is_off = entry.is_off(reading.default)
            days = entry.token.days
            if entry.token.start in extensions:
                if not is_off:
                    raise Ambiguous(entry.trailing or entry.token, "unclear")
                days = self._extension(days[0]) + days
            if is_off and not entry.status and is_typical(days, is_off=False):
                self._warn("weekend_off", str(days[0]))
            self.parsed.entries += [(day, is_off) for day in days]
        self.moved += [(d, self._ambiguous(Ambiguous(t, "changed"))) for d, t in reading.moved]
        for first, last in _skipped(reading):
            self._warn("text_skipped", self.original[first.start : last.end])

    def _check_context(self, reading: Line, tokens: list[Token]) -> None:
        """Reject dates whose status depends on how this line relates to the lines above it."""
        unstated = [entry for entry in reading.entries if not entry.is_stated]
        if unstated and self.unknown_line:
            raise self._unreadable(self.unknown_line)
        if unstated and reading.default != self.default:
            # The heading's list may have ended, as in "上班：\n2月20日\n劳动节：5月1日".
            for token in of_kind(tokens, "word"):
                if not token.in_brackets:
                    raise Ambiguous(token, "unclear")
        first = reading.entries[0].trailing
        if self.is_unfinished and first and first.is_off != reading.default:
            raise Ambiguous(first, "unclear")
        # A line that was wrapped in the middle of a list gets its status from the next line.
        ends_unstated = bool(unstated) and unstated[-1] is reading.entries[-1]
        is_mixed = len(unstated) < len(reading.entries) and tokens[-1].kind != "stop"
        self.is_unfinished = ends_unstated and (tokens[-1].kind == "and" or is_mixed)
        self.has_unstated |= bool(unstated) and self.heading is None

    def _extension(self, last: date) -> list[date]:
        """Return the days between the end of the latest holiday and ``last``, to which that holiday is extended."""
        entered = {day for day, is_off in self.parsed.entries if is_off} | self.stored.off
        for day in reversed(days_between(last - NEARBY, last)):
            if day in entered or day in official_holidays(COUNTRY):
                between = days_between(day + timedelta(days=1), last)[:-1]
                if between:
                    self._warn("extension_filled", str(between[0]))
                return between
        self._warn("extension_unknown", str(last))
        return []


def _blank(match: re.Match[str]) -> str:
    return " " * len(match[0])


def _with_plain_exchanges(line: str) -> str:
    """Reword "上班(补2月11日)" as "上班(休2月11日)", and drop the 调至 of "放假(调至2月20日上班)". Dates keep their positions."""

    def as_day_off(match: re.Match[str]) -> str:
        head = line[match.start() : match.start("verb")]
        return (head + "休".rjust(len(match["verb"])) + match["dates"]).ljust(len(match[0]))

    return words.WORK_MOVED_TO.sub(_blank, words.MADE_UP_FOR.sub(as_day_off, line))


def _tokens(line: str) -> list[Token]:
    return [token for token, _ in scan(line)]


def _is_heading(tokens: list[Token]) -> bool:
    """Check whether a line without a date only names a year or one status, as in "2027年放假安排" or "补班日期："."""
    rest = [words.HOLIDAY.sub("", token.text).strip() for token in of_kind(tokens, "word")]
    return (
        len({token.is_off for token in of_kind(tokens, "status")}) <= 1
        and bool(of_kind(tokens, "status", "of_year") or find(words.HOLIDAY, tokens))
        and not of_kind(tokens, "no_swap", "move", "time", "stop")
        and all(
            words.HARMLESS.fullmatch(text.removesuffix("节")) or text == "public" for text in rest
        )
        and (bool(of_kind(tokens, "status")) or not find(words.SWAP, tokens))
        and not find(words.HINTS[False], tokens if not of_kind(tokens, "status") else [])
    )


def _skipped(reading: Line) -> Iterator[tuple[Token, Token]]:
    """Yield the first and last token of each text that was skipped although the user may expect it to count."""
    yield from ((clause[0], clause[-1]) for clause in reading.skipped)
    unstated = {id(e.clause): e.clause for e in reading.entries if not e.is_stated}
    remarks = (entry.remarks for entry in reading.entries if not entry.is_stated)
    for tokens in (*unstated.values(), *remarks):
        for token in of_kind(tokens, "word"):
            if not words.HARMLESS.fullmatch(token.text):
                yield token, token
