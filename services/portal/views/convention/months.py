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
_STATUSES = {"Days off": True, "Working days": False}
"""The labels of the changes in a request for approval. The days under any other label are removed."""


@dataclass(frozen=True)
class Cell:
    """``is_changed`` means that the request turns a working day into a day off, or the reverse."""

    day: date
    is_off: bool
    is_changed: bool
    is_entered: bool

    @property
    def is_marked_working(self) -> bool:
        """Whether the day is labelled as a working day. Ordinary weekdays have no label."""
        return not self.is_off and (self.is_entered or self.day.weekday() >= calendar.SATURDAY)


@dataclass(frozen=True)
class Month:
    """A week has None for the days of other months."""

    title: str
    weekdays: list[str]
    weeks: list[list[Cell | None]]

    def changed_to(self, is_off: bool) -> list[date]:
        cells = (cell for week in self.weeks for cell in week if cell and cell.is_changed)
        return [cell.day for cell in cells if cell.is_off == is_off]


async def months_of(page: Page, changes: Sequence[DayChange]) -> list[Month]:
    """Return the months that have ``changes``, as they will be afterwards."""
    return await _months(page, {one.day: one.is_off for one in changes})


async def months_of_request(page: Page, approval: Approval) -> list[Month]:
    """Return the months that a pending request changes. Its dates are read from the description that is approved."""
    statuses = {}
    for change in approval.changes:
        if isinstance(change.name, Text) and isinstance(change.new, Text):
            status = _STATUSES.get(change.name.en or "")
            for start, end in _RANGE.findall(change.new.en or ""):
                first = date.fromisoformat(start)
                last = date.fromisoformat(end or start)
                for day in (first + timedelta(days=n) for n in range((last - first).days + 1)):
                    statuses[day] = is_day_off(day, "CN") if status is None else status
    return await _months(page, statuses)


async def _months(page: Page, statuses: dict[date, bool]) -> list[Month]:
    months = sorted({day.replace(day=1) for day in statuses if 2000 < day.year < 2100})
    years = await asyncio.gather(*map(page.api.days_off.calendar, {one.year for one in months}))
    stored = {one.year: one for one in years}
    return [_month(page.language, first, stored[first.year], statuses) for first in months]


def _month(language: str, first: date, stored: Calendar, statuses: dict[date, bool]) -> Month:
    def cell(day: date) -> Cell:
        was_off = stored.is_off(day)
        is_off = statuses.get(day, was_off)
        return Cell(day, is_off, is_off != was_off, day in statuses)

    locale = LOCALES[language]
    names = dates.get_day_names("narrow" if language == "zh" else "abbreviated", locale=locale)
    weeks = calendar.Calendar().monthdatescalendar(first.year, first.month)
    return Month(
        dates.format_date(first, "y年M月" if language == "zh" else "MMMM y", locale),
        [names[number] for number in range(7)],
        [[cell(day) if day.month == first.month else None for day in week] for week in weeks],
    )
