"""Routes for correcting and revoking the refusal of a membership application."""

from fastapi import APIRouter, Depends

from services.membership.applications.api.context import ApplicationId, CurrentApplicationsContext
from services.membership.applications.errors import (
    GroundNotLawful,
    HandlerDecidedCancellation,
    HandlerIsParty,
    ReasonsMissing,
)
from services.membership.applications.schemas import (
    ApplicationOut,
    RefuseApplication,
)
from services.membership.applications.usecases import refusals
from services.membership.register.api import REGISTRAR
from services.membership.register.errors import (
    AlreadyMember,
    NothingChanged,
)
from shared.http.declarations import declares
from shared.http.responses.etags import IfMatch
from shared.http.responses.views import request_example
from shared.http.route import ServiceRoute
from shared.http.strict import Body, Prose
from shared.http.writes.approvals import PENDING_APPROVAL

router = APIRouter(
    prefix="/v1/applications/{application_id}",
    tags=["accession"],
    dependencies=[Depends(REGISTRAR)],
    route_class=ServiceRoute,
)


class ReopenApplication(Body):
    """A request to revoke the refusal of an application. `reasons` explains why the refusal was a mistake, and is shown
    to the applicant.
    """

    model_config = request_example({"reasons": "误将另一份申请的决定登记在本申请上。"})

    reasons: Prose


@router.post(
    "/correction",
    summary="Correct the reasons for refusing an application",
    responses=PENDING_APPROVAL,
)
@declares(
    GroundNotLawful,
    HandlerDecidedCancellation,
    HandlerIsParty,
    NothingChanged,
    ReasonsMissing,
    etag=True,
    approval=True,
)
async def correct_refusal(
    application_id: ApplicationId,
    body: RefuseApplication,
    expected: IfMatch,
    ctx: CurrentApplicationsContext,
) -> ApplicationOut:
    """Replaces the ground and reasons of the refusal. Requires a second registrar's approval. The previous wording
    remains in `earlier_refusals`, and the applicant is notified.
    """
    return ctx.application(
        await refusals.correct_refusal(
            ctx.tx,
            application_id,
            by=ctx.own_subject,
            ground=body.ground,
            reasons=body.reasons,
            expected=expected,
            issuer=ctx.issuer,
        )
    )


@router.post("/reopening", summary="Reopen a refused application", responses=PENDING_APPROVAL)
@declares(AlreadyMember, HandlerDecidedCancellation, HandlerIsParty, etag=True, approval=True)
async def reopen_application(
    application_id: ApplicationId,
    body: ReopenApplication,
    expected: IfMatch,
    ctx: CurrentApplicationsContext,
) -> ApplicationOut:
    """Revokes the refusal. Requires a second registrar's approval. The application returns to `submitted` with a new
    review deadline, and the applicant is notified.
    """
    return ctx.application(
        await refusals.reopen_application(
            ctx.tx,
            application_id,
            by=ctx.own_subject,
            reasons=body.reasons,
            expected=expected,
            issuer=ctx.issuer,
        )
    )
