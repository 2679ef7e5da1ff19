"""API routes for personal data deletion requests (PIPL, Art. 47) and for previewing retention periods."""

from collections import Counter
from collections.abc import Sequence
from datetime import date, datetime
from typing import Annotated, Literal

from fastapi import APIRouter, Depends
from pydantic import Field

from services.membership.members.api import READERS, CurrentContext
from services.membership.personal_data.domain.held import RETENTION_RULES
from services.membership.personal_data.domain.requests import (
    DeletionRequest,
    RequestAction,
    RequestStatus,
)
from services.membership.personal_data.errors import (
    AlreadyRequested,
    PersonNotChosen,
    PersonNotListed,
)
from services.membership.personal_data.store.requests import (
    VISIBLE_REQUESTS,
    get_request,
    visibility_params,
)
from services.membership.personal_data.usecases import (
    DeletionRequestActions,
    find_deletable,
    findings_of,
    search_for,
)
from services.membership.register.api import REGISTRAR
from shared.db.rows import from_row
from shared.http.access.rules import SIGNED_IN, RoleMissing
from shared.http.declarations import declares
from shared.http.dependencies import id_path
from shared.http.lists.paging import CurrentPager, Page
from shared.http.responses.views import MEMBER_ID, View, request_example, response_example
from shared.http.route import ServiceRoute
from shared.http.routes.personal import PlaceOut
from shared.http.strict import Body, Email, Prose, SingleLine, Sub
from shared.http.writes.approvals import PENDING_APPROVAL
from shared.kernel.actor import Role
from shared.kernel.errors import NotFound
from shared.kernel.lifecycle import NotAllowedNow
from shared.kernel.personal import PersonalDataFinding

ANYBODY = [Depends(SIGNED_IN)]
RequestId = Annotated[str, id_path("drq")]

router = APIRouter(prefix="/v1/deletion-requests", tags=["Personal data"], route_class=ServiceRoute)


class RequestDeletion(Body):
    """A request to delete personal data.

    Send `{}` to request the deletion of all data linked to your account. If a registrar sets either field, the request
    is made on behalf of another person.
    """

    model_config = request_example({"person_email": "li.min@unit.example"})

    person_email: Annotated[
        Email | None,
        Field(
            description="An e-mail address of the person, to be verified by the registrars. The response to the request does not name units that are found only through this address."
        ),
    ] = None
    person_account: Annotated[
        Sub | None,
        Field(
            description="The person's account: the `sub` claim at the same identity provider as yours. Only registrars can set this."
        ),
    ] = None


class CloseDeletionRequest(Body):
    """The reasons for closing a deletion request, visible to the person and the registrars.

    The reasons are stored permanently, so do not include anyone's name.
    """

    model_config = request_example({"reasons": "未能核实该邮箱属于请求人。"})

    reasons: Prose


class ChoosePeople(Body):
    """The contact persons at a shared mailbox whom a deletion request concerns."""

    model_config = request_example({"people": []})

    people: Annotated[
        list[SingleLine],
        Field(
            max_length=100,
            description="The ids from the request's list of people. Send several if one person is listed under several names, and none if the person is not listed.",
        ),
    ]


class ContactPersonOut(View):
    """A contact person who has used the mailbox."""

    id: str
    name: Annotated[
        str | None, Field(description="Null if the phone number was stored without a name.")
    ]
    phones: Annotated[list[str], Field(description="The person's phone numbers.")]
    is_chosen: Annotated[bool, Field(description="Whether the request concerns this person.")]


class ContactPersonsOut(View):
    """The contact persons who have used the mailbox of a deletion request."""

    model_config = response_example(
        {
            "items": [
                {
                    "id": f"{MEMBER_ID}-7",
                    "name": "李敏",
                    "phones": ["010-55500001"],
                    "is_chosen": False,
                }
            ]
        }
    )

    items: list[ContactPersonOut]


class DeletionRequestOut(View):
    """A personal data deletion request and its response.

    When the request ends, the e-mail address and the personal data found are removed from it.
    """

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
            description="The locations of the person's data, as the response to the request. Data without `kept_because` is deleted. While the request is open, a registrar who gets it by id sees a preview."
        ),
    ]
    allowed_actions: Sequence[str]


def _request_out(
    ctx: CurrentContext,
    request: DeletionRequest,
    findings: Sequence[PersonalDataFinding] = (),
    *,
    is_shared: bool = False,
) -> DeletionRequestOut:
    can_choose = is_shared or request.people is not None
    actions = [
        action
        for action in request.open_to(ctx.actor)
        if can_choose or action != RequestAction.PERSON
    ]
    return DeletionRequestOut.from_row(
        request,
        object="deletion_request",
        url=f"{ctx.url}/v1/deletion-requests/{request.id}",
        person_account=request.subject.sub if request.subject else None,
        person_email=request.address,
        ended_at=request.answered_at,
        places=[PlaceOut.of(finding, ctx.url) for finding in findings or request.findings],
        allowed_actions=actions,
    )


def _request_actions(ctx: CurrentContext) -> DeletionRequestActions:
    return DeletionRequestActions(ctx.tx, ctx.actor, ctx.issuer)


@router.post(
    "", dependencies=ANYBODY, status_code=201, summary="Request the deletion of personal data"
)
@declares(AlreadyRequested, RoleMissing, location=True)
async def request_deletion(body: RequestDeletion, ctx: CurrentContext) -> DeletionRequestOut:
    """Submit a request to delete personal data. The registrars respond within 15 working days.

    `GET /v1/membership-personal-data` shows which data can be deleted.
    """
    account = body.person_account
    address = body.person_email
    # A registrar can enter a request for another person. Other callers can ask only for themselves.
    if ctx.actor.has(Role.REGISTRAR) and (account or address):
        subject = ctx.issuer.subject(account) if account else None
    elif account:
        raise RoleMissing
    else:
        subject = ctx.own_subject

    request = await _request_actions(ctx).submit(subject, address)
    return ctx.created(_request_out(ctx, request))


