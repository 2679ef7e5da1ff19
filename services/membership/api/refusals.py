"""Two registrars correct the refusal of an application, or take it back."""

from fastapi import APIRouter, Depends

from services.membership.api.applications import ApplicationId
from services.membership.api.desk import CurrentDesk
from services.membership.api.routing import REGISTRAR
from services.membership.api.schemas.applications import ApplicationOut, RefuseApplication
from services.membership.usecases import refusals
from shared.http.etags import IfMatch
from shared.http.route import WorkRoute
from shared.http.second import KEPT
from shared.http.strict import Body, Prose
from shared.http.views import sent

router = APIRouter(
    prefix="/v1/applications/{application_id}",
    tags=["accession"],
    dependencies=[Depends(REGISTRAR)],
    route_class=WorkRoute,
)


class ReopenApplication(Body):
    """Why the refusal was a mistake. The applicant reads this."""

    model_config = sent({"reasons": "误将另一份申请的决定登记在本申请上。"})

    reasons: Prose


@router.post("/correction", summary="Correct the reasons of a refusal", responses=KEPT)
async def correct_refusal(
    application_id: ApplicationId,
    body: RefuseApplication,
    expected: IfMatch,
    desk: CurrentDesk,
) -> ApplicationOut:
    """It needs a second registrar. The former words stay in `earlier_refusals`, and the applicant is told."""
    return desk.application(
        await refusals.correct_refusal(
            desk.work, application_id, desk.own_subject, body.ground, body.reasons, expected
        )
    )


@router.post("/reopening", summary="Take a refusal back", responses=KEPT)
async def reopen_application(
    application_id: ApplicationId,
    body: ReopenApplication,
    expected: IfMatch,
    desk: CurrentDesk,
) -> ApplicationOut:
    """It needs a second registrar. The application is `submitted` again, with a new term, and the applicant is told."""
    return desk.application(
        await refusals.reopen_application(
            desk.work, application_id, desk.own_subject, body.reasons, expected
        )
    )
