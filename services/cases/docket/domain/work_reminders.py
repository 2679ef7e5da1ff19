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

    - ``is_hidden``: a conflict of interest has been declared with a unit in these matters.
    - ``is_stuck``: the association has missed a deadline, or a result text awaits a second officer's approval.
    - ``vacant_since``: the time since which a mediation has had no mediator.
    """

    in_disputes: bool
    is_hidden: bool
    due_on: date
    is_stuck: bool
    vacant_since: datetime | None
    changed_at: datetime


def reminder_days_for(
    work: OpenWork, rulebook: Rulebook, today: date, zone: ZoneInfo
) -> Iterator[tuple[str, date]]:
    """Yield which role is reminded of the pending ``work`` on which working day.

    Reminders are due when the work changes, shortly before its deadline, and weekly while no mediator is assigned. For
    stuck work (overdue, or awaiting approval), they are due every Monday instead of before the deadline. A reminder
    goes to every holder of the role, so none is sent if the matter must be hidden from one of them.
    """
    # A change after the office has opened also counts for the next morning.
    changed_on = civil_day(work.changed_at, zone)
    next_morning = civil_day(work.changed_at + (timedelta(days=1) - OFFICE_OPENING_TIME), zone)
    days = {changed_on, next_morning}

    if work.is_stuck:
        monday = today - timedelta(days=today.weekday())
        days |= {monday, monday + timedelta(days=WEEK)}
    else:
        days |= {work.due_on - timedelta(days=before) for before in REMINDER_DAYS_BEFORE}

    if work.vacant_since is not None:
        vacant_from = civil_day(work.vacant_since, zone)
        offsets = range(VACANT_DAYS, (work.due_on - vacant_from).days + 1, WEEK)
        vacancy_days = {vacant_from + timedelta(days=offset) for offset in offsets}
        yield from (("secretary", rulebook.working_day(day)) for day in vacancy_days)
        days |= vacancy_days

    if not work.is_hidden:
        role = "mediator" if work.in_disputes else "case_officer"
        yield from ((role, rulebook.working_day(day)) for day in days)
