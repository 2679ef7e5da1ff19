"""Month grids that show how a request changes the holiday calendar."""

import asyncio
import calendar
import re
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date, timedelta

from babel import dates

from services.portal.client.amendments.days_off import Calendar, DayChange
from services.portal.client.approvals import Approval
from services.portal.client.models import Text
from services.portal.web.formats import LOCALES
from services.portal.web.page import Page
from shared.kernel.time_limits import is_day_off

_RANGE = re.compile(r"(\d{4}-\d\d-\d\d)(?: to (\d{4}-\d\d-\d\d))?")
_IS_OFF_BY_LABEL = {"Days off": True, "Working days": False}
"""The labels of the changes in a request for approval. The days under any other label are removed."""


@dataclass(frozen=True)
class DayCell:
    """A day in a month's grid.

    ``is_changed`` means that the request turns a working day into a day off, or the reverse.
    """

    day: date
    is_off: bool
    is_changed: bool
    is_entered: bool

    @property
    def is_marked_working(self) -> bool:
        """Whether the day is labelled as a working day. Ordinary weekdays have no label."""
        return not self.is_off and (self.is_entered or self.day.weekday() >= calendar.SATURDAY)


@dataclass(frozen=True)
class MonthGrid:
    """The grid of one month. A week has None for the days of other months."""

    title: str
    weekdays: list[str]
    weeks: list[list[DayCell | None]]

    def changed_to(self, is_off: bool) -> list[date]:
        cells = (cell for week in self.weeks for cell in week if cell and cell.is_changed)
        return [cell.day for cell in cells if cell.is_off == is_off]


async def months_of(page: Page, changes: Sequence[DayChange]) -> list[MonthGrid]:
    """Return the months that have ``changes``, as they will be afterwards."""
    return await _months(page, {change.day: change.is_off for change in changes})


async def months_of_request(page: Page, approval: Approval) -> list[MonthGrid]:
    """Return a grid for each month affected by a change to the holiday calendar that awaits approval.

    The dates are parsed from the description that the approver sees.
    """
    is_off_by_day = {}
    for change in approval.changes:
        if not (isinstance(change.name, Text) and isinstance(change.new, Text)):
            continue

        is_off = _IS_OFF_BY_LABEL.get(change.name.en or "")
        for start, end in _RANGE.findall(change.new.en or ""):
            first = date.fromisoformat(start)
            last = date.fromisoformat(end or start)
            for offset in range((last - first).days + 1):
                day = first + timedelta(days=offset)
                # The official calendar applies again to a day that is removed.
                is_off_by_day[day] = is_day_off(day, "CN") if is_off is None else is_off

    return await _months(page, is_off_by_day)


async def _months(page: Page, is_off_by_day: dict[date, bool]) -> list[MonthGrid]:
    months = sorted({day.replace(day=1) for day in is_off_by_day if 2000 < day.year < 2100})
    calendars = await asyncio.gather(
        *map(page.api.days_off.calendar, {month.year for month in months})
    )
    stored = {year_calendar.year: year_calendar for year_calendar in calendars}
    return [_month(page.language, month, stored[month.year], is_off_by_day) for month in months]


def _month(
    language: str, first_day: date, stored: Calendar, is_off_by_day: dict[date, bool]
) -> MonthGrid:
    """Lay out one month of the ``stored`` calendar, with the entered days applied."""

    def cell(day: date) -> DayCell:
        was_off = stored.is_off(day)
        is_off = is_off_by_day.get(day, was_off)
        return DayCell(
            day, is_off=is_off, is_changed=is_off != was_off, is_entered=day in is_off_by_day
        )

    locale = LOCALES[language]
    day_names = dates.get_day_names("narrow" if language == "zh" else "abbreviated", locale=locale)
    weeks = calendar.Calendar().monthdatescalendar(first_day.year, first_day.month)
    return MonthGrid(
        title=dates.format_date(first_day, "y年M月" if language == "zh" else "MMMM y", locale),
        weekdays=[day_names[number] for number in range(7)],
        weeks=[
            [cell(day) if day.month == first_day.month else None for day in week] for week in weeks
        ],
    )
