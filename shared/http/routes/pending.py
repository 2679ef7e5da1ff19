"""The ``/v1/<service>-pending-acts`` routes, where an officer approves or declines another officer's request."""

import json
from dataclasses import replace
from functools import cache
from typing import Annotated, Any

from fastapi import APIRouter, Depends, Query, Request, Response

from shared.db.rows import from_row
from shared.db.transaction import Reader, Transaction
from shared.http.access.rules import Access, role
from shared.http.app_state import service_state
from shared.http.declarations import declares
from shared.http.dependencies import CurrentActor, CurrentReader, CurrentTransaction, id_path
from shared.http.lists.paging import CurrentPager, Page
from shared.http.responses.etags import IfMatch, set_version
from shared.http.responses.views import request_example
from shared.http.route import ServiceRoute
from shared.http.routes.agenda import DeadlineFinder, agenda_router
from shared.http.state import state_of
from shared.http.strict import Body, Prose
from shared.http.writes.approvals import (
    PendingActOut,
    approval_event_of,
    approval_request_view,
    approve_and_run,
    check_action,
)
from shared.kernel.actor import TOKEN_ROLES, Actor, Role, Scope
from shared.kernel.agenda import AgendaQuery, UpcomingDeadline
from shared.kernel.headers import JSON, media_type_in
from shared.kernel.lifecycle import NotAllowedNow
from shared.kernel.pending import (
    DECIDING_ERRORS,
    ApprovalRequest,
    ChangedSince,
    NotYourAct,
    PendingAction,
)
from shared.stores.approvals import pending
from shared.stores.roster.mandates import Represented

_OFFICERS = role(*(TOKEN_ROLES - {Role.OPERATOR}))
OFFICERS = [Depends(_OFFICERS)]
READERS = [Depends(replace(_OFFICERS, scope=Scope.VOTE, partly=(Scope.CASES, Scope.CIRCULARS)))]
ActId = Annotated[str, id_path("pnd")]
About = Annotated[
    str | None,
    Query(
        max_length=100,
        description="Only requests that affect this resource, such as `members/mem_…`.",
    ),
]
Brief = Annotated[
    bool,
    Query(
        description=f"Return only the first {pending.BRIEF_ENTRIES} entries of `changes` and of `about`."
        " An invitation to all members has one for each member."
    ),
]


class DeclineAct(Body):
    """The reasons for declining a pending request. They are shown to the officer who submitted it."""

    model_config = request_example({"reasons": "申请人未提供营业执照。"})

    reasons: Prose


def agenda_with_approvals(
    service: str, allowed: Access, find_deadlines: DeadlineFinder, represented: Represented
) -> APIRouter:
    """Build the routes that list the caller's upcoming deadlines and, for officers, the requests pending approval.

    Officers who can approve requests, but whom ``allowed`` does not accept, see only those requests.
    """

    async def deadlines_and_approvals(
        db: Reader, actor: Actor, query: AgendaQuery
    ) -> list[UpcomingDeadline]:
        # Only officers have roles. ``persons`` admits callers as private persons, whatever their roles.
        is_allowed = not actor.roles or allowed.persons or actor.has(*allowed.roles)
        deadlines = [*await find_deadlines(db, actor, query)] if is_allowed else []
        # ``about`` asks for the deadlines of a single resource.
        if actor.roles and query.about is None:
            deadlines += await pending.approval_agenda_items(db, actor, service, represented)
        return deadlines

    deciders = {Role.SECRETARY, Role.REGISTRAR, Role.AUTHORITY}
    return agenda_router(
        service, replace(allowed, roles=allowed.roles | deciders), deadlines_and_approvals
    )


@cache
def approvals_router(service: str) -> APIRouter:
    """Build the routes to list, read, approve, decline and retract a service's requests pending approval."""
    router = APIRouter(
        prefix=f"/v1/{service}-pending-acts",
        tags=["Decide what needs two officers"],
        route_class=ServiceRoute,
    )

    @router.get(
        "",
        name=f"list_{service}_pending_acts",
        summary="List requests for two-person approval",
        dependencies=OFFICERS,
    )
    async def list_acts(
        request: Request,
        db: CurrentReader,
        actor: CurrentActor,
        pager: CurrentPager,
        waiting: Annotated[
            bool, Query(description="Only requests that have not been decided yet.")
        ] = False,
        about: About = None,
        brief: Brief = False,
    ) -> Page[PendingActOut]:
        """Lists the requests that you submitted or that your roles can approve, newest first."""
        if brief:
            statement = pending.BRIEF_WAITING if waiting else pending.BRIEF_ACTS
        else:
            statement = pending.WAITING if waiting else pending.VISIBLE_ACTS
        page: Page[Any] = await pager.page(
            db,
            statement,
            lambda row: (from_row(ApprovalRequest, row), row.now),
            **pending.visibility_params(actor, about),
        )

        # The caller may not decide a request about a member that they represent.
        represented = service_state(request.app).service.represented
        approvals = [approval for approval, _ in page.items]
        represented_ids = await pending.members_represented_by(db, represented, actor, approvals)
        orphaned_ids = await pending.ids_with_dismissed_author(db, approvals)

        items = [
            approval_request_view(
                request,
                approval,
                represented_ids,
                now,
                author_dismissed=approval.id in orphaned_ids,
            )
            for approval, now in page.items
        ]
        return Page(items=items, next_cursor=page.next_cursor)

    _add_read_route(router, service)
    _add_decision_routes(router, service)
    return router


