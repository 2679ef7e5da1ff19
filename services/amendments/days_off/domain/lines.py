"""Decides for each date of a line whether it is a day off or a working day.

A status such as 上班 applies to the dates before it or, as in "上班：2月20日", to those after it. Dates without a status get
the default of the field. ``Ambiguous`` is raised wherever a line has a second reasonable reading.
"""

from collections.abc import Iterable
from dataclasses import dataclass, field
from datetime import date
from itertools import pairwise

from services.amendments.days_off.domain import modifiers, words
from services.amendments.days_off.domain.calendar import COUNTRY, SATURDAY
from services.amendments.days_off.domain.modifiers import find_word, of_kind
from services.amendments.days_off.domain.tokens import Ambiguous, Token, clauses
from shared.kernel.time_limits import official_holidays

MAX_STATUSES = 60
"""Maximum number of statuses in a clause without punctuation. Checking them takes quadratic time."""


@dataclass(eq=False)
class DateMention:
    """A date or date range in its ``clause``.

    ``leading`` and ``trailing`` are the statuses before and after it, and ``names`` the unknown words next to it.
    ``following`` holds the tokens up to the next date, and ``remarks`` those among them that are in later clauses.
    ``is_implied`` means that a word such as 假期 confirms the default.
    """

    token: Token
    clause: list[Token]
    names: list[Token]
    is_implied: bool
    leading: Token | None
    trailing: Token | None = None
    following: list[Token] = field(default_factory=list)
    remarks: list[Token] = field(default_factory=list)

    @property
    def status(self) -> Token | None:
        return self.trailing or self.leading

    @property
    def is_stated(self) -> bool:
        return self.status is not None or self.is_implied

    @property
    def has_label(self) -> bool:
        """Whether the date has a name outside brackets, which may begin a new item of a list."""
        return any(not token.in_brackets for token in self.names)

    def is_off(self, default: bool) -> bool:
        return bool(self.status.is_off) if self.status else default


def is_typical(days: Iterable[date], is_off: bool | None) -> bool:
    """Check whether a notice would give ``days`` this status. It names only ordinary weekends as working days."""
    holidays = official_holidays(COUNTRY)
    is_ordinary_weekend = all(day.weekday() >= SATURDAY and day not in holidays for day in days)
    return is_off != is_ordinary_weekend


