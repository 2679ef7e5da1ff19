"""Deadline calculations for matters: the effects of docket entries, extension requests and reminders."""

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
    InspectionQuestion,
    Reconsideration,
    Statement,
)
from services.cases.docket.domain.error_marks import letters_in_error
from services.cases.docket.domain.lifecycle import (
    OPTIONAL_ACTION_DEADLINES,
    OPTIONAL_DEADLINES,
    ORGAN_DEADLINES,
    RUNNING,
    SUSPENSION_KEY,
    Action,
    Capacity,
)
from services.cases.docket.domain.matter import Deadline, Entry, Matter
from services.cases.docket.domain.review import (
    RECONSIDERATION,
    RESPONSE,
    open_reopening,
    restarts_reconsideration_deadline,
)
from services.cases.docket.domain.settlement import agreed_due_date
from services.cases.docket.domain.suspension import (
    due_date_after_suspension,
    resumption_date,
    suspension_shifts,
)
from shared.kernel.rulebook import Rulebook
from shared.kernel.time_limits import civil_day, end_of, morning_of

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
    """Return the deadlines that a new docket entry starts, restarts, moves or meets, in their new state.

    ``now`` is the time of the entry and ``party`` is the unit that makes it. A party cannot move the other parties'
    deadline on its own: it restarts a deadline only when it is its turn, and extends one only if all parties request
    that. A restart never shortens an extended deadline. In a suspended case, deadlines count from the resumption date.
    """
    entered_on = civil_day(now, zone)
    running = {key: d for key, d in matter.deadlines.items() if d.is_running}
    if isinstance(payload, Extension) and payload.deadline == SUSPENSION_KEY:
        moved = {
            key: rulebook.working_day(
                due_date_after_suspension(matter, deadline, payload.until, entered_on)
            )
            for key, deadline in running.items()
            if deadline.ends_at > now  # the timer may not have marked it as missed yet
        }
        return list(_running(moved, payload.until, rulebook, zone))
    today = resumption_date(matter, entered_on)
    met = _met_by(matter, action, payload, running)
    due_dates = _started_by(
        matter,
        action,
        payload=payload,
        party=party,
        running=running,
        rulebook=rulebook,
        today=today,
    )
    for key in (running.keys() & due_dates) - met:
        due_dates[key] = max(due_dates[key], running[key].due_on)
    due_dates |= _moved_by(matter, payload, party, rulebook, today)
    if action is Action.RECONSIDERATION_REQUEST and _received_on(payload):
        # The officer has used the member's one request, so the member gets time to add to it.
        time_to_add = rulebook.last_day(RESPONSE, today)
        due_dates[RECONSIDERATION] = max(time_to_add, matter.deadlines[RECONSIDERATION].due_on)
    changed = {key: replace(running[key], met_at=now) for key in met}
    changed |= {d.rule: d for d in _running(due_dates, today, rulebook, zone)}
    return list(changed.values())


def replay(
    matter: Matter, number: int, rulebook: Rulebook, zone: ZoneInfo
) -> tuple[Matter, list[Deadline]]:
    """Return the matter with its docket and deadlines as of entry ``number``, and the deadlines that entry changed.

    A matter stores only the latest state of its deadlines.
    """
    then = replace(matter, entries=[], deadlines={})
    changed = list[Deadline]()
    for entry in matter.entries[:number]:
        action = entry.action
        party = entry.member_id
        changed = deadlines_after(
            matter=then,
            action=action,
            payload=entry.payload,
            rulebook=rulebook,
            now=entry.entered_at,
            zone=zone,
            party=party,
        )
        deadlines = {**then.deadlines, **{d.rule: d for d in changed}}
        then = replace(then, entries=[*then.entries, entry], deadlines=deadlines)
    return then, changed if number <= matter.version else []


