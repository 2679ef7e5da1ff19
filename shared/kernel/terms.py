"""Terms in calendar days, and working days. Days are counted in the time zone of the organ; instants are in UTC.

The package ``holidays`` knows the working days of a country by the official notice of each year, with its exchanged days.
What it does not know, the office enters.
"""

from calendar import monthrange
from collections.abc import Mapping
from dataclasses import dataclass
from datetime import UTC, date, datetime, time, timedelta
from functools import cache
from typing import TYPE_CHECKING
from zoneinfo import ZoneInfo

if TYPE_CHECKING:
    from holidays import HolidayBase

OPENING = timedelta(hours=9)


@dataclass(frozen=True, slots=True)
class Term:
    """A number of calendar months and days."""

    days: int = 0
    months: int = 0

    def last_day(self, start: date) -> date:
        """The last day of the term. The day ``start`` is not counted."""
        months = start.month - 1 + self.months
        year, month = start.year + months // 12, months % 12 + 1
        day = min(start.day, monthrange(year, month)[1])
        return date(year, month, day) + timedelta(days=self.days)


@dataclass(frozen=True, slots=True)
class EnteredDays:
    """The days that the office has entered as days off or as working days. They count before the official calendar."""

    off: frozenset[date] = frozenset()
    working: frozenset[date] = frozenset()


NONE_ENTERED = EnteredDays()


@dataclass(frozen=True, slots=True)
class Wait:
    """A term that must be over before something takes effect. ``countries``: their days off move its last day."""

    term: Term = Term()
    countries: tuple[str, ...] = ()
    entered: EnteredDays = NONE_ENTERED

    def day_of_effect(self, start: date) -> date:
        """The day after the last day, which belongs whole to those who can act. ``start`` itself if the term has no days."""
        if self.term == Term():
            return start
        last_day = working_day(self.term.last_day(start), self.countries, self.entered)
        return last_day + timedelta(days=1)


def civil_day(instant: datetime, zone: ZoneInfo) -> date:
    """The calendar day in ``zone`` at ``instant`` (which must have a time zone)."""
    return instant.astimezone(zone).date()


def start_of(day: date, zone: ZoneInfo) -> datetime:
    """The instant (UTC) at which ``day`` begins in ``zone``."""
    return datetime.combine(day, time.min, tzinfo=zone).astimezone(UTC)


def morning_of(day: date, zone: ZoneInfo) -> datetime:
    """The instant (UTC) at which offices open on ``day`` in ``zone``. Reminders are sent then, not at midnight."""
    return start_of(day, zone) + OPENING


def end_of(day: date, zone: ZoneInfo) -> datetime:
    """The instant (UTC) at which ``day`` ends in ``zone``, which is the start of the next day."""
    return start_of(day + timedelta(days=1), zone)


def moved_end(end: datetime, moves: Mapping[date, date], zone: ZoneInfo) -> datetime:
    """The end of a term, which is later if ``moves`` has another day for its last one."""
    later = moves.get(civil_day(end - end.resolution, zone))
    return end if later is None else end_of(later, zone)


@cache
def official_days(country: str) -> "HolidayBase":
    """The holidays of a country, as far as the package knows them."""
    from holidays import country_holidays  # noqa: PLC0415 - few rulebooks move last days

    return country_holidays(country)


def is_day_off(day: date, country: str, entered: EnteredDays = NONE_ENTERED) -> bool:
    """True for holidays, and for weekends on which nobody works."""
    if day in entered.working:
        return False
    return day in entered.off or not official_days(country).is_working_day(day)


def next_working_day(day: date, country: str, entered: EnteredDays = NONE_ENTERED) -> date:
    """``day``, or the next working day if it is a day off."""
    while is_day_off(day, country, entered):
        day += timedelta(days=1)
    return day


def working_days_after(
    start: date, count: int, countries: tuple[str, ...], entered: EnteredDays = NONE_ENTERED
) -> date:
    """The last of ``count`` working days after ``start``. Without ``countries``, these are Monday to Friday."""
    day = start
    while count:
        day += timedelta(days=1)
        count -= working_day(day, countries, entered) == day if countries else day.weekday() < 5
    return day


def working_day(day: date, countries: tuple[str, ...], entered: EnteredDays = NONE_ENTERED) -> date:
    """``day``, moved off the days off of each of ``countries``."""
    for country in countries:
        day = next_working_day(day, country, entered)
    return day
