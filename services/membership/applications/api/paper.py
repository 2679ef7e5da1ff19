"""Routes for an instrument of accession that is signed and stamped on paper (Art. 26)."""

from fastapi import APIRouter, Depends

from services.membership.applications.api.context import ApplicationId, CurrentApplicationsContext
from services.membership.applications.errors import (
    HandlerDecidedCancellation,
    HandlerIsParty,
    NotTheApplicant,
    PaperDateNotValid,
    PaperNotAttached,
    ReasonsMissing,
)
from services.membership.applications.schemas import (
    ApplicationOut,
    RecordPaper,
    ReturnPaper,
    SubmitPaper,
)
from services.membership.applications.usecases import paper
from services.membership.register.api import REGISTRAR
from services.membership.register.errors import (
    AlreadyMember,
    PeriodsWouldOverlap,
)
from shared.http.access.rules import SIGNED_IN
from shared.http.declarations import declares
from shared.http.responses.etags import IfMatch, RequiredIfMatch
from shared.http.route import ServiceRoute
from shared.http.writes.approvals import PENDING_APPROVAL
from shared.kernel.errors import NotFound
from shared.kernel.lifecycle import NotAllowedNow

router = APIRouter(
    prefix="/v1/applications/{application_id}", tags=["accession"], route_class=ServiceRoute
)


@router.post(
    "/paper-submission",
    dependencies=[Depends(SIGNED_IN)],
    summary="Send the instrument of accession on paper",
)
@declares(NotAllowedNow, NotFound, NotTheApplicant, PaperNotAttached, etag=True)
async def submit_paper(
    application_id: ApplicationId,
    body: SubmitPaper,
    expected: IfMatch,
    ctx: CurrentApplicationsContext,
) -> ApplicationOut:
    """Tells the registrars that the applicant has uploaded or posted the signed and stamped instrument of an approved
    application. Upload a copy to `documents` first.

    The application then no longer expires. Repeat the request to replace the copy.
    """
    return ctx.application(
        await paper.submit_paper(ctx.tx, application_id, ctx.actor, body.document_id, expected)
    )


@router.post(
    "/paper-return",
    dependencies=[Depends(REGISTRAR)],
    summary="Ask for another copy of the instrument of accession",
)
@declares(HandlerDecidedCancellation, HandlerIsParty, NotAllowedNow, ReasonsMissing, etag=True)
async def return_paper(
    application_id: ApplicationId,
    body: ReturnPaper,
    expected: RequiredIfMatch,
    ctx: CurrentApplicationsContext,
) -> ApplicationOut:
    """Tells the applicant that the paper is not valid or has not arrived. The period for signing starts again."""
    return ctx.application(
        await paper.return_paper(
            ctx.tx,
            application_id,
            registrar=ctx.actor,
            reasons=body.reasons,
            expected=expected,
            issuer=ctx.issuer,
        )
    )


@router.post(
    "/paper-signature",
    dependencies=[Depends(REGISTRAR)],
    summary="Record an instrument of accession that was signed on paper",
    responses=PENDING_APPROVAL,
)
@declares(
    AlreadyMember,
    HandlerDecidedCancellation,
    HandlerIsParty,
    PaperDateNotValid,
    PeriodsWouldOverlap,
    etag=True,
    approval=True,
)
async def record_paper(
    application_id: ApplicationId,
    body: RecordPaper,
    expected: IfMatch,
    ctx: CurrentApplicationsContext,
) -> ApplicationOut:
    """Makes the unit of an approved application a member. Requires a second registrar's approval. The membership
    begins at that moment, and the paper's date is stored as `paper.signed_on`.

    The applicant gets the mandate in `clerk`, of the kind `entrusted`. No account becomes the legal representative,
    even if the application names one: that takes a claim code. The paper need not have been announced with
    `paper-submission`.
    """
    return ctx.application(
        await paper.record_paper(
            ctx.tx,
            application_id,
            registrar=ctx.actor,
            signed_on=body.signed_on,
            clerk=body.clerk.clerk() if body.clerk else None,
            expected=expected,
            issuer=ctx.issuer,
        )
    )