def _met_by(
    matter: Matter, action: Action, payload: ActionInput, running: Collection[str]
) -> set[str]:
    """Return the keys of the running deadlines that a docket entry satisfies."""
    meets = matter.procedure.rules[action].meets
    met = {key for key in running if RUNNING in meets or key in meets}
    if isinstance(payload, Statement) and not payload.complete:
        met &= ORGAN_DEADLINES
    if action is Action.RESPONSE and open_reopening(matter):
        met -= {RECONSIDERATION}  # responding to a reopening does not waive the unit's own request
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
    """Return the due dates, by deadline key, of the deadlines that a docket entry starts or restarts."""
    started: Collection[str] = matter.procedure.rules[action].starts
    if RUNNING in started:
        started = () if _took_last_step(matter, party) else running
    if isinstance(payload, InspectionQuestion) and payload.due_on:
        return dict.fromkeys(started, payload.due_on)
    closed = _closed_remedies(matter, payload)
    return {key: rulebook.last_day(key, today) for key in started if key not in closed}


def _closed_remedies(matter: Matter, payload: ActionInput) -> set[str]:
    """Return the keys of the objection and reconsideration deadlines that must not restart.

    Each remedy is available once, unless a review holds something new against the respondent.
    """
    if isinstance(payload, Reconsideration):
        closed = set() if restarts_reconsideration_deadline(matter, payload) else {RECONSIDERATION}
    else:
        closed = {
            OPTIONAL_ACTION_DEADLINES[e.action]
            for e in matter.entries
            if e.action in OPTIONAL_ACTION_DEADLINES
        }
    if not matter.holders_of(Capacity.REPORTER):
        closed.add(
            OPTIONAL_ACTION_DEADLINES[Action.OBJECTION]
        )  # a tip has no reporter who could object
    return closed


def _moved_by(
    matter: Matter, payload: ActionInput, party: str | None, rulebook: Rulebook, today: date
) -> dict[str, date]:
    """Return the new due date, by deadline key, after an extension, an extension request or its refusal."""
    match payload:
        case Extension(deadline=key) if party:
            agreed = agreed_due_date(matter, payload, party)
            return {key: agreed} if agreed and agreed > matter.deadlines[key].due_on else {}
        case Extension(deadline=key) | ExtensionRequest(deadline=key):
            return {key: payload.until}
        case ExtensionRefusal(deadline=key):
            left = rulebook.working_day(due_date_if_refused(matter, key, today))
            # If the unit requested a non-working day, the next working day would give it more time than it requested.
            return {key: min(left, matter.deadlines[key].due_on)}
    return {}


def _running(
    due_dates: dict[str, date], today: date, rulebook: Rulebook, zone: ZoneInfo
) -> Iterator[Deadline]:
    """Yield a running ``Deadline`` for each due date, with any first reminder set halfway from ``today``."""
    for key, due_on in due_dates.items():
        halfway = today + timedelta(days=_half_of((due_on - today).days, rulebook))
        remind_on = rulebook.working_day(halfway) if is_reminded_of(key) else None
        article = rulebook.basis(key).article
        remind_at = morning_of(remind_on, zone) if remind_on else None
        yield Deadline(
            rule=key,
            article=article,
            due_on=due_on,
            ends_at=end_of(due_on, zone),
            remind_at=remind_at,
        )


def _took_last_step(matter: Matter, party: str | None) -> bool:
    """Check whether ``party`` wrote the latest docket entry that has an author."""
    authors = [entry.member_id or entry.subject for entry in matter.entries]
    return party is not None and next(filter(None, reversed(authors)), None) == party


def entries_since(matter: Matter, rule: str) -> list[Entry[Any]]:
    """Return the docket entry that last started the deadline ``rule``, and all later entries.

    An extension added by the service itself, which happens for a new respondent, counts as a start.
    """
    rules = matter.procedure.rules
    own = {rule, RUNNING}
    restarts = [
        e for e in matter.all(Extension) if e.subject is None and e.payload.deadline == rule
    ]
    starts = (
        n for n, e in enumerate(matter.entries) if own & {*rules[e.action].starts} or e in restarts
    )
    return list(matter.entries[max(starts, default=0) :])


def has_made_statement(matter: Matter, rule: str, zone: ZoneInfo) -> bool:
    """Check whether the unit has submitted a statement since the deadline ``rule`` started.

    A letter counts from the day of its receipt. A statement that was entered in error does not count, but such an
    appeal does, because its review goes on.
    """
    rules = matter.procedure.rules
    since = entries_since(matter, rule)
    in_error = letters_in_error(matter)
    return any(
        (_received_on(e.payload) or date.max) >= civil_day(since[0].entered_at, zone)
        for e in since
        if isinstance(e.payload, Statement)
        and rule in rules[e.action].meets
        and not (e.action is Action.RESPONSE and e.number in in_error)
    )