class LineReading:
    """The dates of one line with their statuses, in ``entries``. ``default`` is True for days off.

    ``moved`` holds the days whose rest is moved to another day, each with the token that says so. Such a day can be a
    working day or a holiday. ``skipped`` holds the ignored clauses, such as "次日上班" and "请勿酒驾".
    """

    def __init__(self, tokens: list[Token], default: bool) -> None:
        """Give each date in ``tokens`` its status: day off or working day. Raises ``Ambiguous`` if one is in doubt.

        ``default`` is True if a date is a day off unless the line says otherwise.
        """
        self.default = default
        self.entries: list[DateMention] = []
        self.moved: list[tuple[date, Token]] = []
        self.skipped: list[list[Token]] = []
        # The dates to which the next trailing status applies.
        self._awaiting_status: list[DateMention] = []
        self._leading_status: Token | None = None  # applies to the next dates
        self._introduction: list[Token] = []  # the short clauses before the first date

        for clause in clauses(tokens):
            self._begin_clause(clause)
            if of_kind(clause, "date"):
                self._read_clause(_without_descriptions(clause))
            else:
                self._read_dateless_clause(clause)

        if self.entries and self.entries[0].is_off(default):
            modifiers.check_count(tokens)
        for previous, entry in pairwise(self.entries):
            _check_reach(previous, entry, default)

        # Dates that share a clause and a status have the same words around them, so only the last one is checked.
        last_of_group = {
            (id(entry.clause), entry.status, bool(entry.remarks)): entry for entry in self.entries
        }
        for entry in last_of_group.values():
            _check_hints(entry, self._introduction, default)

    def _begin_clause(self, clause: list[Token]) -> None:
        """Stop earlier dates from taking a later status ("day off" or "working day") if ``clause`` starts afresh."""
        has_dates = bool(of_kind(clause, "date"))
        is_new_sentence = bool(of_kind(clause[:1], "stop"))
        if is_new_sentence and (has_dates or not modifiers.is_short(clause)):
            self._awaiting_status = []
        if self._awaiting_status and has_dates and self._is_complete(self._awaiting_status[-1]):
            self._awaiting_status = []

        # A clause such as "假期为2月5日至12日" ends the reach of a leading status.
        if (
            has_dates
            and self.entries
            and self.default
            and find_word(words.HOLIDAY, clause[:2])
            and not find_word(words.SWAP, clause)
        ):
            self._leading_status = None

    def _is_complete(self, entry: DateMention) -> bool:
        """Check whether the clause of ``entry`` gives its status. A leading word can also be the title of the line."""
        is_period = len(entry.token.days) > 2
        if entry.leading and entry.leading in entry.clause:
            is_attached = entry.leading.end == entry.token.start
            return is_attached or (is_period and bool(entry.leading.is_off))
        return self._confirms_default(entry.clause if is_period else entry.following, entry.token)

    def _confirms_default(self, tokens: list[Token], dates: Token) -> bool:
        """Check whether a word in ``tokens``, such as 假期, suggests that ``dates`` have the default status."""
        if find_word(words.SWAP, tokens):
            return is_typical(dates.days, self.default)
        if find_word(words.HINTS[self.default], tokens):
            return True
        return self.default and bool(find_word(words.HOLIDAY, tokens))

    def _read_clause(self, clause: list[Token]) -> None:
        """Add an entry for each date of ``clause``, with the status ("day off" or "working day") that it states.

        Raises ``Ambiguous`` for wording such as a negation, a time of day or an open-ended period.
        """
        if len(of_kind(clause, "status")) > MAX_STATUSES:
            raise ValueError(MAX_STATUSES)
        modifiers.reject_date_qualifiers(clause)
        modifiers.check_range_ends(clause)

        dates = of_kind(clause, "date")
        is_implied = self._confirms_default(clause, dates[-1])
        for index, token in enumerate(clause):
            if token.kind == "date":
                entry = DateMention(
                    token=token,
                    clause=clause,
                    names=_words_around(clause, index),
                    is_implied=is_implied,
                    leading=self._leading_status,
                )
                self.entries.append(entry)
                self._awaiting_status.append(entry)
                continue

            if self.entries:
                self.entries[-1].following.append(token)
            # 公休日调至 ("rest day moved to") drops the pending dates' entries, and makes the next dates days off.
            if token.kind == "move":
                self._read_move(token, dates[-1])
            elif token.kind == "status":
                self._add_status(token, clause, leads=_leads(clause, index))

        if of_kind(clause, "move"):
            self._leading_status = None
            self._awaiting_status = []

    def _read_move(self, token: Token, last_date: Token) -> None:
        """Read "2月20日公休日调至2月11日", the wording of the notices until 2009."""
        if not self._awaiting_status or last_date.start < token.start:
            raise Ambiguous(token, "changed")

        self.moved += [(day, token) for entry in self._awaiting_status for day in entry.token.days]
        del self.entries[-len(self._awaiting_status) :]

        # The token now serves as the status "off" for the dates after it.
        token.is_off = True
        self._leading_status = token
        self._awaiting_status = []

    def _read_dateless_clause(self, clause: list[Token]) -> None:
        """Apply the status (day off or working day) in a clause without a date, as in "2月20日，上班".

        It applies to the dates before the clause or, if there are none, to those after it. Raises ``Ambiguous`` for a
        word that could change their meaning. The clauses in ``skipped`` are reported as warnings.
        """
        is_short = modifiers.is_short(clause)
        statuses = of_kind(clause, "status")
        last_entry = self.entries[-1] if self.entries else None

        # Once a date has its status, skip a clause about other days (周六上班, 次日上班) or with advice (请勿酒驾).
        # Weekdays are "neutral" tokens.
        last_date_has_status = last_entry and last_entry.status
        names_weekday = statuses and of_kind(clause, "neutral")
        if last_date_has_status and (names_weekday or find_word(words.OTHER_DAYS, clause)):
            # A word such as 取消 is still rejected, except in a note on who is on duty: "仅上午值班".
            if not find_word(words.ON_DUTY, clause):
                modifiers.check_reversing(clause)
            if statuses:
                self.skipped.append(clause)
            return
        if last_date_has_status and _is_courtesy(clause):
            self.skipped.append(clause)
            return

        # A negation counts in a short clause ("2月5日，不行"). In longer prose, it need not refer to a date.
        if is_short or (statuses and self._awaiting_status):
            modifiers.reject_date_qualifiers(clause)
        modifiers.check_reversing(clause)

        # Keep the words for the checks that run once the whole line is read.
        if last_entry:
            last_entry.following += clause
            last_entry.remarks += clause
        elif is_short:
            self._introduction += clause

        for status in statuses:
            # Prose such as "放假期间请大家注意安全" only mentions an earlier status.
            if is_short or not self._is_repetition(status):
                self._add_status(status, clause, leads=last_entry is None)

    def _is_repetition(self, status: Token) -> bool:
        """Check whether ``status`` only repeats that of an earlier date or, before the first date, the default."""
        if not self.entries:
            return status.is_off == self.default
        if not self.entries[-1].status:
            return False
        return any(entry.is_off(self.default) == status.is_off for entry in self.entries)

    def _add_leading(self, status: Token, clause: list[Token]) -> None:
        """Make ``status``, a word for "day off" or "working day", apply to the dates after it.

        Raises ``Ambiguous`` if it could belong to the previous date, or if it follows the opposite status with no date
        in between.
        """
        previous = self._awaiting_status[-1] if self._awaiting_status else None
        could_change_previous = (
            previous
            and previous.clause is not clause
            and previous.is_off(self.default) != status.is_off
        )
        if (
            previous
            and could_change_previous
            and not _is_followed_by_colon(clause, clause.index(status))
        ):
            # In "2月20日，上班 2月12日放假", the first status can belong to either date.
            is_clear = (
                len(of_kind(clause, "status")) == 1
                and not is_typical(previous.token.days, status.is_off)
                and all(is_typical(token.days, status.is_off) for token in of_kind(clause, "date"))
            )
            if not is_clear:
                raise Ambiguous(status, "unclear")

        earlier_status = self._leading_status
        if (
            earlier_status
            and earlier_status.is_off != status.is_off
            and not of_kind(clause, "colon")
        ):
            is_unused = (earlier_status, status) in pairwise(of_kind(clause, "date", "status"))
            if is_unused:
                raise Ambiguous(status, "unclear")

        self._leading_status = status
        self._awaiting_status = []

    def _add_status(self, status: Token, clause: list[Token], *, leads: bool) -> None:
        """Apply a word for "day off" or "working day" to the dates after it if it ``leads``, or else to those before
        it.
        """
        if leads:
            self._add_leading(status, clause)
        elif self._awaiting_status:
            # In "2月5日，次日上班", the status is that of another day.
            modifiers.check_absent(words.OTHER_DAYS, self._awaiting_status[-1].remarks, "unclear")
            modifiers.check_absent(words.NEXT_DAYS, self._awaiting_status[-1].following, "unclear")
            self._apply_trailing_status(status)
        elif not self.entries:
            raise Ambiguous(status, "unclear")
        else:
            # No date is waiting for a status, so this one must agree with the last date or be about other days.
            last_entry = self.entries[-1]
            contradicts = last_entry.is_off(self.default) != status.is_off
            if contradicts and not (
                last_entry.status and find_word(words.OTHER_DAYS, last_entry.following)
            ):
                raise Ambiguous(status, "unclear")

        # Only "day off" in a list of days off is trusted with an unknown word attached, which may be a negation.
        if not (status.is_off and self.default):
            modifiers.check_neighbors(status, clause)

    def _apply_trailing_status(self, status: Token) -> None:
        """Apply a word for "day off" or "working day" to the dates before it.

        Raises ``Ambiguous`` if it would change a date that is not clearly in the same list.
        """
        *earlier, last = self._awaiting_status
        if last.leading and last.leading.is_off != status.is_off and status.in_brackets:
            raise Ambiguous(status, "unclear")

        for entry in earlier:
            if not status.is_off:
                outside_brackets = [token for token in entry.following if not token.in_brackets]
                modifiers.check_absent(words.HOLIDAY, outside_brackets, "unclear")
            if entry.is_off(self.default) != status.is_off and not _is_in_list(entry, last, status):
                raise Ambiguous(status, "unclear")

        for entry in self._awaiting_status:
            # An earlier date with its own remark stays as it is if the status would not change it.
            has_own_words = entry.remarks or of_kind(entry.following, "no_swap")
            if entry is last or not has_own_words or entry.is_off(self.default) != status.is_off:
                entry.trailing = status
        self._awaiting_status = []


