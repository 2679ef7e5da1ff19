"""Audit log routes, where officers and members can see who changed what."""

from datetime import datetime
from functools import cache
from typing import Annotated, Any, Literal

from fastapi import APIRouter, Depends, Query
from sqlalchemy import Row

from shared.http.access.rules import Access, role
from shared.http.dependencies import CurrentReader, id_path
from shared.http.lists.paging import CurrentPager, Page
from shared.http.responses.views import SubjectOut, View
from shared.http.route import ServiceRoute
from shared.kernel.actor import Role, Scope
from shared.stores.acts import ACTS, ACTS_OF_UNIT


class ActOut(View):
    """An audit log entry for a request that changed data. `member_id` is the member that the caller acted for, if
    any.
    """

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
    """Build the audit log routes at ``/operations/{service}/acts``.

    The secretary, the supervising authority and the ``readers`` roles can read the whole log. A member can read its own
    entries.
    """
    router = APIRouter(
        prefix=f"/operations/{service}", route_class=ServiceRoute, tags=["operations"]
    )
    officers = role(Role.SECRETARY, Role.AUTHORITY, *readers)
    officers_or_member = Access(roles=officers.roles, scope=Scope.ALL, own="member_id", former=True)

    @router.get("/acts", dependencies=[Depends(officers)], summary="List audit log entries")
    async def list_acts(
        db: CurrentReader,
        pager: CurrentPager,
        resource: Annotated[
            str,
            Query(
                max_length=200,
                description="Only entries whose resource path starts with this prefix, such as `/v1/members/mem_…`.",
            ),
        ] = "",
    ) -> Page[ActOut]:
        """Lists all successful changes, newest first. Casting votes, and reading or acknowledging notices, are not
        logged.
        """
        return await pager.page(db, ACTS, _audit_entry_view, resource=resource)

    @router.get(
        "/acts/{member_id}",
        dependencies=[Depends(officers_or_member)],
        summary="List a member's audit log entries",
    )
    async def list_acts_for_unit(
        member_id: Annotated[str, id_path("mem")], db: CurrentReader, pager: CurrentPager
    ) -> Page[ActOut]:
        """Lists the changes made by the member's representatives, newest first. Changes that officers made concerning
        the member are not included.
        """
        return await pager.page(db, ACTS_OF_UNIT, _audit_entry_view, member_id=member_id)

    return router


def _audit_entry_view(row: Row[Any]) -> ActOut:
    return ActOut.from_row(row, object="act", subject=SubjectOut.of(row.subject))
