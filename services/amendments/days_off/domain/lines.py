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
from services.amendments.days_off.domain.modifiers import find, of_kind
from services.amendments.days_off.domain.tokens import Ambiguous, Token, clauses
from shared.kernel.time_limits import official_holidays

MAX_STATUSES = 60
"""Maximum number of statuses in a clause without punctuation. Checking them takes quadratic time."""


@dataclass(eq=False)
class Entry:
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
    return is_off != all(day.weekday() >= SATURDAY and day not in holidays for day in days)


class Line:
    """The reading of one line.

    ``moved`` holds the days whose rest is moved to another day, each with the token that says so. Such a day can be a
    working day or a holiday. ``skipped`` holds the ignored clauses, such as "次日上班" and "请勿酒驾".
    """

    def __init__(self, tokens: list[Token], default: bool) -> None:
        self.default = default
        self.entries: list[Entry] = []
        self.moved: list[tuple[date, Token]] = []
        self.skipped: list[list[Token]] = []
        self._pending: list[Entry] = []  # the dates to which the next trailing status applies
        self._leading: Token | None = None
        self._introduction: list[Token] = []
        for clause in clauses(tokens):
            self._begin(clause)
            if of_kind(clause, "date"):
                self._read_clause(_without_descriptions(clause))
            else:
                self._read_remark(clause)
        if self.entries and self.entries[0].is_off(default):
            modifiers.check_count(tokens)
        for before, entry in pairwise(self.entries):
            _check_reach(before, entry, default)
        for entry in {(id(e.clause), e.status, bool(e.remarks)): e for e in self.entries}.values():
            _check_hints(entry, self._introduction, default)

    def _begin(self, clause: list[Token]) -> None:
        """Close the dates of the previous clause, unless a status in this clause can still apply to them."""
        has_dates = bool(of_kind(clause, "date"))
        is_new_sentence = bool(of_kind(clause[:1], "stop"))
        if is_new_sentence and (has_dates or not modifiers.is_short(clause)):
            self._pending = []
        if self._pending and has_dates and self._is_complete(self._pending[-1]):
            self._pending = []
        if has_dates and self.entries and self.default and find(words.HOLIDAY, clause[:2]):
            self._leading = self._leading if find(words.SWAP, clause) else None

    def _is_complete(self, entry: Entry) -> bool:
        """Check whether the clause of ``entry`` gives its status. A leading word can also be the title of the line."""
        is_period = len(entry.token.days) > 2
        if entry.leading and entry.leading in entry.clause:
            is_attached = entry.leading.end == entry.token.start
            return is_attached or (is_period and bool(entry.leading.is_off))
        return self._confirms_default(entry.clause if is_period else entry.following, entry.token)

    def _confirms_default(self, tokens: list[Token], dates: Token) -> bool:
        patterns = [words.HINTS[self.default], *([words.HOLIDAY] if self.default else [])]
        if find(words.SWAP, tokens):
            return is_typical(dates.days, self.default)
        return any(find(pattern, tokens) for pattern in patterns)

    def _read_clause(self, clause: list[Token]) -> None:
        if len(of_kind(clause, "status")) > MAX_STATUSES:
            raise ValueError(MAX_STATUSES)
        modifiers.check_modifying(clause)
        modifiers.check_range_ends(clause)
        dates = of_kind(clause, "date")
        is_implied = self._confirms_default(clause, dates[-1])
        for at, token in enumerate(clause):
            if token.kind == "date":
                entry = Entry(
                    token=token,
                    clause=clause,
                    names=_names(clause, at),
                    is_implied=is_implied,
                    leading=self._leading,
                )
                self.entries.append(entry)
                self._pending.append(entry)
                continue
            if self.entries:
                self.entries[-1].following.append(token)
            if token.kind == "move":
                self._move(token, dates[-1])
            elif token.kind == "status":
                self._add_status(token, clause, leads=_leads(clause, at))
        if of_kind(clause, "move"):
            self._leading = None
            self._pending = []

    def _move(self, token: Token, last: Token) -> None:
        """Read "2月20日公休日调至2月11日", the wording of the notices until 2009."""
        if not self._pending or last.start < token.start:
            raise Ambiguous(token, "changed")
        self.moved += [(day, token) for entry in self._pending for day in entry.token.days]
        del self.entries[-len(self._pending) :]
        token.is_off, self._leading, self._pending = True, token, []

    def _read_remark(self, clause: list[Token]) -> None:
        """Read a clause without a date. It can hold the status of the dates around it, as in "2月20日，上班"."""
        is_short = modifiers.is_short(clause)
        statuses = of_kind(clause, "status")
        last = self.entries[-1] if self.entries else None
        names_weekday = statuses and of_kind(clause, "neutral")
        if last and last.status and (names_weekday or find(words.OTHER_DAYS, clause)):
            if not find(words.ON_DUTY, clause):
                modifiers.check_reversing(clause)
            self.skipped += [clause] if statuses else []
            return
        if last and last.status and _is_courtesy(clause):
            self.skipped.append(clause)
            return
        if is_short or (statuses and self._pending):
            modifiers.check_modifying(clause)
        modifiers.check_reversing(clause)
        if last:
            last.following += clause
            last.remarks += clause
        elif is_short:
            self._introduction += clause
        for status in statuses:
            is_prose = not is_short and (
                last.status and self._has_status(status) if last else status.is_off == self.default
            )
            if not is_prose:
                self._add_status(status, clause, leads=last is None)

    def _has_status(self, status: Token) -> bool:
        return any(entry.is_off(self.default) == status.is_off for entry in self.entries)

    def _add_leading(self, status: Token, clause: list[Token]) -> None:
        earlier = self._leading
        last = self._pending[-1] if self._pending else None
        is_open = last and last.clause is not clause and last.is_off(self.default) != status.is_off
        if last and is_open and not _is_label(clause, clause.index(status)):
            # In "2月20日，上班 2月12日放假", the first status can belong to either date.
            is_clear = (
                len(of_kind(clause, "status")) == 1
                and not is_typical(last.token.days, status.is_off)
                and all(is_typical(one.days, status.is_off) for one in of_kind(clause, "date"))
            )
            if not is_clear:
                raise Ambiguous(status, "unclear")
        if earlier and earlier.is_off != status.is_off and not of_kind(clause, "colon"):
            is_unused = (earlier, status) in pairwise(of_kind(clause, "date", "status"))
            if is_unused:
                raise Ambiguous(status, "unclear")
        self._leading = status
        self._pending = []

    def _add_status(self, status: Token, clause: list[Token], *, leads: bool) -> None:
        last = self.entries[-1] if self.entries else None
        if leads:
            self._add_leading(status, clause)
        elif self._pending:
            modifiers.check_absent(words.OTHER_DAYS, self._pending[-1].remarks, "unclear")
            modifiers.check_absent(words.NEXT_DAYS, self._pending[-1].following, "unclear")
            self._apply_to_pending(status)
        elif last is None or (
            last.is_off(self.default) != status.is_off
            and not (last.status and find(words.OTHER_DAYS, last.following))
        ):
            raise Ambiguous(status, "unclear")
        if not (status.is_off and self.default):
            modifiers.check_neighbors(status, clause)

    def _apply_to_pending(self, status: Token) -> None:
        """Give ``status`` to the dates before it, if they clearly form one list."""
        *earlier, last = self._pending
        if last.leading and last.leading.is_off != status.is_off and status.in_brackets:
            raise Ambiguous(status, "unclear")
        for entry in earlier:
            if not status.is_off:
                own = [token for token in entry.following if not token.in_brackets]
                modifiers.check_absent(words.HOLIDAY, own, "unclear")
            if entry.is_off(self.default) != status.is_off and not _is_in_list(entry, last, status):
                raise Ambiguous(status, "unclear")
        for entry in self._pending:
            has_own_words = entry.remarks or of_kind(entry.following, "no_swap")
            if entry is last or not has_own_words or entry.is_off(self.default) != status.is_off:
                entry.trailing = status
        self._pending = []


