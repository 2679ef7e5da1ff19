"""Effects of a docket entry on the deadlines of its matter, requests for more time, and reminders."""

from collections.abc import Collection, Iterator
from dataclasses import replace
from datetime import date, datetime, timedelta
from typing import Any
from zoneinfo import ZoneInfo

from services.cases.docket.domain.acts import (
    AboutDeadline,
    ActionInput,
    Extension,
    ExtensionRefusal,
    ExtensionRequest,
    Question,
    Reconsideration,
    Statement,
)
from services.cases.docket.domain.lifecycle import (
    ONLY_IN_TIME,
    OPTIONAL_DEADLINES,
    ORGAN_DEADLINES,
    RUNNING,
    WAITING,
    Action,
    Capacity,
)
from services.cases.docket.domain.matter import Deadline, Entry, Matter
from services.cases.docket.domain.review import RECONSIDERATION, can_ask_after, open_reopening
from services.cases.docket.domain.settlement import agreed_last_day
from services.cases.docket.domain.suspension import goes_on, last_day_after, time_added
from shared.kernel.rulebook import Rulebook
from shared.kernel.terms import civil_day, end_of, morning_of

REMINDER_SHARE = "case.reminder_share"


def deadlines_after(
    matter: Matter,
    action: Action,
    payload: ActionInput,
    rulebook: Rulebook,
    now: datetime,
    zone: ZoneInfo,
    party: str | None = None,
) -> list[Deadline]:
    """The deadlines that an entry of ``action`` starts, restarts, moves or meets, in their new state.

    ``now`` is the time of the entry. ``party``: the unit that makes it. No party can move the last day of the others alone: it
    restarts a term only in turn, and extends it only if all parties ask for that. A restart never shortens an extended
    deadline. In a case that waits, terms count from the day on which it goes on.
    """
    entered_on = civil_day(now, zone)
    running = {key: d for key, d in matter.deadlines.items() if d.is_running}
    if isinstance(payload, Extension) and payload.deadline == WAITING:
        moved = {
            key: rulebook.working_day(last_day_after(matter, deadline, payload.until, entered_on))
            for key, deadline in running.items()
            if deadline.ends_at > now  # the timer can be behind
        }
        return list(_running(moved, payload.until, rulebook, zone))
    today = goes_on(matter, entered_on)
    met = _met_by(matter, action, payload, running)
    last_days = _started_by(matter, action, payload, party, running, rulebook, today)
    for key in (running.keys() & last_days) - met:
        last_days[key] = max(last_days[key], running[key].due_on)
    last_days |= _moved_by(matter, payload, party, rulebook, today)
    changed = {key: replace(running[key], met_at=now) for key in met}
    changed |= {d.rule: d for d in _running(last_days, today, rulebook, zone)}
    return list(changed.values())


def _met_by(
    matter: Matter, action: Action, payload: ActionInput, running: Collection[str]
) -> set[str]:
    """The running deadlines that an entry meets."""
    meets = matter.procedure.rules[action].meets
    met = {key for key in running if RUNNING in meets or key in meets}
    if isinstance(payload, Statement) and not payload.complete:
        met &= ORGAN_DEADLINES
    if action is Action.RESPONSE and open_reopening(matter):
        met -= {RECONSIDERATION}  # an answer to the organ does not give up the unit's own request
    return met


def _started_by(
    matter: Matter,
    action: Action,
    payload: ActionInput,
    party: str | None,
    running: Collection[str],
    rulebook: Rulebook,
    today: date,
) -> dict[str, date]:
    """The last days of the deadlines that an entry starts or restarts."""
    started: Collection[str] = matter.procedure.rules[action].starts
    if RUNNING in started:
        started = () if _took_last_step(matter, party) else running
    if isinstance(payload, Question) and payload.due_on:
        return dict.fromkeys(started, payload.due_on)
    closed = _closed_remedies(matter, payload)
    return {key: rulebook.last_day(key, today) for key in started if key not in closed}


def _closed_remedies(matter: Matter, payload: ActionInput) -> set[str]:
    """The deadlines of remedies that do not start again. Each exists once, unless a review adds to a decision."""
    if isinstance(payload, Reconsideration):
        closed = set() if can_ask_after(matter, payload) else {RECONSIDERATION}
    else:
        closed = {ONLY_IN_TIME[e.action] for e in matter.entries if e.action in ONLY_IN_TIME}
    if not matter.holders_of(Capacity.REPORTER):
        closed.add(ONLY_IN_TIME[Action.OBJECTION])  # nobody can object about a tip
    return closed


def _moved_by(
    matter: Matter, payload: ActionInput, party: str | None, rulebook: Rulebook, today: date
) -> dict[str, date]:
    """The new last day after an extension, a request for one, or its refusal."""
    match payload:
        case Extension(deadline=key) if party:
            agreed = agreed_last_day(matter, payload, party)
            return {key: agreed} if agreed and agreed > matter.deadlines[key].due_on else {}
        case Extension(deadline=key) | ExtensionRequest(deadline=key):
            return {key: payload.until}
        case ExtensionRefusal(deadline=key):
            left = rulebook.working_day(last_day_if_refused(matter, key, today))
            # If the unit asked for a day off, the next working day would give it more than it asked for.
            return {key: min(left, matter.deadlines[key].due_on)}
    return {}


