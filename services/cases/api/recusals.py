"""``/v1/recusals``: conflicts of interest of case officers and mediators. Each person sees only their own."""

from typing import Annotated

from fastapi import APIRouter, Depends

from services.cases.api.desk import CurrentDesk
from services.cases.api.schemas.bodies import DeclareConflict, TakeConflictBack
from services.cases.api.schemas.recusals import RecusalOut
from services.cases.store.recusals import OWN
from services.cases.usecases.recusals import declare_conflict, take_conflict_back
from shared.http.access import role
from shared.http.dependencies import id_path
from shared.http.paging import CurrentPager, Page
from shared.http.route import WorkRoute
from shared.kernel.actor import Role

router = APIRouter(
    prefix="/v1/recusals",
    tags=["Declare a conflict of interest"],
    dependencies=[Depends(role(Role.CASE_OFFICER, Role.MEDIATOR))],
    route_class=WorkRoute,
)


@router.get("", summary="List your recusals")
async def list_recusals(desk: CurrentDesk, pager: CurrentPager) -> Page[RecusalOut]:
    """The units whose files are hidden from you. Challenges by respondents are not listed, as they would reveal the file."""
    return await pager.page(desk.reading, OWN, RecusalOut.of, subject=desk.actor.subject)


@router.post("", status_code=201, summary="Declare a conflict of interest")
async def declare_recusal(body: DeclareConflict, desk: CurrentDesk) -> RecusalOut:
    """All files that involve this unit are hidden from you. If you chose the wrong unit, take the declaration back."""
    return RecusalOut.of(await declare_conflict(desk.work, desk.actor, body.unit, body.reason))


@router.post("/{id}/withdrawal", status_code=204, summary="Take back a declaration")
async def take_back_recusal(
    id: Annotated[str, id_path("rec")], body: TakeConflictBack, desk: CurrentDesk
) -> None:
    """Use it if you declared a conflict with the wrong unit. You then handle its cases again, unless a colleague has taken over.

    The list of your recusals keeps the reason. Other officers can read it in each case of this unit that you take on.
    """
    await take_conflict_back(desk.work, desk.actor, id, body.reason)