def _is_courtesy(clause: list[Token]) -> bool:
    """Check whether a clause without a date only advises the reader, and says nothing about work or a change."""
    return bool(find_word(words.COURTESY, clause[:2])) and not (
        of_kind(clause, "status")
        or find_word(words.REVERSING["changed"], clause)
        or find_word(words.HINTS[False], clause)
    )


def _leads(clause: list[Token], index: int) -> bool:
    """Check whether the status (a word for "day off" or "working day") at ``index`` belongs to the dates after it."""
    status = clause[index]
    later_dates = of_kind(clause[index:], "date")
    if not later_dates:
        return False
    if not of_kind(clause[:index], "date"):
        return True

    # The status stands between two dates.
    if status.in_brackets:
        return False
    is_attached = clause[index - 1].end == status.start
    if _is_followed_by_colon(clause, index):
        # The status leads in "2月5日 上班：2月20日", but not in "2月20日上班：2月5日".
        return not is_attached or clause[index - 1].kind == "word"

    dates_and_statuses = of_kind(clause, "date", "status")
    if dates_and_statuses[0].kind == "date" or dates_and_statuses[-1].kind == "status":
        # In "2月20日上班 补班 2月21日", the second status can belong to either date.
        is_second = clause[index - 1].kind == "status" and not is_attached
        if is_second and clause[index + 1].kind == "date":
            raise Ambiguous(status, "unclear")
        return False

    # This is either "休 2/12 班 2/20", or has a title, as in "放假安排：2月20日 上班 2月12日".
    if (
        is_attached
        or of_kind(clause, "colon")
        or not is_typical(later_dates[0].days, status.is_off)
    ):
        raise Ambiguous(status, "unclear")
    return True


