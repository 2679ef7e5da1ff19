"""Two-person approval: stores a request that needs a second officer's approval, and runs it once approved."""

import hashlib
import json
from datetime import datetime
from typing import Annotated, Any, Literal
from urllib.parse import urlsplit

from fastapi import Request, Response
from fastapi.responses import JSONResponse
from pydantic import Field

from shared.contracts.pending import PendingActAdvanced
from shared.db.transaction import RequiredApproval, Transaction
from shared.http.app_state import service_state
from shared.http.bodies.reading import BodyRule, LimitedRequest
from shared.http.errors.problems import problem
from shared.http.responses.views import SubjectOut, View, response_example
from shared.http.responses.withheld_actions import SentenceOut, WithheldActions, WithheldOut
from shared.http.state import state_of
from shared.kernel.actor import Actor, subject_of
from shared.kernel.ids import new_id
from shared.kernel.lifecycle import NotAllowedNow
from shared.kernel.pending import (
    APPROVAL_WORKING_DAYS,
    ApprovalQuestion,
    ApprovalRequest,
    AwaitsSecondOfficer,
    ChangedSince,
    PendingAction,
    PendingStatus,
    SecondOfficerNeeded,
)
from shared.kernel.text import Text
from shared.kernel.time_limits import end_of, working_days_after
from shared.logs import request_id
from shared.stores.acts import record_audit_entry
from shared.stores.approvals import pending
from shared.stores.approvals.pending import PendingRequest
from shared.stores.rulebook.rulebooks import rulebook_in_force

_STORED_HEADERS = ("content-type", "content-disposition")
_EXAMPLE_ID = "pnd_01a2b028712d7256ba918a3e336d1a5d"


class PendingChangeOut(View):
    """A field or rule that a request pending approval would change, with its old and new value."""

    name: SentenceOut | str
    old: SentenceOut | str | None
    new: SentenceOut | str | None


class PendingActOut(View):
    """A request that takes effect only after a second officer approves it."""

    model_config = response_example(
        {
            "id": _EXAMPLE_ID,
            "object": "pending_act",
            "url": f"https://gongyue.example/v1/membership-pending-acts/{_EXAMPLE_ID}",
            "status": "waiting",
            "title": {"zh": "任命王芳", "en": "Appoint 王芳"},
            "changes": [{"name": "roles", "old": None, "new": "registrar"}],
            "about": ["officers"],
            "entered": None,
            "entered_by": {"issuer": "https://issuer.example", "sub": "li"},
            "created_at": "2027-03-01T02:00:00Z",
            "lapses_at": "2027-03-15T16:00:00Z",
            "alone_from": None,
            "decided_by": None,
            "decided_at": None,
            "reasons": None,
            "allowed_actions": ["agreement", "declining"],
            "withheld_actions": [],
            "author_dismissed": False,
        }
    )

    id: str
    object: Literal["pending_act"] = "pending_act"
    url: str
    status: PendingStatus
    title: SentenceOut
    changes: list[PendingChangeOut]
    about: Annotated[
        list[str],
        Field(description="The resources that the request affects, as paths relative to `/v1`."),
    ]
    entered: Annotated[
        dict[str, Any] | None,
        Field(
            description="The JSON body of the submitted request. Omitted from lists, and deleted 30 days after the decision."
        ),
    ] = None
    entered_by: SubjectOut
    created_at: datetime
    lapses_at: datetime
    alone_from: Annotated[
        datetime | None,
        Field(
            description="When the author may approve the request alone. Set only if no other officer was eligible to decide."
        ),
    ]
    decided_by: SubjectOut | None
    decided_at: datetime | None
    reasons: str | None
    allowed_actions: list[str]
    withheld_actions: WithheldActions = ()
    author_dismissed: Annotated[
        bool,
        Field(
            description="True if the request is still pending and its author has lost a role since submitting it. Always false if roles come from your own identity provider."
        ),
    ] = False


PENDING_APPROVAL: Any = {
    202: {
        "model": PendingActOut,
        "description": "The request is pending approval by a second officer.",
        "headers": {
            "Location": {
                "description": "The URL of the pending request.",
                "schema": {"type": "string", "format": "uri"},
            }
        },
    }
}
"""The OpenAPI ``responses`` for a route that returns 202 when the request needs a second officer's approval.

Other routes return 409 ``awaits_second_officer``, because their clients take any success status to mean "done".
"""


