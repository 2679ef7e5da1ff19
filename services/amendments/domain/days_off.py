"""The days off that the office enters, because the official calendar of a release does not have them."""

from collections.abc import Iterable, Iterator
from datetime import date, timedelta

from services.amendments.domain.errors import DayIsOver, DaySaidTwice, DayTooFar
from services.amendments.domain.written_days import runs, written
from shared.kernel.pending import Change
from shared.kernel.terms import EnteredDays, is_day_off, official_days
from shared.kernel.text import Text

COUNTRY = "CN"
DECEMBER, SATURDAY = 12, 5
MONTHS_OF_A_NOTICE = 4
"""The notice for a year has holidays in five months or more. One holiday does not make a year known."""

Said = tuple[date, bool | None]
"""A day that is off (True), a working day (False), or to be as the official calendar says (None)."""

_OFF, _WORKING = Text("休息日", "Days off"), Text("上班日", "Working days")
_TAKEN_BACK = Text("收回的登记（恢复原有安排）", "Taken back (as if never entered)")


def with_days(before: EnteredDays, said: Iterable[Said], today: date) -> EnteredDays:
    """The entered days after ``said``. Raises DaySaidTwice, DayTooFar and DayIsOver.

    A notice that is entered late can name past days, as long as they stay what they were.
    """
    wanted: dict[date, bool | None] = {}
    for day, is_off in said:
        if wanted.setdefault(day, is_off) != is_off:
            raise DaySaidTwice(day=str(day))
        if day > date(today.year + 2, 1, 31):
            raise DayTooFar(day=str(day))
    after = EnteredDays(
        before.off.difference(wanted).union(d for d, is_off in wanted.items() if is_off),
        before.working.difference(wanted).union(d for d, off in wanted.items() if off is False),
    )
    for day in sorted(day for day in wanted if day < today):
        if is_day_off(day, COUNTRY, before) != is_day_off(day, COUNTRY, after):
            raise DayIsOver(day=str(day))
    return after


def changed_days(before: EnteredDays, after: EnteredDays) -> frozenset[date]:
    """The days that were entered, entered otherwise or taken back."""
    return (before.off ^ after.off) | (before.working ^ after.working)


def lines_about(before: EnteredDays, after: EnteredDays) -> list[tuple[Text, Text]]:
    """What changes, for people: at most three lines, each with its name."""
    changed = changed_days(before, after)
    kinds = (
        (_OFF, changed & after.off),
        (_WORKING, changed & after.working),
        (_TAKEN_BACK, changed - after.off - after.working),
    )
    return [(name, written(days)) for name, days in kinds if days]


def changes_of(before: EnteredDays, after: EnteredDays) -> tuple[Change, ...]:
    """The same for the second officer."""
    return tuple(Change(name, None, days) for name, days in lines_about(before, after))


def is_known(year: int, entered: EnteredDays) -> bool:
    """True if the notice for ``year`` is in the official calendar, or was entered. Else only the statutory holidays are known."""
    months = {day.month for day in entered.off if day.year == year}
    exchanged = getattr(official_days(COUNTRY), "special_public_holidays", {})
    return len(months) >= MONTHS_OF_A_NOTICE or year in exchanged


def missing_year(today: date, entered: EnteredDays) -> int | None:
    """The year that the secretary should enter now: this one, or in December the next."""
    years = [today.year + 1, today.year] if today.month == DECEMBER else [today.year]
    return next((year for year in years if not is_known(year, entered)), None)


def unusual_days(year: int, entered: EnteredDays) -> Iterator[tuple[date, date, bool]]:
    """The holidays of a year with the weekends next to them (True), and its working weekends (False), each from first to last day."""
    days = days_between(date(year, 1, 1), date(year, DECEMBER, 31))
    off = {day for day in days if is_day_off(day, COUNTRY, entered)}
    for first, last in runs(off):
        if any(d.weekday() < SATURDAY or d in entered.off for d in days_between(first, last)):
            yield first, last, True
    for first, last in runs(d for d in days if d.weekday() >= SATURDAY and d not in off):
        yield first, last, False


def days_between(first: date, last: date) -> list[date]:
    """All days from ``first`` to ``last``."""
    return [first + timedelta(days=n) for n in range((last - first).days + 1)]