def _is_followed_by_colon(clause: list[Token], index: int) -> bool:
    """Check whether a colon follows the status at position ``index``, as in "上班：" and "上班时间："."""
    after = clause[index + 1 : index + 3]
    has_suffix = bool(after) and after[0].kind == "word" and after[0].start == clause[index].end
    return bool(of_kind(after if has_suffix else after[:1], "colon"))


def _words_around(clause: list[Token], index: int) -> list[Token]:
    """Return the unknown words up to two tokens away from ``index``, except those in brackets before it."""
    before = [token for token in clause[max(index - 2, 0) : index] if not token.in_brackets]
    return of_kind(before + clause[index + 1 : index + 3], "word")


def _is_in_list(entry: DateMention, last: DateMention, status: Token) -> bool:
    """Check whether the "day off" or "working day" after the date ``last`` also covers the earlier ``entry``."""
    days = entry.token.days
    names = of_kind(entry.following, "word", "count")
    is_joined_by_and = any(not token.in_brackets for token in of_kind(entry.following, "and"))
    # In "2月12日、2月20日（上班）" and "2月12日 2月20日 班", the status may be that of the last date alone.
    if status.in_brackets or (status.text in words.SINGLE_CHARACTERS and not is_joined_by_and):
        return False

    is_weekend = all(day.weekday() >= SATURDAY for day in days)
    fits_days_of_week = is_weekend != status.is_off  # work on a weekend, or rest on other days
    if names:
        # "2月20日（甲）、2月21日（乙）上班" is one list, but "2月12日春节、2月20日上班" may be two statements.
        are_named_alike = of_kind(last.following, "word") and all(
            token.in_brackets for token in names
        )
        is_label_of_next = is_joined_by_and and entry.following[-1] in names
        return fits_days_of_week and bool(are_named_alike or is_label_of_next)

    if is_joined_by_and:
        return True
    if entry.leading:
        return False
    # Nothing joins the dates, so the calendar decides: 上班 is likely for an ordinary weekend, but not for a Friday.
    if entry.names or len(days) > 1:
        return is_typical(days, status.is_off)
    return fits_days_of_week or not is_typical(last.token.days, status.is_off)


