"""The calendar of public holidays and working weekends."""

from datetime import date

from services.portal.client.endpoints import Endpoints, given
from services.portal.client.models import Model


class Days(Model):
    """Consecutive days that are all holidays, or all working days."""

    first_day: date
    last_day: date
    is_off: bool


class Calendar(Model):
    """``entered`` holds the days that the office has recorded. ``days`` includes them."""

    year: int
    today: date
    is_observed: bool
    is_known: bool
    days: list[Days]
    entered: list[Days]

    @property
    def editable_years(self) -> tuple[int, int]:
        return self.today.year, self.today.year + 1


class DaysOffApi(Endpoints):
    async def calendar(self, year: int | None = None) -> Calendar:
        return await self._get(Calendar, "days-off", year=year)

    async def record(self, year: int, days_off: str, working_days: str, removed: str) -> None:
        body = given(
            year=year, days_off=days_off, working_days=working_days, days_taken_back=removed
        )
        await self._request("POST", "days-off", body=body)
