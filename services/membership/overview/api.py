"""API route that lists new, former and renamed members for the annual report to the supervisory authority."""

from datetime import date
from typing import Annotated

from fastapi import APIRouter, Depends, Query
from pydantic import Field

from services.membership.bulletins.domain.editions import MovementKind
from services.membership.members.api import CurrentContext
from services.membership.overview.store import REPORTED_CHANGES
from services.membership.register.domain.period import Ending
from shared.http.access.rules import role
from shared.http.declarations import declares
from shared.http.lists.paging import CurrentPager, Page
from shared.http.responses.views import View
from shared.http.route import ServiceRoute
from shared.http.strict import Day
from shared.kernel.actor import Role
from shared.kernel.errors import PeriodReversed

READERS = role(Role.SECRETARY, Role.AUTHORITY, Role.REGISTRAR)
router = APIRouter(prefix="/v1/register", tags=["register"], route_class=ServiceRoute)


class ReportedChangeOut(View):
    """A unit that joined, left or was renamed, with its names on the date of the change."""

    kind: MovementKind
    on: date
    member_id: str
    identifier: str
    legal_name_zh: str
    legal_name_en: str
    former_name_zh: str | None
    former_name_en: str | None
    ending: Annotated[
        Ending | None,
        Field(description="The reason why the membership ended. Shown only to registrars."),
    ]


@router.get(
    "/report",
    dependencies=[Depends(READERS)],
    summary="List members that joined, left or were renamed",
)
@declares(PeriodReversed)
async def list_reported_changes(
    ctx: CurrentContext,
    pager: CurrentPager,
    from_day: Annotated[Day, Query(description="The first date of the reporting period.")],
    to_day: Annotated[Day, Query(description="The last date of the reporting period.")],
    kind: Annotated[MovementKind | None, Query(description="Only changes of this kind.")] = None,
) -> Page[ReportedChangeOut]:
    """List the units that joined, left or were renamed in a period, ordered by date.

    The list reflects current data: reversed terminations are omitted, and corrected dates and names are used.
    A change with `is_name_correction`, or of the English name alone, is not a renaming. `/v1/membership-figures` counts
    the same units.
    """
    if from_day > to_day:
        raise PeriodReversed

    is_registrar = ctx.actor.has(Role.REGISTRAR)
    return await pager.page(
        ctx.db,
        REPORTED_CHANGES,
        lambda row: ReportedChangeOut.from_row(row, ending=row.ending if is_registrar else None),
        from_day=from_day,
        to_day=to_day,
        kinds=[kind] if kind else list(MovementKind),
    )