@router.get("", dependencies=ANYBODY, summary="List personal data deletion requests")
async def list_deletion_requests(
    ctx: CurrentContext, pager: CurrentPager
) -> Page[DeletionRequestOut]:
    """List your own personal data deletion requests, newest first. Registrars see all requests."""
    return await pager.page(
        ctx.db,
        VISIBLE_REQUESTS,
        lambda row: _request_out(ctx, from_row(DeletionRequest, row)),
        **visibility_params(ctx.actor),
    )


@router.get("/{request_id}", dependencies=ANYBODY, summary="Get a personal data deletion request")
@declares(NotFound)
async def read_deletion_request(request_id: RequestId, ctx: CurrentContext) -> DeletionRequestOut:
    """Get a personal data deletion request. Only the person concerned and the registrars can read it."""
    request = await get_request(ctx.db, request_id, ctx.actor)
    if request.status is not RequestStatus.SUBMITTED or not ctx.actor.has(Role.REGISTRAR):
        return ctx.no_store(_request_out(ctx, request))

    found = await search_for(ctx.db, request, ctx.issuer)
    findings = await findings_of(ctx.db, request, ctx.issuer, found)
    return ctx.no_store(_request_out(ctx, request, findings, is_shared=found.is_shared))


@router.get(
    "/{request_id}/people",
    dependencies=[Depends(REGISTRAR)],
    summary="List the contact persons at a request's mailbox",
)
@declares(NotFound)
async def list_request_people(request_id: RequestId, ctx: CurrentContext) -> ContactPersonsOut:
    """List the contact persons who have used the e-mail address of an open deletion request.

    Do not pass this list on to the requester, because it has other people's data.
    """
    request = await get_request(ctx.db, request_id, ctx.actor)
    if request.status is not RequestStatus.SUBMITTED:
        return ctx.no_store(ContactPersonsOut(items=[]))

    found = await search_for(ctx.db, request, ctx.issuer)
    items = [
        ContactPersonOut(
            id=person.ids[0],
            name=person.name,
            phones=list(person.phones.values()),
            is_chosen=found.is_chosen(person),
        )
        for person in found.people
    ]
    return ctx.no_store(ContactPersonsOut(items=items))


@router.post(
    "/{request_id}/person",
    dependencies=[Depends(REGISTRAR)],
    summary="Choose the person at a shared mailbox",
)
@declares(NotAllowedNow, NotFound, PersonNotListed)
async def choose_request_person(
    request_id: RequestId, body: ChoosePeople, ctx: CurrentContext
) -> DeletionRequestOut:
    """Choose whom a deletion request concerns, if several contact persons have used its e-mail address.

    Until then, the request shows nobody's name or phone number, and cannot be carried out. The choice can be changed
    while the request is open.
    """
    return _request_out(ctx, await _request_actions(ctx).choose_people(request_id, body.people))


@router.post(
    "/{request_id}/deletion",
    dependencies=[Depends(REGISTRAR)],
    summary="Delete a person's data",
    responses=PENDING_APPROVAL,
)
@declares(PersonNotChosen, approval=True)
async def delete_personal_data(request_id: RequestId, ctx: CurrentContext) -> DeletionRequestOut:
    """Carry out a deletion request by deleting the person's data that does not have to be retained.

    A second registrar must approve, unless there is nothing to delete. The deletion cannot be undone.
    """
    return _request_out(ctx, await _request_actions(ctx).delete(request_id))


@router.post(
    "/{request_id}/closing",
    dependencies=ANYBODY,
    summary="Close a deletion request without deleting data",
)
@declares(NotAllowedNow, NotFound)
async def close_deletion_request(
    request_id: RequestId, body: CloseDeletionRequest, ctx: CurrentContext
) -> DeletionRequestOut:
    """Close a deletion request because the person withdraws it or a registrar refuses it.

    No data is deleted, and the person can submit a new request.
    """
    return _request_out(ctx, await _request_actions(ctx).close(request_id, body.reasons))


retention_router = APIRouter(
    prefix="/v1/register", tags=["Personal data"], route_class=ServiceRoute
)


class DeletableOut(View):
    """The number of deletable records with personal data that fall under one retention rule and went out of use in one
    year.
    """

    rule: Annotated[str, Field(examples=["keeping.contacts"])]
    year: int
    count: int


class DeletablesOut(View):
    """Counts of the personal data that does not have to be retained, by retention rule and year."""

    items: list[DeletableOut]


@retention_router.get(
    "/deletable",
    dependencies=[Depends(READERS)],
    summary="Preview what retention periods would delete",
)
async def count_deletable(ctx: CurrentContext) -> DeletablesOut:
    """Count the records with personal data that a retention period could delete, by rule and year.

    Check this before you set a `keeping.…` house rule, because a retention period also applies to data from earlier
    years.
    """
    deletable = await find_deletable(ctx.db)
    records = {(held.place.record, held.over_on.year) for held in deletable if held.over_on}
    counts = Counter((RETENTION_RULES[record.kind], year) for record, year in records)
    items = [
        DeletableOut(rule=rule, year=year, count=count)
        for (rule, year), count in sorted(counts.items())
    ]
    return DeletablesOut(items=items)
