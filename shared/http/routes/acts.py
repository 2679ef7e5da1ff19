"""The routes on which officers and units read who changed what."""

from datetime import datetime
from functools import cache
from typing import Annotated, Any, Literal

from fastapi import APIRouter, Depends, Query
from sqlalchemy import Row

from shared.db.acts import ACTS, OF_UNIT
from shared.http.access import Access, role
from shared.http.dependencies import CurrentReader, id_path
from shared.http.paging import CurrentPager, Page
from shared.http.route import ServiceRoute
from shared.http.views import SubjectOut, View
from shared.kernel.actor import Role, Scope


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
    """The routes ``/operations/{service}/acts``, for the secretary, the authority and ``readers``. A unit reads its own."""
    router = APIRouter(
        prefix=f"/operations/{service}", route_class=ServiceRoute, tags=["operations"]
    )
    officers = role(Role.SECRETARY, Role.AUTHORITY, *readers)
    with_unit = Access(roles=officers.roles, scope=Scope.ALL, own="member_id", former=True)

    @router.get("/acts", dependencies=[Depends(officers)], summary="Who changed what")
    async def list_acts(
        db: CurrentReader,
        pager: CurrentPager,
        resource: Annotated[
            str,
            Query(
                max_length=200, description="The beginning of a path, such as `/v1/members/mem_…`."
            ),
        ] = "",
    ) -> Page[ActOut]:
        """All successful changes, latest first. Votes, and the reading and acknowledging of notices are not recorded."""
        return await pager.page(db, ACTS, _act, resource=resource)

    @router.get(
        "/acts/{member_id}", dependencies=[Depends(with_unit)], summary="Who did what for a unit"
    )
    async def list_acts_for_unit(
        member_id: Annotated[str, id_path("mem")], db: CurrentReader, pager: CurrentPager
    ) -> Page[ActOut]:
        """The changes that its representatives made, latest first. What officers did about the unit is not among them."""
        return await pager.page(db, OF_UNIT, _act, member_id=member_id)

    return router


def _act(row: Row[Any]) -> ActOut:
    return ActOut.from_row(row, object="act", subject=SubjectOut.of(row.subject))
