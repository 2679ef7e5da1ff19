"""Routes under ``/v1/disclaimers``, with which officers reject a member's attempt to make them its representative."""

from typing import Any

from fastapi import APIRouter, Depends

from services.membership.mandates import store
from services.membership.mandates.errors import MandateIsOwn, NoMandateToDisclaim
from services.membership.mandates.schemas import Disclaim, DisclaimerOut
from services.membership.mandates.usecases import representatives
from services.membership.members.api import CurrentContext
from shared.http.access.rules import SIGNED_IN, role
from shared.http.declarations import declares
from shared.http.lists.paging import CurrentPager, Page
from shared.http.responses.views import SubjectOut
from shared.http.route import ServiceRoute
from shared.kernel.actor import TOKEN_ROLES
from shared.kernel.errors import NotFound

router = APIRouter(prefix="/v1/disclaimers", tags=["Officers"], route_class=ServiceRoute)


@router.get("", dependencies=[Depends(role(*TOKEN_ROLES))], summary="List officers' disclaimers")
async def list_disclaimers(ctx: CurrentContext, pager: CurrentPager) -> Page[DisclaimerOut]:
    """Lists the disclaimers of all officers, newest first."""
    return await pager.page(ctx.db, store.DISCLAIMERS, _disclaimer)


@router.post(
    "",
    dependencies=[Depends(SIGNED_IN)],
    status_code=201,
    summary="Disclaim a member's mandates",
)
@declares(MandateIsOwn, NoMandateToDisclaim, NotFound)
async def disclaim_mandates(body: Disclaim, ctx: CurrentContext) -> DisclaimerOut:
    """Declares that the member has appointed you as its representative without your consent. Only officers, and
    external persons who are appointed for a case, can do this.

    You can then take on the member's matters and approve requests that concern it, even if it appoints you again. All
    officers are notified; the member is not. If you repeat the request, you get the same disclaimer.
    """
    return _disclaimer(await representatives.disclaim_mandates(ctx.tx, ctx.actor, body.member_id))


def _disclaimer(row: Any) -> DisclaimerOut:
    return DisclaimerOut.from_row(row, object="disclaimer", subject=SubjectOut.of(row.subject))
