"""Date arithmetic for time limits and working days.

Dates are in the association's time zone, and timestamps are in UTC. The ``holidays`` package provides each country's
working days from its official annual announcement, including make-up working days. The association records the dates
that the package does not know.
"""

from calendar import SATURDAY, monthrange
from collections.abc import Mapping
from dataclasses import dataclass
from datetime import UTC, date, datetime, time, timedelta
from functools import cache
from zoneinfo import ZoneInfo

lazy from holidays import HolidayBase, country_holidays

OFFICE_OPENING_TIME = timedelta(hours=9)


@dataclass(frozen=True, slots=True)
class Term:
    """A period of time in calendar months and days, such as a time limit."""

    days: int = 0
    months: int = 0

    def last_day(self, start: date) -> date:
        """Return the last day of the period counted from ``start``. The day ``start`` itself is not counted."""
        months = start.month - 1 + self.months
        year = start.year + months // 12
        month = months % 12 + 1
        _, days_in_month = monthrange(year, month)
        day = min(start.day, days_in_month)
        return date(year, month, day) + timedelta(days=self.days)


@dataclass(frozen=True, slots=True)
class CalendarOverrides:
    """Dates that the association has recorded as non-working or working days. They override the official calendar."""

    off: frozenset[date] = frozenset()
    working: frozenset[date] = frozenset()


NO_CALENDAR_OVERRIDES = CalendarOverrides()


@dataclass(frozen=True, slots=True)
class WaitingPeriod:
    """A waiting period that must pass before a change takes effect.

    If its last day is a non-working day in any of ``countries``, the period is extended to the next working day.
    """

    term: Term = Term()
    countries: tuple[str, ...] = ()
    entered: CalendarOverrides = NO_CALENDAR_OVERRIDES

    def day_of_effect(self, start: date) -> date:
        """Return the date on which the change takes effect: the day after the waiting period ends.

        The whole last day of the period remains available for acting. If the period has zero length, return ``start``.
        """
        if self.term == Term():
            return start
        last_day = working_day(self.term.last_day(start), self.countries, self.entered)
        return last_day + timedelta(days=1)


def civil_day(instant: datetime, zone: ZoneInfo) -> date:
    """Return the calendar date in ``zone`` at ``instant``, which must be timezone-aware."""
    return instant.astimezone(zone).date()


def start_of(day: date, zone: ZoneInfo) -> datetime:
    """Return the UTC time at which ``day`` starts in ``zone``."""
    return datetime.combine(day, time.min, tzinfo=zone).astimezone(UTC)


def morning_of(day: date, zone: ZoneInfo) -> datetime:
    """Return the UTC time at which offices open on ``day`` in ``zone``. Reminders are sent then, not at midnight."""
    return start_of(day, zone) + OFFICE_OPENING_TIME


def end_of(day: date, zone: ZoneInfo) -> datetime:
    """Return the UTC time at which ``day`` ends in ``zone``, which is the start of the next day."""
    return start_of(day + timedelta(days=1), zone)


def moved_end(end: datetime, moves: Mapping[date, date], zone: ZoneInfo) -> datetime:
    """Return the deadline ``end``, postponed if ``moves`` maps its last day to a later date."""
    later = moves.get(civil_day(end - end.resolution, zone))
    return end if later is None else end_of(later, zone)


@cache
def official_holidays(country: str) -> HolidayBase:
    """Return a country's public holidays, as far as the ``holidays`` package knows them."""
    return country_holidays(country)


def is_day_off(day: date, country: str, entered: CalendarOverrides = NO_CALENDAR_OVERRIDES) -> bool:
    """Check whether ``day`` is a non-working day: a holiday, or a weekend day that is not a make-up working day."""
    if day in entered.working:
        return False
    return day in entered.off or not official_holidays(country).is_working_day(day)


def next_working_day(
    day: date, country: str, entered: CalendarOverrides = NO_CALENDAR_OVERRIDES
) -> date:
    """Return ``day`` if it is a working day in ``country``, otherwise the next working day."""
    while is_day_off(day, country, entered):
        day += timedelta(days=1)
    return day


def working_days_after(
    start: date,
    count: int,
    countries: tuple[str, ...],
    entered: CalendarOverrides = NO_CALENDAR_OVERRIDES,
) -> date:
    """Return the date ``count`` working days after ``start``, by the calendars of ``countries`` and the days
    ``entered`` by staff. Without ``countries``, Monday to Friday are counted.
    """
    day = start
    while count:
        day += timedelta(days=1)
        if countries:
            is_working_day = working_day(day, countries, entered) == day
        else:
            is_working_day = day.weekday() < SATURDAY
        if is_working_day:
            count -= 1
    return day


def working_day(
    day: date, countries: tuple[str, ...], entered: CalendarOverrides = NO_CALENDAR_OVERRIDES
) -> date:
    """Return ``day``, moved forward past the non-working days of each of ``countries`` in turn."""
    for country in countries:
        day = next_working_day(day, country, entered)
    return day
