"""``/v1/officers/self/codes``: sign-in has no database, so it reports here what all officers must hear."""

from typing import Annotated

from fastapi import APIRouter, Depends
from pydantic import Field

from services.membership.api.desk import CurrentDesk
from services.membership.usecases.officer_codes import report_code
from shared.contracts.membership_codes import CodeUse
from shared.http.access import SIGNED_IN
from shared.http.route import WorkRoute
from shared.http.strict import Body
from shared.http.throttling import Quota
from shared.http.views import sent
from shared.kernel.ids import id_pattern

router = APIRouter(prefix="/v1/officers", tags=["Officers"], route_class=WorkRoute)


class ReportCode(Body):
    """What you do. It has no code: only sign-in knows them."""

    model_config = sent({"what": "printed"})

    what: CodeUse
    officer_id: Annotated[
        str | None, Field(pattern=id_pattern("ofc"), description="With `given`: the colleague.")
    ] = None


@router.post(
    "/self/codes",
    dependencies=[Depends(SIGNED_IN), Depends(Quota(per_hour=20))],
    status_code=204,
    summary="Tell all officers of a code or a new phone",
)
async def report_officer_code(body: ReportCode, desk: CurrentDesk) -> None:
    """Sign-in by e-mail calls this in your name before it shows codes or takes a new phone. 404 if you are no officer."""
    await report_code(desk.work, desk.own_subject, body.what, body.officer_id)
