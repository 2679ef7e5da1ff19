"""The calendar of public holidays and working weekends."""

from calendar import SATURDAY
from datetime import date

from services.portal.client.endpoints import Endpoints, non_empty_fields
from services.portal.client.models import Model


class CalendarSpan(Model):
    """Consecutive days that are all holidays, or all working days."""

    first_day: date
    last_day: date
    is_off: bool


class Calendar(Model):
    """One year's holidays and working weekends.

    ``entered`` holds the days that the office has recorded. ``days`` includes them.
    """

    year: int
    today: date
    is_observed: bool
    is_known: bool
    needs_decision: bool
    days: list[CalendarSpan]
    entered: list[CalendarSpan]

    @property
    def editable_years(self) -> tuple[int, int]:
        return self.today.year, self.today.year + 1

    def is_off(self, day: date) -> bool:
        overrides = (span.is_off for span in self.days if span.first_day <= day <= span.last_day)
        return next(overrides, day.weekday() >= SATURDAY)


class DayChange(Model):
    day: date
    is_off: bool
    is_removed: bool


class DaysWarning(Model):
    code: str
    pointer: str
    line: int
    text: str


class CalendarPreview(Model):
    days: list[CalendarSpan]
    entered: list[CalendarSpan]
    changes: list[DayChange]
    warnings: list[DaysWarning]


class DaysOffApi(Endpoints):
    async def calendar(self, year: int | None = None) -> Calendar:
        return await self._get(Calendar, "days-off", year=year)

    async def opt_out(self) -> None:
        await self._request("POST", "days-off", "opt-out")

    async def record(
        self, year: int, days_off: str, working_days: str, removed: str, *, dry_run: bool
    ) -> CalendarPreview:
        body = non_empty_fields(
            year=year, days_off=days_off, working_days=working_days, days_taken_back=removed
        )
        return await self._send("POST", CalendarPreview, "days-off", body=body, dry_run=dry_run)
