"""The ``/v1/<service>-figures`` routes: a service's statistics for a period, for the board and the authority.

A portal page combines the statistics of all services.
"""

from datetime import date, timedelta
from typing import Annotated, Literal

from fastapi import APIRouter, Depends, Header, Query, Response

from shared.http.access.rules import role
from shared.http.declarations import declares
from shared.http.dependencies import CurrentReader
from shared.http.responses.spreadsheet import CSV, CSV_RESPONSE, as_csv
from shared.http.responses.views import View, response_example
from shared.http.route import ServiceRoute
from shared.http.strict import Day
from shared.kernel.actor import Role
from shared.kernel.errors import PeriodReversed
from shared.kernel.headers import prefers
from shared.kernel.time_limits import end_of, start_of
from shared.stores.figures import Figures, select_figures

A_YEAR = timedelta(days=364)


class FigureOut(View):
    """A named count. Names that end in `_now` refer to today; all others refer to the requested period."""

    name: str
    count: int


class FiguresOut(View):
    """A service's statistics for a period."""

    model_config = response_example(
        {
            "object": "figures",
            "from_day": "2026-01-01",
            "to_day": "2026-12-31",
            "figures": [{"name": "members_joined", "count": 12}],
        }
    )

    object: Literal["figures"] = "figures"
    from_day: date
    to_day: date
    figures: list[FigureOut]


def figures_router(service: str, figures: Figures, *readers: Role) -> APIRouter:
    """Build a service's statistics route, for the secretary, the supervising authority and the ``readers`` roles."""
    router = APIRouter(
        prefix=f"/v1/{service}-figures", tags=["See what happened"], route_class=ServiceRoute
    )
    allowed = role(Role.SECRETARY, Role.AUTHORITY, *readers)
    COUNTS = select_figures(figures)  # noqa: N806 - a constant statement, built once

    @router.get(
        "",
        name=f"read_{service}_figures",
        summary="Get this service's activity statistics for a period",
        dependencies=[Depends(allowed)],
        response_model=FiguresOut,
        responses=CSV_RESPONSE,
    )
    @declares(PeriodReversed)
    async def read_figures(
        db: CurrentReader,
        response: Response,
        from_day: Annotated[
            Day | None,
            Query(
                description="The first day of the period. By default, the period is 365 days long."
            ),
        ] = None,
        to_day: Annotated[
            Day | None, Query(description="The last day of the period. Defaults to today.")
        ] = None,
        accept: Annotated[str, Header()] = "",
    ) -> FiguresOut | Response:
        """Returns activity counts for the board and the supervising authority, as JSON, or as CSV if `Accept` prefers
        `text/csv`.
        """
        last_day = to_day or await db.read_today()
        first_day = from_day or last_day - A_YEAR
        if first_day > last_day:
            raise PeriodReversed

        row = await db.one(
            COUNTS,
            from_day=first_day,
            to_day=last_day,
            since=start_of(first_day, db.zone),
            until=end_of(last_day, db.zone),
        )
        counts = [FigureOut(name=name, count=row._mapping[name]) for name in figures]

        response.headers["Vary"] = "Accept"
        if prefers(accept, CSV):
            file = as_csv(["name", "count"], ([figure.name, figure.count] for figure in counts))
            return Response(file, media_type=f"{CSV}; charset=utf-8", headers={"Vary": "Accept"})
        return FiguresOut(from_day=first_day, to_day=last_day, figures=counts)

    return router