def _is_courtesy(clause: list[Token]) -> bool:
    """Check whether a clause without a date only advises the reader, and says nothing about work or a change."""
    return bool(find(words.COURTESY, clause[:2])) and not (
        of_kind(clause, "status")
        or find(words.REVERSING["changed"], clause)
        or find(words.HINTS[False], clause)
    )


def _leads(clause: list[Token], at: int) -> bool:
    """Check whether the status at position ``at`` belongs to the dates after it."""
    status = clause[at]
    later = of_kind(clause[at:], "date")
    if not later or not of_kind(clause[:at], "date"):
        return bool(later)
    if status.in_brackets:
        return False
    is_attached = clause[at - 1].end == status.start
    if _is_label(clause, at):
        return not is_attached or clause[at - 1].kind == "word"
    parts = of_kind(clause, "date", "status")
    if parts[0].kind == "date" or parts[-1].kind == "status":
        # In "2月20日上班 补班 2月21日", the second status can belong to either date.
        is_second = clause[at - 1].kind == "status" and not is_attached
        if is_second and clause[at + 1].kind == "date":
            raise Ambiguous(status, "unclear")
        return False
    # This is either "休 2/12 班 2/20", or has a title, as in "放假安排：2月20日 上班 2月12日".
    if is_attached or of_kind(clause, "colon") or not is_typical(later[0].days, status.is_off):
        raise Ambiguous(status, "unclear")
    return True


def _is_label(clause: list[Token], at: int) -> bool:
    """Check whether a colon follows the status at position ``at``, as in "上班：" and "上班时间："."""
    after = clause[at + 1 : at + 3]
    has_suffix = bool(after) and after[0].kind == "word" and after[0].start == clause[at].end
    return bool(of_kind(after[: 1 + has_suffix], "colon"))


def _names(clause: list[Token], at: int) -> list[Token]:
    before = [token for token in clause[max(at - 2, 0) : at] if not token.in_brackets]
    return of_kind(before + clause[at + 1 : at + 3], "word")


