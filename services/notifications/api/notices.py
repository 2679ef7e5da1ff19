"""``/v1/notices``: what was issued to members, and the proof that it reached them."""

from typing import Annotated, Any

from fastapi import APIRouter, Depends, Query

from services.notifications.api.desk import CurrentDesk
from services.notifications.api.schemas.addressees import (
    AddresseeOut,
    AddresseesOut,
    IssuedNoticeOut,
)
from services.notifications.store import addressees
from services.notifications.store.addressees import Acknowledgements
from services.notifications.store.searching import sought
from services.notifications.wording.templates import OPEN_TYPES
from shared.http.access import role
from shared.http.dependencies import id_path
from shared.http.paging import CurrentPager, Page
from shared.http.route import WorkRoute
from shared.http.strict import Line
from shared.http.tables import ReleasedColumns
from shared.kernel.actor import Role

router = APIRouter(
    prefix="/v1/notices",
    tags=["See who has received and acknowledged notices"],
    dependencies=[Depends(role(Role.SECRETARY))],
    route_class=WorkRoute,
)

NoticeId = Annotated[str, id_path("ntc")]


@router.get("", summary="Issued notices, latest first")
async def list_notices(
    desk: CurrentDesk,
    pager: CurrentPager,
    about_id: Annotated[
        Line | None, Query(description="The id of the circular, proposal, … concerned.")
    ] = None,
    kind: Annotated[Line | None, Query(description="The event type.")] = None,
    q: Annotated[
        Line | None, Query(description="Words in the title, or the number in any spelling.")
    ] = None,
) -> Page[IssuedNoticeOut]:
    """Notices that would reveal the parties of a case or who has voted are left out."""
    wanted = {"about_id": about_id, "kind": kind, "q": q}
    filters: dict[str, Any] = {name: value for name, value in wanted.items() if value}
    return await pager.page(
        desk.reading,
        addressees.issued_notices(frozenset(filters)),
        lambda row: IssuedNoticeOut.of(row, desk.url),
        kinds=OPEN_TYPES,
        **filters,
        **sought(q),
    )


@router.get(
    "/{notice_id}/addressees",
    summary="Proof of service of a notice",
    dependencies=[Depends(ReleasedColumns(*AddresseeOut.model_fields))],
)
async def list_addressees(
    notice_id: NoticeId,
    desk: CurrentDesk,
    pager: CurrentPager,
    status: Annotated[
        Acknowledgements, Query(description="Only addressees with this status.")
    ] = Acknowledgements.ALL,
) -> AddresseesOut:
    """The addressees, when the notice arrived at each, and when each read and acknowledged it.

    Members that have not acknowledged a circular get
    a reminder three days before the last day, and one on the day after it.
    """
    notice = await addressees.get_issued_notice(desk.reading, notice_id, OPEN_TYPES)
    page = await pager.page(
        desk.reading,
        addressees.addressees(notice.audience, status),
        AddresseeOut.from_row,
        id=notice_id,
    )
    return AddresseesOut.page(notice, page, desk.url)
