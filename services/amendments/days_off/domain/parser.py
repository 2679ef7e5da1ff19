"""Parses the holidays and working days that staff type or paste, from single dates to a whole State Council notice."""

import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from datetime import date, timedelta
from typing import Literal

from services.amendments.days_off.domain import modifiers, words
from services.amendments.days_off.domain.calendar import COUNTRY, DayEntry, days_between
from services.amendments.days_off.domain.lines import LineReading, is_typical
from services.amendments.days_off.domain.modifiers import find_word, of_kind
from services.amendments.days_off.domain.tokens import (
    NEARBY,
    Ambiguous,
    Token,
    Tokenizer,
    YearContext,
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
        _FieldParser(
            pointer=f"/{name}",
            default=default,
            years=YearContext(texts.year),
            stored=stored,
            parsed=parsed,
        ).read(getattr(texts, name))
    return parsed


@dataclass
class _FieldParser:
    """Reads the lines of one field, whose dates have the status ``default`` unless the text states another.

    A line without a date is skipped only if it cannot affect any date. ``heading`` is the status of the latest such
    line, as in "上班：". ``unknown_line`` is the number of that line if its meaning is unknown, so that the dates below it
    need a status of their own. ``has_unstated`` is true once a date has got the default for lack of a status.
    ``is_unfinished`` is true if the previous line may have been wrapped in the middle of a list. ``number`` and
    ``original`` are those of the current line. A ``default`` of None means that the dates are to be removed.
    """

    pointer: str
    default: bool | None
    years: YearContext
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
        """Add the dates and warnings of ``text`` to ``parsed``. A text that is not blank must have a date."""
        text = _EIGHT_DIGITS.sub(r"\1-\2-\3", normalize_pasted(text))
        lines = [(number, line) for number, line in enumerate(text.splitlines(), 1) if line.strip()]
        dated_numbers = [number for number, line in lines if has_date(line.translate(words.FOLDED))]
        last_dated_line = max(dated_numbers, default=0)
        count_before = len(self.parsed.entries)

        for number, line in lines:
            self.number = number
            self.original = line
            try:
                self._read_line(last_dated_line)
            except Ambiguous as error:
                raise self._ambiguous(error) from None
            except ValueError, OverflowError:
                raise self._unreadable(self.number) from None

        if lines and len(self.parsed.entries) == count_before:
            first_number, _ = lines[0]
            raise self._unreadable(first_number)

        # After "the day off on X moves to Y", X can be a working day or a holiday, so the text must say which.
        stated_days = {day for day, _ in self.parsed.entries}
        for day, refusal in self.moved:
            if day not in stated_days:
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
        if len(text) > MAX_QUOTED_LENGTH:
            text = f"{text[:MAX_QUOTED_LENGTH]}…"
        self.parsed.warnings.append(ParserWarning(code, self.pointer, self.number, text))

    def _read_line(self, last_dated_line: int) -> None:
        """Read the current line of a holiday notice, skipping metadata, suggestions and the signature with a warning.

        ``last_dated_line`` is the number of the last line that has a date.
        """
        line = words.NUMBERING.sub(_blank, self.original.translate(words.FOLDED))
        # ``has_unstated``: the text has not said whether some earlier date is a day off or a working day.
        may_be_signature = (
            self.number >= last_dated_line and bool(self.parsed.entries) and not self.has_unstated
        )
        is_metadata = words.METADATA.search(line) and not of_kind(_tokens(line), "status")
        # A final date on its own, below an unknown line such as the issuer's name, is the date of the notice.
        if is_metadata or (
            may_be_signature and self.unknown_line and words.LONE_DATE.fullmatch(line)
        ):
            self._warn("text_skipped", self.original)
            return

        skipped_patterns = [words.SUGGESTION]
        if may_be_signature:
            skipped_patterns.append(words.SIGNATURE)
        for pattern in skipped_patterns:
            for match in pattern.finditer(line):
                self._warn("text_skipped", self.original[match.start() : match.end()])
            line = pattern.sub(_blank, line)
        if not line.strip():
            return

        if not has_date(line):
            self._read_dateless(line, dates_follow=self.number < last_dated_line)
            return

        try:
            self._read_dated(line)
        except Ambiguous, ValueError:
            # A preamble can cite the date of a regulation.
            if self.parsed.entries or not (words.PREAMBLE.search(line) and "《" in line):
                raise
            self.unknown_line = self.number
            self._warn("text_skipped", self.original)

    def _read_dateless(self, line: str, *, dates_follow: bool) -> None:
        """Take a line without a date as the heading of the dates below it, or skip it with a warning.

        The line is rejected if it has part of a date, or could change other dates' status (day off or working day).
        """
        tokens = _tokens(line)
        statuses = of_kind(tokens, "status")
        is_label = line.rstrip().endswith(":")
        is_heading = dates_follow and _is_heading(tokens)
        is_prose = words.PREAMBLE.search(line) or "《" in line

        if words.DATE_FRAGMENT.search(line) and not is_prose:
            raise ValueError(line)
        # The line could hold the status that the dates above it lack.
        if self.has_unstated and not (is_heading and is_label):
            raise ValueError(line)

        # A short line below dates may revoke them (取消) or change their status (照常上班).
        is_remark = self.parsed.entries and modifiers.is_short(tokens)
        if is_remark or (is_label and not is_prose) or find_word(words.REFERENCE, tokens):
            modifiers.check_reversing(tokens)

        refers_back = bool(
            is_remark or (self.parsed.entries and find_word(words.REFERENCE, tokens))
        )
        if self.parsed.entries and not find_word(words.OTHER_DAYS, tokens):
            refers_back = refers_back or any("常" in status.text for status in statuses)  # 照常上班
        if statuses and refers_back and not is_heading:
            raise Ambiguous(statuses[0], "unclear")

        if dates_follow and (year := words.TITLE_YEAR.search(line)):
            self.years.default = int(year[1])
        self.heading = statuses[0] if is_heading and statuses else None

        # Below a line that is not understood, each date needs its own status. A heading such as 假期 is not understood in
        # the field for working days.
        is_understood = is_heading and (
            statuses or self.default or not find_word(words.HOLIDAY, tokens)
        )
        self.unknown_line = 0 if is_understood else self.number
        if not is_understood:
            self._warn("text_skipped", self.original)

    def _read_dated(self, line: str) -> None:
        """Add each date of ``line`` to ``parsed`` with its status (day off or working day), and warn if it is doubtful.

        A date without a status takes that of the heading above it, or else the form field's ``default`` (True: off).
        """
        # "假期延长至2月2日" is read as "放假2月2日". The days before that date are filled in below.
        extension_positions = [match.end() for match in words.EXTENSION.finditer(line)]
        line = words.EXTENSION.sub(lambda match: "放假".rjust(len(match[0])), line)
        tokenizer = Tokenizer(_with_plain_exchanges(line), self.years)
        tokens = tokenizer.tokens

        # The field for dates to remove has no statuses.
        if self.default is None:
            modifiers.check_absent(words.EXCLUDING, tokens, "partial")
            self.parsed.entries += [(day, None) for token in tokens for day in token.days]
            return

        default = bool(self.heading.is_off) if self.heading else self.default
        reading = LineReading(tokens, default)
        if not reading.entries:
            raise ValueError(line)
        self._check_context(reading, tokens)
        for day in tokenizer.wrong_weekdays:
            self._warn("weekday_differs", str(day))

        for entry in reading.entries:
            is_off = entry.is_off(reading.default)
            days = entry.token.days
            if entry.token.start in extension_positions:
                if not is_off:
                    raise Ambiguous(entry.trailing or entry.token, "unclear")
                days = self._days_of_extension(days[0]) + days
            # An ordinary weekend is off anyway, so the user may have meant a working day.
            if is_off and not entry.status and is_typical(days, is_off=False):
                self._warn("weekend_off", str(days[0]))
            self.parsed.entries += [(day, is_off) for day in days]

        # ``read`` raises these errors later, unless the text gives the day a status.
        for day, token in reading.moved:
            refusal = self._ambiguous(Ambiguous(token, "changed"))
            self.moved.append((day, refusal))
        for first, last in _skipped_spans(reading):
            self._warn("text_skipped", self.original[first.start : last.end])

    def _check_context(self, reading: LineReading, tokens: list[Token]) -> None:
        """Reject dates whose status (day off or working day) is unclear because of the lines above.

        A date is "unstated" if its own line gives it no status. Also updates ``is_unfinished`` and ``has_unstated`` for
        the next line.
        """
        unstated = [entry for entry in reading.entries if not entry.is_stated]
        if unstated and self.unknown_line:
            raise self._unreadable(self.unknown_line)
        if unstated and reading.default != self.default:
            # The heading's list may have ended, as in "上班：\n2月20日\n劳动节：5月1日".
            for token in of_kind(tokens, "word"):
                if not token.in_brackets:
                    raise Ambiguous(token, "unclear")

        first_status = reading.entries[0].trailing
        if self.is_unfinished and first_status and first_status.is_off != reading.default:
            raise Ambiguous(first_status, "unclear")

        # A line that was wrapped in the middle of a list gets its status from the next line.
        ends_unstated = bool(unstated) and unstated[-1] is reading.entries[-1]
        is_mixed = len(unstated) < len(reading.entries) and tokens[-1].kind != "stop"
        self.is_unfinished = ends_unstated and (tokens[-1].kind == "and" or is_mixed)
        if unstated and self.heading is None:
            self.has_unstated = True

    def _days_of_extension(self, last: date) -> list[date]:
        """Return the days between the end of the latest holiday and ``last``, to which that holiday is extended."""
        days_off = {day for day, is_off in self.parsed.entries if is_off} | self.stored.off
        for day in reversed(days_between(last - NEARBY, last)):
            if day in days_off or day in official_holidays(COUNTRY):
                between = days_between(day + timedelta(days=1), last)[:-1]
                if between:
                    self._warn("extension_filled", str(between[0]))
                return between

        self._warn("extension_unknown", str(last))
        return []


def _blank(match: re.Match[str]) -> str:
    """Return spaces to replace ``match`` with, so that the rest of the line keeps its positions."""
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
    """Check whether a dateless line only announces a year, days off or working days, as in "2027年放假安排" or "补班日期："."""
    statuses = of_kind(tokens, "status")
    if len({status.is_off for status in statuses}) > 1:
        return False
    if not (of_kind(tokens, "status", "of_year") or find_word(words.HOLIDAY, tokens)):
        return False
    # A heading has no "不调休" (no days are swapped), moved day off, time of day or end of a sentence.
    if of_kind(tokens, "no_swap", "move", "time", "stop"):
        return False

    for token in of_kind(tokens, "word"):
        text = words.HOLIDAY.sub("", token.text).strip()
        if not (words.HARMLESS.fullmatch(text.removesuffix("节")) or text == "public"):
            return False

    if statuses:
        return True
    may_mean_work = find_word(words.SWAP, tokens) or find_word(words.HINTS[False], tokens)
    return not may_mean_work


def _skipped_spans(reading: LineReading) -> Iterator[tuple[Token, Token]]:
    """Yield the first and last token of each text that was skipped although the user may expect it to count."""
    for clause in reading.skipped:
        yield clause[0], clause[-1]

    # An unknown word near a date without a status may have been meant as its status.
    unstated = [entry for entry in reading.entries if not entry.is_stated]
    distinct_clauses = {id(entry.clause): entry.clause for entry in unstated}
    remarks = [entry.remarks for entry in unstated]
    for tokens in (*distinct_clauses.values(), *remarks):
        for token in of_kind(tokens, "word"):
            if not words.HARMLESS.fullmatch(token.text):
                yield token, token