async def store_for_approval(
    request: LimitedRequest, route: Any, rule: BodyRule, required: RequiredApproval
) -> Response:
    """Roll back the request that has just run, and store it for approval by a second officer.

    If another officer has already submitted an identical request, this one counts as the approval, and the stored
    request is run.
    """
    tx = state_of(request).transaction
    actor = state_of(request).actor
    stored = await as_pending(request, route.name, rule)

    before_lock = await pending.find_by_digest(tx, stored.digest, lock=False)
    await tx.rollback()
    approval = await pending.find_by_digest(tx, stored.digest, lock=True)

    if approval is not None and approval.status is PendingStatus.DONE and approval != before_lock:
        # The same request was approved while this one waited for the lock.
        raise NotAllowedNow(state=approval.status.value, allowed_actions=[])

    if (
        approval is None
        or approval.status is not PendingStatus.WAITING
        or approval.lapses_at <= tx.now
    ):
        approval = await _create_approval_request(request, tx, stored, required)
    elif approval.entered_by != actor.subject:
        return await approve_and_run(request, tx, approval)
    elif approval.question != required.question:
        # The author has repeated the request, and it would now make other changes.
        await _update_question(tx, approval, required.question)

    view = approval_request_view(request, approval, set(), tx.now)
    # A route that does not document 202 reports the wait as an error.
    if 202 in route.responses:
        response: Response = JSONResponse(view.model_dump(mode="json"), 202)
    else:
        response = problem(request, AwaitsSecondOfficer(url=view.url))
    response.headers["Location"] = view.url
    return response


async def as_pending(request: LimitedRequest, operation: str, rule: BodyRule) -> PendingRequest:
    """Return the request as it is stored until its approval. A form is stored as an upload of the plain file."""
    if upload := state_of(request).upload:
        upload.file.seek(0)
        body = upload.file.read()
    else:
        body = await request.body()

    hashed_body = body
    if body and rule.is_json:  # key order must not affect the digest
        hashed_body = json.dumps(await request.json(), sort_keys=True, default=str).encode()

    headers = {name: request.headers[name] for name in _STORED_HEADERS if name in request.headers}
    if request.form_upload:
        headers["content-type"] = request.content_type

    path = request.url.path
    query = request.url.query
    return PendingRequest(
        digest=hashlib.sha256(f"{operation} {path}?{query}\n".encode() + hashed_body).hexdigest(),
        operation=operation,
        path=path,
        query=query,
        headers=headers,
        body=body,
    )


async def _create_approval_request(
    request: Request, tx: Transaction, stored: PendingRequest, required: RequiredApproval
) -> ApprovalRequest:
    """Save a new approval request with its deadline, and notify the officers who can decide it.

    If no other officer can decide and the change allows it (``slow_if_alone``), the author may approve it alone during
    a second period of the same length.
    """
    question = required.question
    actor = state_of(request).actor
    rulebook = await rulebook_in_force(tx)
    last_day = working_days_after(
        tx.today, APPROVAL_WORKING_DAYS, rulebook.countries, rulebook.days
    )

    approval = ApprovalRequest(
        id=new_id("pnd"),
        question=question,
        about=_affected_resources(request, stored.path, question),
        entered_by=subject_of(actor),
        entered_as=sorted(actor.roles),
        created_at=tx.now,
        lapses_at=end_of(last_day, tx.zone),
    )
    if question.slow_if_alone and not await pending.can_another_decide(tx, approval):
        last_day_alone = working_days_after(
            last_day, APPROVAL_WORKING_DAYS, rulebook.countries, rulebook.days
        )
        approval.alone_from = approval.lapses_at
        approval.lapses_at = end_of(last_day_alone, tx.zone)

    await pending.save_approval_request(tx, approval, stored)
    await pending.publish_approval_status(tx, approval_event_of(request), approval)
    await tx.publish(*required.events)
    return approval


def _affected_resources(request: Request, path: str, question: ApprovalQuestion) -> list[str]:
    """Return the collection, record and members that a request affects, as paths relative to ``/v1``."""
    collection, *segments = path.removeprefix("/v1/").split("/")
    resources = [collection]
    if request.path_params:
        resources.append(f"{collection}/{segments[0]}")
    resources += [f"members/{member_id}" for member_id in question.members]
    return list(dict.fromkeys(resources))


