"""``/v1/deletion-requests`` (PIPL, Art. 47), and the preview of what a retention period would delete."""

from collections import Counter
from collections.abc import Sequence
from datetime import date, datetime
from typing import Annotated, Literal

from fastapi import APIRouter, Depends
from pydantic import Field

from services.membership.members.api import READERS, CurrentContext
from services.membership.personal_data.domain import TERMS, DeletionRequest, RequestStatus
from services.membership.personal_data.errors import AlreadyRequested
from services.membership.personal_data.store import SEEN, get_request, seen_by
from services.membership.personal_data.usecases import Requesting, find_deletable, findings_of
from services.membership.register.api import REGISTRAR
from shared.db.rows import from_row
from shared.http.access import SIGNED_IN, RoleMissing
from shared.http.approvals import PENDING_APPROVAL
from shared.http.declarations import declares
from shared.http.dependencies import id_path
from shared.http.paging import CurrentPager, Page
from shared.http.route import ServiceRoute
from shared.http.routes.personal import PlaceOut
from shared.http.strict import Body, Email, Prose, Sub
from shared.http.views import View, sent
from shared.kernel.actor import Role
from shared.kernel.errors import NotFound
from shared.kernel.lifecycle import NotAllowedNow
from shared.kernel.personal import Finding
from shared.kernel.versions import Outdated

ANYBODY = [Depends(SIGNED_IN)]
RequestId = Annotated[str, id_path("drq")]

router = APIRouter(prefix="/v1/deletion-requests", tags=["Personal data"], route_class=ServiceRoute)


class RequestDeletion(Body):
    """Send `{}` for all that stands under your account. A registrar who fills in a field asks for somebody else."""

    model_config = sent({"person_email": "li.min@unit.example"})

    person_email: Annotated[
        Email | None,
        Field(
            description="An address of the person. The registrars check that. The answer does not name the units in which only this address is found."
        ),
    ] = None
    person_account: Annotated[
        Sub | None, Field(description="Only for registrars: `sub` at your own provider.")
    ] = None


class CloseDeletionRequest(Body):
    """The person and the registrars read the reasons. They stay, so name nobody in them."""

    model_config = sent({"reasons": "未能核实该邮箱属于请求人。"})

    reasons: Prose


class DeletionRequestOut(View):
    """A request and its answer. When it ends, it loses the address and the data."""

    id: str
    object: Literal["deletion_request"] = "deletion_request"
    url: str
    status: RequestStatus
    person_account: str | None
    person_email: str | None
    created_at: datetime
    due_on: date
    ended_at: datetime | None
    reasons: str | None
    places: Annotated[
        Sequence[PlaceOut],
        Field(
            description="The answer: a place without `kept_because` is deleted."
            " Before it, a registrar who reads the single request sees what it would be."
        ),
    ]
    allowed_actions: Sequence[str]


def _shown(
    ctx: CurrentContext, request: DeletionRequest, findings: Sequence[Finding] = ()
) -> DeletionRequestOut:
    return DeletionRequestOut.from_row(
        request,
        object="deletion_request",
        url=f"{ctx.url}/v1/deletion-requests/{request.id}",
        person_account=request.subject and request.subject.sub,
        person_email=request.address,
        ended_at=request.answered_at,
        places=[PlaceOut.of(one, ctx.url) for one in findings or request.findings],
        allowed_actions=request.open_to(ctx.actor),
    )


def _requesting(ctx: CurrentContext) -> Requesting:
    return Requesting(ctx.tx, ctx.actor, ctx.issuer)


@router.post("", dependencies=ANYBODY, status_code=201, summary="Ask for a deletion")
@declares(AlreadyRequested, RoleMissing, location=True)
async def request_deletion(body: RequestDeletion, ctx: CurrentContext) -> DeletionRequestOut:
    """The registrars answer within 15 working days. `GET /v1/membership-personal-data` shows what can be deleted."""
    account, address = body.person_account, body.person_email
    if ctx.actor.has(Role.REGISTRAR) and (account or address):
        subject = ctx.issuer.subject(account) if account else None
    elif account:
        raise RoleMissing
    else:
        subject = ctx.own_subject
    return ctx.created(_shown(ctx, await _requesting(ctx).submit(subject, address)))


@router.get("", dependencies=ANYBODY, summary="List requests for a deletion")
async def list_deletion_requests(
    ctx: CurrentContext, pager: CurrentPager
) -> Page[DeletionRequestOut]:
    """Your own, newest first. Registrars see all."""
    return await pager.page(
        ctx.db,
        SEEN,
        lambda row: _shown(ctx, from_row(DeletionRequest, row)),
        **seen_by(ctx.actor),
    )


@router.get("/{request_id}", dependencies=ANYBODY, summary="Read a request for a deletion")
@declares(NotFound)
async def read_deletion_request(request_id: RequestId, ctx: CurrentContext) -> DeletionRequestOut:
    """For the person and the registrars."""
    request = await get_request(ctx.db, request_id, ctx.actor)
    looks = request.status is RequestStatus.SUBMITTED and ctx.actor.has(Role.REGISTRAR)
    findings = await findings_of(ctx.db, request, ctx.issuer) if looks else ()
    return ctx.once(_shown(ctx, request, findings))


@router.post(
    "/{request_id}/deletion",
    dependencies=[Depends(REGISTRAR)],
    summary="Delete a person's data",
    responses=PENDING_APPROVAL,
)
@declares(Outdated, approval=True)
async def delete_personal_data(request_id: RequestId, ctx: CurrentContext) -> DeletionRequestOut:
    """Another registrar must agree, unless nothing can be deleted. Nobody can undo it."""
    return _shown(ctx, await _requesting(ctx).delete(request_id))


@router.post("/{request_id}/closing", dependencies=ANYBODY, summary="Close without a deletion")
@declares(NotAllowedNow, NotFound)
async def close_deletion_request(
    request_id: RequestId, body: CloseDeletionRequest, ctx: CurrentContext
) -> DeletionRequestOut:
    """The person takes the request back, or a registrar refuses it. The person can ask again."""
    return _shown(ctx, await _requesting(ctx).close(request_id, body.reasons))


retention_router = APIRouter(
    prefix="/v1/register", tags=["Personal data"], route_class=ServiceRoute
)


class DeletableOut(View):
    """The entries with personal data that fall under one house rule, and went out of use in one year."""

    rule: Annotated[str, Field(examples=["keeping.contacts"])]
    year: int
    count: int


class DeletablesOut(View):
    """Personal data that the record does not need."""

    items: list[DeletableOut]


@retention_router.get(
    "/deletable", dependencies=[Depends(READERS)], summary="Count what a term would delete"
)
async def count_deletable(ctx: CurrentContext) -> DeletablesOut:
    """Look here before you set a house rule `keeping.…`. It also applies to earlier years."""
    held = await find_deletable(ctx.db)
    counts = Counter((TERMS[one.place.kind], one.over_on.year) for one in held if one.over_on)
    items = [DeletableOut(rule=r, year=y, count=n) for (r, y), n in sorted(counts.items())]
    return DeletablesOut(items=items)
