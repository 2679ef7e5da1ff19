"""The ``/v1/<service>-figures/overdue`` routes: what the association is late with, as totals."""

from typing import Annotated, Any

from fastapi import APIRouter, Depends
from pydantic import Field
from sqlalchemy import Select

from shared.http.access.rules import role
from shared.http.dependencies import CurrentReader
from shared.http.responses.views import SubjectOut, View, response_example
from shared.http.route import ServiceRoute
from shared.kernel.actor import Role, Subject


class OverdueTotalOut(View):
    """The overdue items of one kind that one officer, or else a role, is responsible for."""

    kind: Annotated[
        str,
        Field(
            description="`application`, `deletion_request`, `report`, `violation_case` or `promulgation`."
        ),
    ]
    role: str
    officer: Annotated[SubjectOut | None, Field(description="Null if nobody is assigned.")]
    count: int
    longest_days: Annotated[int, Field(description="The days since the oldest deadline passed.")]


class OverdueOut(View):
    """The work that the association is late with."""

    model_config = response_example(
        {
            "totals": [
                {
                    "kind": "report",
                    "role": "case_officer",
                    "officer": None,
                    "count": 2,
                    "longest_days": 5,
                }
            ],
            "suspended_cases": 1,
        }
    )

    totals: list[OverdueTotalOut]
    suspended_cases: Annotated[int, Field(description="0 in all services but cases.")]


def overdue_router(
    service: str, totals: Select[Any], suspended: Select[int] | None = None
) -> APIRouter:
    """Build the route that counts a service's overdue work.

    ``totals`` is a query made with ``sum_up_overdue``, and ``suspended`` counts the suspended cases.
    """
    router = APIRouter(
        prefix=f"/v1/{service}-figures", tags=["See what happened"], route_class=ServiceRoute
    )

    @router.get(
        "/overdue",
        name=f"read_{service}_overdue",
        summary=f"Count the association's overdue work in {service}",
        dependencies=[Depends(role(Role.SECRETARY, Role.AUTHORITY))],
    )
    async def read_overdue(db: CurrentReader) -> OverdueOut:
        """Returns totals by kind and officer. They name no matter, and are the same for every caller. Complaints about
        the association are never counted.
        """
        return OverdueOut(
            totals=[
                OverdueTotalOut.from_row(
                    row,
                    officer=SubjectOut.of(Subject.parse(row.officer)) if row.officer else None,
                    count=row.late,
                )
                for row in await db.rows(totals)
            ],
            suspended_cases=0 if suspended is None else await db.value(suspended),
        )

    return router
