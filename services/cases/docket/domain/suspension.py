"""A case that waits for the police, a court or an authority.

A wait is an extension of the whole case, and the latest one counts. So a wait ends early by one that names today.
"""

from collections.abc import Iterator
from datetime import date, timedelta
from zoneinfo import ZoneInfo

from services.cases.docket.domain.acts import Extension
from services.cases.docket.domain.lifecycle import ORGAN_DEADLINES, WAITING, Action
from services.cases.docket.domain.matter import Deadline, Entry, Matter
from services.cases.docket.errors import CaseWaits, DeadlineNotRunning, WaitsTooLong
from shared.kernel.actor import Subject
from shared.kernel.terms import civil_day

HELD_UP = frozenset(
    {
        Action.DECISION,
        Action.DISCONTINUANCE,
        Action.JOINING,
        Action.PUBLICATION,
        Action.ADDENDUM,
        Action.RECONSIDERATION,
    }
)
"""What ends a case or publishes it. All sides can go on writing while it waits."""

LONGEST_ALONE = timedelta(days=366)
WARNING = timedelta(days=7)
"""A unit relies on the last day that it was told. If a wait ends early, it keeps this time at least."""


def _waits(matter: Matter) -> list[Entry[Extension]]:
    return [entry for entry in matter.all(Extension) if entry.payload.deadline == WAITING]


def goes_on(matter: Matter, today: date, before: int | None = None) -> date:
    """The day from which the terms of a matter run: ``today``, unless it waits. ``before``: as it was before this entry."""
    days = [e.payload.until for e in _waits(matter) if before is None or e.number < before]
    return max([today, *days[-1:]])


def check_does_not_wait(matter: Matter, today: date) -> None:
    """Raises CaseWaits."""
    if (due_on := goes_on(matter, today)) > today:
        raise CaseWaits(due_on=due_on.isoformat())


def check_day(matter: Matter, until: date, today: date) -> None:
    """The day to look again is a coming one, or today to end a wait. Raises DeadlineNotRunning."""
    if until < today or until == today == goes_on(matter, today):
        raise DeadlineNotRunning


def time_added(matter: Matter, zone: ZoneInfo) -> Iterator[tuple[Entry[Extension], timedelta]]:
    """Each wait with the time by which it moved the last days. It is negative if it shortened an earlier one."""
    for entry in _waits(matter):
        entered_on = civil_day(entry.entered_at, zone)
        yield entry, entry.payload.until - goes_on(matter, entered_on, entry.number)


def check_not_alone(
    matter: Matter, until: date, officer: Subject | None, today: date, zone: ZoneInfo
) -> None:
    """Nobody buries a case: the organ looks again within a year, and after a year in all another officer must. Raises WaitsTooLong."""
    alone, since = timedelta(), goes_on(matter, today)
    for entry, added in time_added(matter, zone):
        is_second_look = entry.subject != officer and added > timedelta()
        alone = timedelta() if is_second_look else max(alone + added, timedelta())
    latest_on = min(today + LONGEST_ALONE, since + LONGEST_ALONE - alone)
    if until > max(latest_on, since):
        raise WaitsTooLong(latest_on=max(latest_on, since).isoformat())


def last_day_after(matter: Matter, deadline: Deadline, until: date, today: date) -> date:
    """The last day of a running deadline if the case waits from ``today`` to ``until``. It keeps the days that it has left."""
    due_on = deadline.due_on + (until - goes_on(matter, today))
    if deadline.rule in ORGAN_DEADLINES:
        return due_on
    return max(due_on, min(deadline.due_on, today + WARNING))