def _check_reach(previous: DateMention, entry: DateMention, is_off_by_default: bool) -> None:
    """Raise ``Ambiguous`` if it is unclear whether the previous date's "day off" or "working day" also covers
    ``entry``.
    """
    status = previous.status
    if not status or entry.trailing:
        return

    if not entry.is_stated:
        # Where other dates have a status, an unknown word in its place may be one too: "2月12日放假，2月13日归队".
        for token in entry.names:
            is_attached = token.start == entry.token.end
            if is_attached and not words.HARMLESS.fullmatch(token.text):
                raise Ambiguous(token, "unclear")

    if entry.leading is status:
        is_clear = _continues_list(previous, entry, status)
    elif entry.leading:
        # The status at the start of the line has been overridden for the previous date.
        has_own_status = entry.leading.start > previous.token.start
        if not has_own_status and entry.leading.is_off not in (is_off_by_default, status.is_off):
            raise Ambiguous(status, "unclear")
        is_clear = has_own_status or entry.leading.is_off == status.is_off
    else:
        is_clear = _begins_new_item(previous, entry, status, is_off_by_default)

    if status.is_off != is_off_by_default and not is_clear:
        raise Ambiguous(status, "unclear")


def _continues_list(previous: DateMention, entry: DateMention, status: Token) -> bool:
    """Check whether ``status``, which stands before ``previous``, clearly applies to ``entry`` too."""
    is_usual = is_typical(entry.token.days, status.is_off)
    if entry.has_label:
        return is_usual and previous.has_label
    is_new_sentence = of_kind(previous.following, "stop")
    return is_usual or not is_new_sentence


def _begins_new_item(
    previous: DateMention, entry: DateMention, status: Token, default: bool
) -> bool:
    """Check whether ``entry`` is clearly set apart from ``previous`` and its ``status``, and so has the default."""
    is_new_sentence = of_kind(previous.following, "stop")
    is_last_status = of_kind(previous.following, "status")[-1:] == [status]
    is_attached = is_last_status and status.start == previous.token.end
    is_separate = entry.clause is not previous.clause or is_attached
    is_usual = is_typical(entry.token.days, default) and not of_kind(previous.following, "and")

    if is_new_sentence or (is_last_status and status.in_brackets):
        return True
    return is_separate and (entry.has_label or len(entry.token.days) > 2 or is_usual)