def _add_read_route(router: APIRouter, service: str) -> None:
    @router.get(
        "/{act_id}",
        name=f"read_{service}_pending_act",
        summary="Get a request for two-person approval",
        dependencies=READERS,
    )
    async def read_act(
        act_id: ActId, request: Request, response: Response, db: CurrentReader
    ) -> PendingActOut:
        """Returns the changes that the request would make, and the submitted data. Members can also read a request if
        it was submitted when no other officer was eligible to decide.
        """
        actor = state_of(request).actor
        represented = service_state(request.app).service.represented
        approval, now = await pending.get_approval_request(db, act_id, actor)
        represented_ids = await pending.members_represented_by(db, represented, actor, [approval])
        author_dismissed = bool(await pending.ids_with_dismissed_author(db, [approval]))
        view = approval_request_view(
            request, approval, represented_ids, now, author_dismissed=author_dismissed
        )

        # Only officers see the body of the original HTTP request.
        stored = await pending.find_request(db, approval) if actor.roles else None
        if stored and stored.body and media_type_in(stored.headers.get("content-type")) == JSON:
            view.entered = json.loads(stored.body)

        set_version(response, approval.version)
        return view


def _add_decision_routes(router: APIRouter, service: str) -> None:
    """Add the routes that approve, decline and retract an approval request."""

    @router.post(
        "/{act_id}/agreement",
        name=f"agree_in_{service}",
        summary="Approve a colleague's request for two-person approval",
        dependencies=OFFICERS,
        response_model=PendingActOut,
    )
    @declares(NotAllowedNow, ChangedSince, *DECIDING_ERRORS, runs_approved=True)
    async def agree(
        act_id: ActId, request: Request, tx: CurrentTransaction, expected: IfMatch
    ) -> PendingActOut | Response:
        """Approves the request, which takes effect immediately, as submitted. If it can no longer be carried out, the
        response explains why and the request remains pending.
        """
        approval, _ = await pending.get_approval_request(tx, act_id, state_of(request).actor)
        expected.check(approval.version)

        approval_response = await approve_and_run(request, tx, approval)
        # `ChangedSince` is returned rather than raised, so that the updated description is committed.
        if approval_response.status_code >= 400:
            return approval_response
        return approval_request_view(request, approval, set(), tx.now)

    @router.post(
        "/{act_id}/declining",
        name=f"decline_in_{service}",
        summary="Decline a colleague's request for two-person approval",
        dependencies=OFFICERS,
        response_model=PendingActOut,
    )
    @declares(NotAllowedNow, *DECIDING_ERRORS)
    async def decline(
        act_id: ActId, body: DeclineAct, request: Request, tx: CurrentTransaction
    ) -> PendingActOut:
        """Declines the request, so that it never takes effect. The same request can be submitted again."""
        return await _close_approval_request(
            request, tx, act_id, PendingAction.DECLINING, body.reasons
        )

    @router.post(
        "/{act_id}/retraction",
        name=f"retract_in_{service}",
        summary="Retract your request for two-person approval",
        dependencies=OFFICERS,
        response_model=PendingActOut,
    )
    @declares(NotAllowedNow, NotYourAct)
    async def retract(act_id: ActId, request: Request, tx: CurrentTransaction) -> PendingActOut:
        """Withdraws a request that is pending approval. Only the officer who submitted it can do this."""
        return await _close_approval_request(
            request, tx, act_id, PendingAction.RETRACTION, reasons=None
        )


async def _close_approval_request(
    request: Request, tx: Transaction, act_id: str, action: PendingAction, reasons: str | None
) -> PendingActOut:
    """Decline or retract an approval request, and publish its new status."""
    approval, _ = await pending.get_approval_request(tx, act_id, state_of(request).actor)
    await check_action(request, tx, approval, action)

    approval.settle(action, state_of(request).actor, tx.now)
    approval.reasons = reasons
    await pending.save_approval_request(tx, approval)

    await pending.publish_approval_status(tx, approval_event_of(request), approval)
    return approval_request_view(request, approval, set(), tx.now)