def _received_on(payload: ActionInput) -> date | None:
    return payload.received_on if isinstance(payload, Statement) else None


def pending_extension_request(matter: Matter, rule: str) -> ExtensionRequest | None:
    """Return the respondent's unanswered request to extend the deadline ``rule``, or None.

    Until the association answers, the deadline ends on the requested date.
    """
    payload = [
        e.payload for e in entries_since(matter, rule) if isinstance(e.payload, AboutDeadline)
    ]
    latest = next((s for s in reversed(payload) if s.deadline == rule), None)
    return latest if isinstance(latest, ExtensionRequest) else None


def due_date_if_refused(matter: Matter, rule: str, today: date) -> date:
    """Return the due date that a running deadline would have if the pending extension request were refused today.

    The unit keeps as many days as it had left when it made the request, and at least one.
    """
    request = pending_extension_request(matter, rule)
    due_on = matter.deadlines[rule].due_on
    if request is None:
        return due_on
    return min(due_on, resumption_date(matter, today) + timedelta(days=max(request.days_left, 1)))


def max_extension_key(rule: str) -> str:
    """Return the rulebook key that limits the total extension of the deadline ``rule``."""
    whose = "organ_" if rule in ORGAN_DEADLINES else ""
    return f"{rule.partition('.')[0]}.{whose}extension_term"


def latest_due_date(matter: Matter, rule: str, rulebook: Rulebook, zone: ZoneInfo) -> date:
    """Return the latest date to which the deadline ``rule`` can be extended. Suspensions do not count toward the
    limit.
    """
    start = entries_since(matter, rule)[0]
    started_on = resumption_date(matter, civil_day(start.entered_at, zone), start.number)
    waits = (
        added for entry, added in suspension_shifts(matter, zone) if entry.number > start.number
    )
    due_on = rulebook.working_day(rulebook.last_day(rule, started_on) + sum(waits, timedelta()))
    return rulebook.last_day(max_extension_key(rule), due_on)


def _half_of(days: int, rulebook: Rulebook) -> int:
    return rulebook.ratio(REMINDER_SHARE).needed_of(days) if days > 0 else 0


def is_reminded_of(rule: str) -> bool:
    """Check whether units are reminded of the deadline ``rule``. Reminders are sent only for their mandatory
    actions.
    """
    return rule not in ORGAN_DEADLINES | OPTIONAL_DEADLINES


def with_next_reminder(deadline: Deadline, now: datetime, zone: ZoneInfo) -> Deadline:
    """Return the deadline with its next reminder scheduled, after a reminder has been sent.

    The first reminder is sent halfway through the period, and the second and final one on the due date.
    """
    last_day = morning_of(deadline.due_on, zone)
    return replace(deadline, remind_at=last_day if last_day > now else None)


def postpone_deadline(deadline: Deadline, due_on: date, zone: ZoneInfo) -> Deadline:
    """Return the deadline postponed to ``due_on`` because its due date became a non-working day.

    The reminder on the due date moves with it.
    """
    remind_at = deadline.remind_at
    if is_reminded_of(deadline.rule) and remind_at in (None, morning_of(deadline.due_on, zone)):
        remind_at = morning_of(due_on, zone)
    return replace(deadline, due_on=due_on, ends_at=end_of(due_on, zone), remind_at=remind_at)


def reminders_of(deadline: Deadline, zone: ZoneInfo) -> Iterator[datetime]:
    """Yield the times of a deadline's upcoming reminders."""
    while deadline.remind_at is not None:
        yield deadline.remind_at
        deadline = with_next_reminder(deadline, deadline.remind_at, zone)


def last_day_for_units(changed: list[Deadline]) -> date | None:
    """Return the latest due date among the running deadlines in ``changed`` that apply to units, or None."""
    return max(
        (d.due_on for d in changed if d.is_running and d.rule not in ORGAN_DEADLINES), default=None
    )
