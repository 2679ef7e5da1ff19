"""The statistics for the board and the supervising authority."""

from datetime import date
from typing import Literal

from services.portal.client.endpoints import Endpoints
from services.portal.client.models import Listing, Model, Named, Service, Subject
from shared.http.lists.paging import MAX_PAGE_SIZE


class Figure(Model):
    name: str
    count: int


class Figures(Model):
    from_day: date
    to_day: date
    figures: list[Figure]


class OverdueTotal(Model):
    kind: str
    role: str
    officer: Subject | None
    count: int
    longest_days: int


class Overdue(Model):
    totals: list[OverdueTotal]
    suspended_cases: int


class ReportedChange(Named):
    """A member that joined, left or was renamed. Only registrars get ``ending``."""

    kind: str
    on: date
    member_id: str
    identifier: str
    former_name_zh: str | None
    former_name_en: str | None
    ending: str | None


class FiguresApi(Endpoints):
    async def get(self, service: Service, from_day: date | None, to_day: date | None) -> Figures:
        return await self._get(Figures, f"{service}-figures", from_day=from_day, to_day=to_day)

    async def overdue(self, service: Literal["membership", "cases", "amendments"]) -> Overdue:
        return await self._get(Overdue, f"{service}-figures", "overdue")

    async def member_changes(
        self, from_day: date, to_day: date, cursor: str | None = None, *, kind: str = ""
    ) -> Listing[ReportedChange]:
        return await self._get(
            Listing[ReportedChange],
            "register",
            "report",
            from_day=from_day,
            to_day=to_day,
            kind=kind,
            cursor=cursor,
            limit=MAX_PAGE_SIZE,
        )
