"""Schedules the morning notifications that remind officers, mediators and the secretary of pending work."""

from collections.abc import Iterator
from dataclasses import dataclass
from datetime import date, datetime, timedelta
from zoneinfo import ZoneInfo

from shared.kernel.rulebook import Rulebook
from shared.kernel.time_limits import OFFICE_OPENING_TIME, civil_day

REMINDER_DAYS_BEFORE = (0, 3, 7)
"""The numbers of days before a due date on which reminders are sent."""

WEEK = 7

VACANT_DAYS = 3
"""A mediation without a mediator triggers a notification after ``VACANT_DAYS`` days, and weekly after that."""


@dataclass(frozen=True, slots=True)
class OpenWork:
    """A group of pending tasks with the same due date, either in disputes or in matters handled by case officers.

    - ``hidden_id``: the id of the matter if an officer has declared a conflict of interest in it. Such a matter is
      never grouped with others.
    - ``is_stuck``: the association has missed a deadline, or a result text awaits a second officer's approval.
    - ``vacant_since``: the time since which a mediation has had no mediator.
    """

    in_disputes: bool
    hidden_id: str | None
    due_on: date
    is_stuck: bool
    vacant_since: datetime | None
    changed_at: datetime


def reminder_days_for(
    work: OpenWork, rulebook: Rulebook, today: date, zone: ZoneInfo
) -> Iterator[tuple[str, date]]:
    """Yield which role's shared inbox gets a reminder of the pending ``work`` on which working day.

    Every holder of the role reads that inbox, so the handlers get none if the matter must be hidden from one of them.
    """
    yield from (("secretary", rulebook.working_day(day)) for day in _vacancy_days(work, zone))

    if work.hidden_id is None:
        role = "mediator" if work.in_disputes else "case_officer"
        yield from ((role, day) for day in handler_days_for(work, rulebook, today, zone))


def handler_days_for(work: OpenWork, rulebook: Rulebook, today: date, zone: ZoneInfo) -> set[date]:
    """Return the working days on which the case officers or the mediators are reminded of the pending ``work``.

    Reminders are due when the work changes, shortly before its deadline, and weekly while no mediator is assigned. For
    stuck work (overdue, or awaiting approval), they are due every Monday instead of before the deadline.
    """
    # A change after the office has opened also counts for the next morning.
    changed_on = civil_day(work.changed_at, zone)
    next_morning = civil_day(work.changed_at + (timedelta(days=1) - OFFICE_OPENING_TIME), zone)
    days = {changed_on, next_morning, *_vacancy_days(work, zone)}

    if work.is_stuck:
        monday = today - timedelta(days=today.weekday())
        days |= {monday, monday + timedelta(days=WEEK)}
    else:
        days |= {work.due_on - timedelta(days=before) for before in REMINDER_DAYS_BEFORE}

    return {rulebook.working_day(day) for day in days}


def _vacancy_days(work: OpenWork, zone: ZoneInfo) -> set[date]:
    """Return the days on which a mediation without a mediator is reported."""
    if work.vacant_since is None:
        return set()

    vacant_from = civil_day(work.vacant_since, zone)
    offsets = range(VACANT_DAYS, (work.due_on - vacant_from).days + 1, WEEK)
    return {vacant_from + timedelta(days=offset) for offset in offsets}
