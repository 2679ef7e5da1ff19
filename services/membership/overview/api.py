"""The names of joined, former and renamed members for the yearly report to the authority."""

from datetime import date
from typing import Annotated

from fastapi import APIRouter, Depends, Query
from pydantic import Field

from services.membership.bulletins.domain import MovementKind
from services.membership.members.api import CurrentContext
from services.membership.overview.store import REPORTED
from services.membership.register.domain.period import Ending
from shared.http.access import role
from shared.http.paging import CurrentPager, Page
from shared.http.route import ServiceRoute
from shared.http.strict import Day
from shared.http.views import View
from shared.kernel.actor import Role

READERS = role(Role.SECRETARY, Role.AUTHORITY, Role.REGISTRAR)
router = APIRouter(prefix="/v1/register", tags=["register"], route_class=ServiceRoute)


class ReportedChangeOut(View):
    """A unit that joined, ceased or was renamed, with its names of that day."""

    kind: MovementKind
    on: date
    member_id: str
    identifier: str
    legal_name_zh: str
    legal_name_en: str
    former_name_zh: str | None
    former_name_en: str | None
    ending: Annotated[Ending | None, Field(description="Why it ceased. Only for registrars.")]


@router.get("/report", dependencies=[Depends(READERS)], summary="Who joined, left and was renamed")
async def list_reported_changes(
    ctx: CurrentContext,
    pager: CurrentPager,
    from_day: Annotated[Day, Query(description="The first day.")],
    to_day: Annotated[Day, Query(description="The last day.")],
) -> Page[ReportedChangeOut]:
    """By day, as known now: without endings that were reversed, and with corrected days and names.

    `/v1/membership-figures` counts the same units.
    """
    sees_why = ctx.actor.has(Role.REGISTRAR)
    return await pager.page(
        ctx.db,
        REPORTED,
        lambda row: ReportedChangeOut.from_row(row, ending=row.ending if sees_why else None),
        from_day=from_day,
        to_day=to_day,
    )