def _check_hints(entry: DateMention, introduction: list[Token], is_off_by_default: bool) -> None:
    """Raise ``Ambiguous`` if the words around a day off suggest a working day, or the reverse.

    ``introduction`` holds the short clauses before the line's first date.
    """
    status = entry.status
    is_off = entry.is_off(is_off_by_default)
    around = list(entry.clause)
    if not entry.trailing:
        around += entry.remarks + introduction

    if not (status and find_word(words.OTHER_DAYS, entry.clause)):
        opposite_status = not is_off
        modifiers.check_absent(
            words.HINTS[opposite_status], _without_subject(entry, around), "unclear"
        )
    if is_off:
        modifiers.check_start(entry.clause)
    if not entry.trailing:
        _check_without_trailing_status(entry, around, is_off)

    if status is None:
        return
    # 原为工作日 ("originally a working day") says what the day was, not what it becomes.
    if status.text.startswith(("原", "本")):
        raise Ambiguous(status, "changed")

    # Such a status can also describe the day as it was, or the other day of an exchange.
    is_description = status.in_brackets and words.DAY_TYPE.fullmatch(status.text)
    is_swap = status.text in ("补休", "补假", "放假调休") or find_word(words.SWAP, around)
    if (
        is_off != is_off_by_default
        and (is_description or is_swap)
        and not is_typical(entry.token.days, is_off)
    ):
        raise Ambiguous(status, "unclear")


def _without_subject(entry: DateMention, around: list[Token]) -> list[Token]:
    """Leave out the words before 放假, which say who is off or why, as in "10月1日工业园放假"."""
    status = entry.trailing
    if status and status.is_off and status.text.endswith("放假") and not status.in_brackets:
        has_one_date_and_status = of_kind(entry.clause, "date", "status") == [entry.token, status]
        return around[around.index(status) :] if has_one_date_and_status else around
    return around


def _check_without_trailing_status(entry: DateMention, around: list[Token], is_off: bool) -> None:
    """Raise ``Ambiguous`` if nearby words put ``is_off`` in doubt, for a date with no "day off" or "working day" after
    it.
    """
    # In "2月20日调休", a Saturday, 调休 can mean either day of an exchange.
    swap = find_word(words.SWAP, around)
    is_usual = all(is_typical(token.days, is_off) for token in of_kind(entry.clause, "date"))
    if swap and not is_usual and not entry.leading:
        swap_token, swap_match = swap
        # Many names of holidays have the word "for".
        if swap_match[0] != "for":
            raise Ambiguous(swap_token, "unclear", swap_match)

    # A word such as 假期 contradicts a working day.
    if not (is_off or swap):
        end = max(token.end for token in entry.clause + entry.remarks)
        words_after = [
            token for token in entry.following if not token.in_brackets and token.end <= end
        ]
        modifiers.check_absent(words.HOLIDAY, words_after if entry.leading else around, "unclear")

    for token in of_kind(around, "no_swap"):
        if token.text.endswith("调休"):  # harmless in "1月1日 元旦，不调休"
            is_harmless = is_off and token.start > entry.token.end
        else:
            # 不补班 (no make-up work) fits a day off, and 不补休 (no day off in lieu) a working day.
            is_harmless = is_off == token.text.endswith("班")
        if not is_harmless:
            raise Ambiguous(token, "changed")


def _without_descriptions(clause: list[Token]) -> list[Token]:
    """Leave out brackets that describe a day which has another status, as in "2月11日（工作日）放假"."""
    statuses = of_kind(clause, "status")
    if all(token.in_brackets for token in statuses) or len(of_kind(clause, "date")) > 1:
        return clause

    descriptions = [
        token
        for token in statuses
        if token.in_brackets
        and any(other.is_off != token.is_off for other in statuses)
        and not token.text.isascii()
        and (words.DAY_TYPE.fullmatch(token.text) or token.text == "放假调休")
    ]
    return [token for token in clause if token not in descriptions]
