"""The route on which officers read who changed what."""

from datetime import datetime
from functools import cache
from typing import Annotated, Any, Literal

from fastapi import APIRouter, Depends, Query
from sqlalchemy import Row

from shared.db.acts import ACTS
from shared.http.access import role
from shared.http.dependencies import CurrentReading
from shared.http.paging import CurrentPager, Page
from shared.http.route import WorkRoute
from shared.http.views import SubjectOut, View
from shared.kernel.actor import Role


class ActOut(View):
    """A change that a request made. ``member_id``: the member for which the caller acted, if any."""

    id: str
    object: Literal["act"] = "act"
    at: datetime
    subject: SubjectOut
    member_id: str | None
    roles: list[Role]
    operation: str
    resource: str
    request_id: str | None


@cache
def acts_router(service: str, *readers: Role) -> APIRouter:
    """The route ``/operations/{service}/acts``, for the secretary, the authority and ``readers``."""
    router = APIRouter(
        prefix=f"/operations/{service}",
        route_class=WorkRoute,
        tags=["operations"],
        dependencies=[Depends(role(Role.SECRETARY, Role.AUTHORITY, *readers))],
    )

    @router.get("/acts", summary="Who changed what")
    async def list_acts(
        reading: CurrentReading,
        pager: CurrentPager,
        resource: Annotated[
            str,
            Query(
                max_length=200, description="The beginning of a path, such as `/v1/members/mem_…`."
            ),
        ] = "",
    ) -> Page[ActOut]:
        """All successful changes, latest first. Votes, and the reading and acknowledging of notices are not recorded."""
        return await pager.page(reading, ACTS, _act, resource=resource)

    return router


def _act(row: Row[Any]) -> ActOut:
    return ActOut.from_row(row, object="act", subject=SubjectOut.of(row.subject))