def _is_in_list(entry: Entry, last: Entry, status: Token) -> bool:
    """Check whether ``status``, which follows the date ``last``, also applies to the earlier date ``entry``."""
    days = entry.token.days
    names = of_kind(entry.following, "word", "count")
    is_joined = any(not token.in_brackets for token in of_kind(entry.following, "and"))
    if status.in_brackets or (status.text in words.SINGLE_CHARACTERS and not is_joined):
        return False
    is_weekend = all(day.weekday() >= SATURDAY for day in days)
    if names:
        is_alike = of_kind(last.following, "word") and all(token.in_brackets for token in names)
        is_label_of_next = is_joined and entry.following[-1] in names
        return is_weekend != status.is_off and bool(is_alike or is_label_of_next)
    if is_joined or entry.leading:
        return is_joined
    if entry.names or len(days) > 1:
        return is_typical(days, status.is_off)
    return is_weekend != status.is_off or not is_typical(last.token.days, status.is_off)


def _check_reach(before: Entry, entry: Entry, default: bool) -> None:
    """Reject a date without a status of its own if the status of the previous date may or may not apply to it."""
    status = before.status
    if not status or entry.trailing:
        return
    if not entry.is_stated:
        # Where other dates have a status, an unknown word in its place may be one too: "2月12日放假，2月13日归队".
        for token in entry.names:
            is_attached = token.start == entry.token.end
            if is_attached and not words.HARMLESS.fullmatch(token.text):
                raise Ambiguous(token, "unclear")
    is_new_sentence = of_kind(before.following, "stop")
    if entry.leading is status:
        is_usual = is_typical(entry.token.days, status.is_off)
        is_clear = (
            is_usual and before.has_label if entry.has_label else is_usual or not is_new_sentence
        )
    elif entry.leading:
        # The status at the start of the line has been overridden for the previous date.
        is_own = entry.leading.start > before.token.start
        if not is_own and entry.leading.is_off not in (default, status.is_off):
            raise Ambiguous(status, "unclear")
        is_clear = is_own or entry.leading.is_off == status.is_off
    else:
        is_last = of_kind(before.following, "status")[-1:] == [status]
        is_attached = is_last and status.start == before.token.end
        is_separate = entry.clause is not before.clause or is_attached
        is_usual = is_typical(entry.token.days, default) and not of_kind(before.following, "and")
        is_new_item = is_separate and (entry.has_label or len(entry.token.days) > 2 or is_usual)
        is_clear = bool(is_new_sentence or (is_last and status.in_brackets) or is_new_item)
    if status.is_off != default and not is_clear:
        raise Ambiguous(status, "unclear")


def _check_hints(entry: Entry, introduction: list[Token], default: bool) -> None:
    """Reject the words around a date that suggest the opposite of its status."""
    status = entry.status
    is_off = entry.is_off(default)
    around = entry.clause + ([] if entry.trailing else entry.remarks + introduction)
    if not (status and find(words.OTHER_DAYS, entry.clause)):
        modifiers.check_absent(words.HINTS[not is_off], _without_subject(entry, around), "unclear")
    if is_off:
        modifiers.check_start(entry.clause)
    if not entry.trailing:
        _check_unmarked(entry, around, is_off)
    if status is None:
        return
    if status.text.startswith(("原", "本")):
        raise Ambiguous(status, "changed")
    is_description = status.in_brackets and words.DAY_TYPE.fullmatch(status.text)
    is_swap = status.text in ("补休", "补假", "放假调休") or find(words.SWAP, around)
    if (
        is_off != default
        and (is_description or is_swap)
        and not is_typical(entry.token.days, is_off)
    ):
        raise Ambiguous(status, "unclear")


def _without_subject(entry: Entry, around: list[Token]) -> list[Token]:
    """Leave out the words before 放假, which say who is off or why, as in "10月1日工业园放假"."""
    status = entry.trailing
    if status and status.is_off and status.text.endswith("放假") and not status.in_brackets:
        is_only = of_kind(entry.clause, "date", "status") == [entry.token, status]
        return around[around.index(status) :] if is_only else around
    return around


def _check_unmarked(entry: Entry, around: list[Token], is_off: bool) -> None:
    """Reject the words that cast doubt on the default or the leading status of a date."""
    swap = find(words.SWAP, around)
    # Many names of holidays have the word "for".
    is_usual = all(is_typical(token.days, is_off) for token in of_kind(entry.clause, "date"))
    if swap and swap[1][0] != "for" and not is_usual and not entry.leading:
        raise Ambiguous(swap[0], "unclear", swap[1])
    if not (is_off or swap):
        end = max(token.end for token in entry.clause + entry.remarks)
        own = [token for token in entry.following if not token.in_brackets and token.end <= end]
        modifiers.check_absent(words.HOLIDAY, own if entry.leading else around, "unclear")
    for token in of_kind(around, "no_swap"):
        if token.text.endswith("调休"):  # harmless in "1月1日 元旦，不调休"
            is_harmless = is_off and token.start > entry.token.end
        else:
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
