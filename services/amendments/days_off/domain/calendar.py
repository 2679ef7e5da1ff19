"""Formatting and comparison of the holidays and working days that staff add to the built-in calendar."""

from collections.abc import Iterable, Iterator
from datetime import date, timedelta

from services.amendments.days_off.errors import DayIsOver, DaySaidTwice, DayTooFar
from shared.kernel.pending import RequestedChange
from shared.kernel.text import Text
from shared.kernel.time_limits import CalendarOverrides, is_day_off, official_holidays


def date_ranges(days: Iterable[date]) -> list[tuple[date, date]]:
    """Group ``days`` into ranges of consecutive dates and return the first and last date of each range."""
    ranges: list[tuple[date, date]] = []
    for day in sorted(days):
        if ranges:
            first, last = ranges[-1]
            if (day - last).days == 1:
                ranges[-1] = (first, day)
                continue
        ranges.append((day, day))
    return ranges


def format_date_ranges(days: Iterable[date]) -> Text:
    """Format ``days`` as date ranges in Chinese and English."""
    chinese = []
    english = []
    for first, last in date_ranges(days):
        ends = [first] if first == last else [first, last]
        chinese.append("至".join(f"{day.year}年{day.month}月{day.day}日" for day in ends))
        english.append(" to ".join(map(str, ends)))
    return Text("、".join(chinese), ", ".join(english))


COUNTRY = "CN"
DECEMBER = 12
SATURDAY = 5
MIN_HOLIDAY_MONTHS = 4
"""Minimum number of months with recorded holidays for a year's calendar to count as known.

The official notice for a year has holidays in at least five months, so a single recorded holiday is not enough.
"""

DayEntry = tuple[date, bool | None]
"""A date and its status: non-working (True), working (False), or reset to the official calendar (None)."""

_OFF = Text("休息日", "Days off")
_WORKING = Text("上班日", "Working days")
_TAKEN_BACK = Text("撤销登记（恢复原有安排）", "Removed (the usual calendar applies)")


def apply_day_entries(
    before: CalendarOverrides, entered: Iterable[DayEntry], today: date
) -> CalendarOverrides:
    """Apply the calendar changes in ``entered`` to ``before`` and return the resulting holidays and working days.

    An entry with ``is_off`` None resets its date to the official calendar. A past date is accepted, so that a holiday
    notice can be recorded late, but must not switch between working and non-working. Raises ``DaySaidTwice``,
    ``DayTooFar`` or ``DayIsOver``.
    """
    is_off_by_day: dict[date, bool | None] = {}
    for day, is_off in entered:
        if is_off_by_day.setdefault(day, is_off) != is_off:
            raise DaySaidTwice(day=str(day))
        if day > date(today.year + 2, 1, 31):
            raise DayTooFar(day=str(day))

    days_off = {day for day, is_off in is_off_by_day.items() if is_off}
    working_days = {day for day, is_off in is_off_by_day.items() if is_off is False}
    after = CalendarOverrides(
        off=before.off.difference(is_off_by_day) | days_off,
        working=before.working.difference(is_off_by_day) | working_days,
    )

    for day in sorted(day for day in is_off_by_day if day < today):
        if is_day_off(day, COUNTRY, before) != is_day_off(day, COUNTRY, after):
            raise DayIsOver(day=str(day))
    return after


def changed_days(before: CalendarOverrides, after: CalendarOverrides) -> frozenset[date]:
    """Return the dates that were added, changed or removed between two sets of calendar overrides."""
    return (before.off ^ after.off) | (before.working ^ after.working)


def describe_day_changes(
    before: CalendarOverrides, after: CalendarOverrides
) -> list[tuple[Text, Text]]:
    """Describe the calendar changes as ``(label, dates)`` pairs for days off, working days and removed dates."""
    changed = changed_days(before, after)
    kinds = (
        (_OFF, changed & after.off),
        (_WORKING, changed & after.working),
        (_TAKEN_BACK, changed - after.off - after.working),
    )
    return [(label, format_date_ranges(days)) for label, days in kinds if days]


def changes_for_approval(
    before: CalendarOverrides, after: CalendarOverrides
) -> tuple[RequestedChange, ...]:
    """Describe the calendar changes for the second officer, who must approve them.

    The portal draws its calendar from the English labels and dates.
    """
    return tuple(
        RequestedChange(label, None, days) for label, days in describe_day_changes(before, after)
    )


def is_year_known(year: int, entered: CalendarOverrides) -> bool:
    """Check whether the holiday schedule for ``year`` is in the built-in calendar or has been recorded by staff.

    If not, only the statutory holidays of that year are known.
    """
    months = {day.month for day in entered.off if day.year == year}
    built_in_years = getattr(official_holidays(COUNTRY), "special_public_holidays", {})
    return len(months) >= MIN_HOLIDAY_MONTHS or year in built_in_years


def missing_year(today: date, entered: CalendarOverrides) -> int | None:
    """Return the year whose holidays the secretary still has to record, or None.

    The current year is checked. In December, the next year is checked first.
    """
    years = [today.year + 1, today.year] if today.month == DECEMBER else [today.year]
    return next((year for year in years if not is_year_known(year, entered)), None)


def holidays_and_working_weekends(
    year: int, entered: CalendarOverrides
) -> Iterator[tuple[date, date, bool]]:
    """Yield the holiday periods and working weekends of ``year`` as ``(first_day, last_day, is_off)``.

    The days ``entered`` by staff override the official calendar. A holiday period includes adjacent weekends.
    """
    days = days_between(date(year, 1, 1), date(year, DECEMBER, 31))
    days_off = {day for day in days if is_day_off(day, COUNTRY, entered)}

    for first, last in date_ranges(days_off):
        # Leave out ordinary weekends.
        if any(day.weekday() < SATURDAY or day in entered.off for day in days_between(first, last)):
            yield first, last, True

    working_weekends = (day for day in days if day.weekday() >= SATURDAY and day not in days_off)
    for first, last in date_ranges(working_weekends):
        yield first, last, False


def days_between(first: date, last: date) -> list[date]:
    """Return all dates from ``first`` to ``last``, inclusive."""
    return [first + timedelta(days=offset) for offset in range((last - first).days + 1)]