async def _update_question(
    tx: Transaction, approval: ApprovalRequest, question: ApprovalQuestion
) -> None:
    approval.question = question
    approval.version += 1
    await pending.save_approval_request(tx, approval)


async def check_action(
    request: Request, tx: Transaction, approval: ApprovalRequest, action: str
) -> None:
    """Raise an error if the caller may not approve, decline or retract (``action``) the pending request."""
    actor = state_of(request).actor
    represented = service_state(request.app).service.represented
    represented_ids = await pending.members_represented_by(tx, represented, actor, [approval])
    approval.check(action, actor, represented_ids, tx.now)


async def approve_and_run(request: Request, tx: Transaction, approval: ApprovalRequest) -> Response:
    """Approve a pending request as the caller, run it as its author, and return its response.

    Errors raised by the stored request propagate. If its effect has changed since it was submitted, only the updated
    description of the changes is saved, and the response is the ``ChangedSince`` error.
    """
    service = service_state(request.app).service
    actor = state_of(request).actor

    await check_action(request, tx, approval, PendingAction.AGREEMENT)
    if actor.subject == approval.entered_by and await pending.can_another_decide(tx, approval):
        raise SecondOfficerNeeded  # another officer has become eligible to decide

    approval.settle(PendingAction.AGREEMENT, actor, tx.now)
    tx.approval = approval

    author = Actor(approval.entered_by, frozenset(approval.entered_as))
    stored = await pending.find_request(tx, approval)
    if stored is None:
        raise LookupError(f"the request of {approval.id} is missing")
    route = next(route for route in request.app.routes if route.name == stored.operation)
    response: Response = await route.run_approved(request, stored, author)

    if tx.approval_request is not None:  # the change differs from the approved one
        question = tx.approval_request.question
        await tx.rollback()
        reloaded, _ = await pending.get_approval_request(tx, approval.id, actor)
        if reloaded.status is PendingStatus.WAITING:
            await _update_question(tx, reloaded, question)
        # Commit the new description, but write no audit entry and store no idempotent response.
        state_of(request).failed_after_approval = True
        return problem(request, ChangedSince(url=_url_of(request, approval)))

    await pending.save_approval_request(tx, approval)
    await pending.publish_approval_status(tx, approval_event_of(request), approval)

    state_of(request).changed = urlsplit(response.headers.get("Location", "")).path or stored.path
    if service.records_acts:
        await record_audit_entry(
            tx,
            author,
            operation=stored.operation,
            resource=state_of(request).changed,
            request_id=request_id.get(),
        )
    return response


def _url_of(request: Request, approval: ApprovalRequest) -> str:
    state = service_state(request.app)
    return f"{state.public_url}/v1/{state.service.name}-pending-acts/{approval.id}"


def approval_request_view(
    request: Request,
    approval: ApprovalRequest,
    represented_ids: set[str],
    now: datetime,
    *,
    author_dismissed: bool = False,
) -> PendingActOut:
    """Build the response model for a request pending approval, including the actions available to the caller.

    ``represented_ids`` contains the ids of the members that the caller represents. ``author_dismissed`` means that the
    author has lost a role since submitting the request.
    """
    allowed, withheld = approval.actions_of(state_of(request).actor, represented_ids, now)
    is_officer = bool(state_of(request).actor.roles)  # members can read public pending requests too

    return PendingActOut.from_row(
        approval,
        object="pending_act",
        url=_url_of(request, approval),
        title=_serialize_text(approval.question.title),
        changes=[
            {
                "name": _serialize_text(change.name),
                "old": _serialize_text(change.old),
                "new": _serialize_text(change.new),
            }
            for change in approval.question.changes
            # Members do not see which case a person is appointed to.
            if is_officer or change.name != "only_case"
        ],
        reasons=approval.reasons if is_officer else None,
        entered=None,
        entered_by=SubjectOut.of(approval.entered_by),
        decided_by=SubjectOut.of(approval.decided_by) if approval.decided_by else None,
        allowed_actions=allowed,
        author_dismissed=author_dismissed,
        withheld_actions=WithheldOut.all_of(withheld),
    )


def _serialize_text(value: Text | str | None) -> object:
    return value._asdict() if isinstance(value, Text) else value


def approval_event_of(request: Request) -> type[PendingActAdvanced]:
    """Return the event with which this service announces its approval requests."""
    service = service_state(request.app).service
    if service.pending_event is None:
        raise TypeError(f"{service.name} requires an approval, but declares no pending_event")
    return service.pending_event
