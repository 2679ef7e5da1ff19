"""The functions that members have in the association."""

from fastapi import APIRouter, Depends

from services.membership.api.desk import CurrentDesk
from services.membership.store.functions import FUNCTIONS
from shared.http.access import role
from shared.http.route import WorkRoute
from shared.http.views import View
from shared.kernel.actor import Role

READERS = role(Role.SECRETARY, Role.REGISTRAR)
router = APIRouter(prefix="/v1/register", tags=["register"], route_class=WorkRoute)


class FunctionOut(View):
    """A function, and how many members have it."""

    function: str
    members_count: int


class FunctionsOut(View):
    """The functions that members have today."""

    items: list[FunctionOut]


@router.get("/functions", dependencies=[Depends(READERS)], summary="Functions in the association")
async def read_functions(desk: CurrentDesk) -> FunctionsOut:
    """Each once, in its most usual spelling. `GET /v1/members?function=` lists the members that have one."""
    rows = await desk.reading.rows(FUNCTIONS)
    return FunctionsOut(items=[FunctionOut.from_row(row) for row in rows])