def _running(
    last_days: dict[str, date], today: date, rulebook: Rulebook, zone: ZoneInfo
) -> Iterator[Deadline]:
    """The deadlines with these last days, whose time counts from ``today``."""
    for key, due_on in last_days.items():
        halfway = today + timedelta(days=_half_of((due_on - today).days, rulebook))
        remind_on = rulebook.working_day(halfway) if is_reminded_of(key) else None
        article = rulebook.basis(key).article
        remind_at = morning_of(remind_on, zone) if remind_on else None
        yield Deadline(key, article, due_on, end_of(due_on, zone), remind_at)


def _took_last_step(matter: Matter, party: str | None) -> bool:
    """True if nobody else has done anything since an entry of ``party``."""
    authors = [entry.member_id or entry.subject for entry in matter.entries]
    return party is not None and next(filter(None, reversed(authors)), None) == party


def entries_since(matter: Matter, rule: str) -> list[Entry[Any]]:
    """The entry that last started the deadline ``rule``, and all later ones. The service starts it anew for a new respondent."""
    rules = matter.procedure.rules
    own = {rule, RUNNING}
    anew = [e for e in matter.all(Extension) if e.subject is None and e.payload.deadline == rule]
    starts = (
        n for n, e in enumerate(matter.entries) if own & {*rules[e.action].starts} or e in anew
    )
    return list(matter.entries[max(starts, default=0) :])


def is_used(matter: Matter, rule: str) -> bool:
    """True if the unit has made a statement since the deadline ``rule`` started."""
    rules, since = matter.procedure.rules, entries_since(matter, rule)
    return any(isinstance(e.payload, Statement) and rule in rules[e.action].meets for e in since)


def open_request(matter: Matter, rule: str) -> ExtensionRequest | None:
    """The respondent's request for more time that the organ has not answered, or None.

    Until the organ answers, the deadline ends on the day for which the respondent asked.
    """
    payload = [
        e.payload for e in entries_since(matter, rule) if isinstance(e.payload, AboutDeadline)
    ]
    latest = next((s for s in reversed(payload) if s.deadline == rule), None)
    return latest if isinstance(latest, ExtensionRequest) else None


def last_day_if_refused(matter: Matter, rule: str, today: date) -> date:
    """The last day of a running deadline if the organ refuses the open request for more time today.

    The unit has as many days left as when it asked, and at least one.
    """
    request, due_on = open_request(matter, rule), matter.deadlines[rule].due_on
    if request is None:
        return due_on
    return min(due_on, goes_on(matter, today) + timedelta(days=max(request.days_left, 1)))


def longest_extension(rule: str) -> str:
    """The key of the term by which the deadline ``rule`` can be extended in all."""
    whose = "organ_" if rule in ORGAN_DEADLINES else ""
    return f"{rule.partition('.')[0]}.{whose}extension_term"


def latest_last_day(matter: Matter, rule: str, rulebook: Rulebook, zone: ZoneInfo) -> date:
    """The latest day to which the deadline ``rule`` can be extended. The time in which the case waits does not count."""
    start = entries_since(matter, rule)[0]
    started_on = goes_on(matter, civil_day(start.entered_at, zone), start.number)
    waits = (added for entry, added in time_added(matter, zone) if entry.number > start.number)
    due_on = rulebook.working_day(rulebook.last_day(rule, started_on) + sum(waits, timedelta()))
    return rulebook.last_day(longest_extension(rule), due_on)


def _half_of(days: int, rulebook: Rulebook) -> int:
    return rulebook.ratio(REMINDER_SHARE).needed_of(days) if days > 0 else 0


def is_reminded_of(rule: str) -> bool:
    """True if units get a reminder of this deadline. They get one only for actions that they must take."""
    return rule not in ORGAN_DEADLINES | OPTIONAL_DEADLINES


def reminded(deadline: Deadline, now: datetime, zone: ZoneInfo) -> Deadline:
    """The deadline after a reminder. The first reminder comes halfway, the second and last one on the last day."""
    last_day = morning_of(deadline.due_on, zone)
    return replace(deadline, remind_at=last_day if last_day > now else None)


def moved(deadline: Deadline, due_on: date, zone: ZoneInfo) -> Deadline:
    """The deadline with a later last day, because its own is a day off. The reminder of the last day goes with it."""
    remind_at = deadline.remind_at
    if is_reminded_of(deadline.rule) and remind_at in (None, morning_of(deadline.due_on, zone)):
        remind_at = morning_of(due_on, zone)
    return replace(deadline, due_on=due_on, ends_at=end_of(due_on, zone), remind_at=remind_at)


def reminders_of(deadline: Deadline, zone: ZoneInfo) -> Iterator[datetime]:
    """When the coming reminders of a deadline are due."""
    while deadline.remind_at is not None:
        yield deadline.remind_at
        deadline = reminded(deadline, deadline.remind_at, zone)


def last_day_for_units(changed: list[Deadline]) -> date | None:
    """The latest day among the running deadlines in ``changed`` that bind units, or None."""
    return max(
        (d.due_on for d in changed if d.is_running and d.rule not in ORGAN_DEADLINES), default=None
    )
