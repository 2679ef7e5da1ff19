"""Routes under ``/v1/workloads`` and ``/v1/recusals``.

An officer's workload is visible to colleagues so that they can take it over. Recusals are private.
"""

from collections.abc import Iterator
from datetime import date
from typing import Annotated, Any, Literal

from fastapi import APIRouter, Depends
from pydantic import Field

from services.cases.docket.api import CurrentContext
from services.cases.docket.domain.allowed_actions import ActionEvaluator
from services.cases.docket.domain.lifecycle import Capacity, Procedure
from services.cases.docket.domain.procedures import DISPUTE, VIOLATION_CASE
from services.cases.docket.schemas.views import MatterOut
from services.cases.docket.store.alerts import count_conflicts_of_mediator
from services.cases.docket.store.allowed_actions import matter_from_row
from services.cases.docket.usecases.docket import capacities_of
from services.cases.officers.schemas import DeclareConflict, RecusalOut, TakeConflictBack
from services.cases.officers.store import OWN_RECUSALS, assigned_matters, get_subject, mediations_of
from services.cases.officers.usecases import declare_conflict, seek_stand_ins, withdraw_conflict
from shared.http.access.rules import role
from shared.http.dependencies import id_path
from shared.http.lists.paging import CurrentPager, Page
from shared.http.responses.views import View
from shared.http.route import ServiceRoute
from shared.kernel.actor import Actor, Role, Subject, subject_of

STAND_IN_REQUESTER_ROLES = (Role.SECRETARY, Role.REGISTRAR)
"""The roles that may request stand-ins for a mediator.

Mediators are excluded, because they could use a request to see the parties of a colleague's mediations.
"""

COLLEAGUES = role(*STAND_IN_REQUESTER_ROLES, Role.CASE_OFFICER, Role.MEDIATOR)
OfficerId = Annotated[str, id_path("ofc")]

router = APIRouter(
    prefix="/v1/workloads", tags=["Stand in for a colleague"], route_class=ServiceRoute
)


class TakenOnOut(View):
    """A matter assigned to a colleague, with the colleague's capacity (role) in it."""

    matter: MatterOut
    capacity: Capacity
    can_take_over: Annotated[
        bool,
        Field(description="Whether you can take over the matter through its `assignment` route."),
    ]


class WorkloadOut(View):
    """The violation cases and mediations assigned to one officer.

    Reports, inspections and circulars are not listed, because they are shared by everyone with the relevant role.
    """

    taken_on: Annotated[
        list[TakenOnOut],
        Field(description="The officer's open cases and mediations that are visible to you."),
    ]
    mediations_due_on: Annotated[
        list[date] | None,
        Field(
            description="The deadline of each of the officer's mediations. Shown only to secretaries, registrars and mediators."
        ),
    ]
    allowed_actions: list[Literal["stand-in-search"]]
    mediations_with_conflict: Annotated[
        int | None,
        Field(
            description="The number of mediations in which a party has appointed this officer as its representative. Hidden from registrars, who could identify the party from the mandates that they can read."
        ),
    ] = None


@router.get(
    "/{officer_id}", dependencies=[Depends(COLLEAGUES)], summary="Get an officer's workload"
)
async def read_workload(officer_id: OfficerId, ctx: CurrentContext) -> WorkloadOut:
    """Returns the open violation cases and mediations assigned to an officer. Get the `officer_id` from
    `GET /v1/officers`.
    """
    actor = ctx.actor
    officer = await get_subject(ctx.db, officer_id)

    taken_on = list[TakenOnOut]()
    for procedure, required_role in ((VIOLATION_CASE, Role.CASE_OFFICER), (DISPUTE, Role.MEDIATOR)):
        if actor.has(required_role):
            for row in await assigned_matters(ctx.db, officer, procedure, actor):
                taken_on += _workload_items(row, procedure, officer, actor, ctx.url)

    # Recusals do not filter these dates, because a date that disappeared would reveal the party.
    mediations = await mediations_of(ctx.db, officer)
    # ``is_sought``: the mediation is already offered to all mediators, so that one can take it over.
    all_stand_ins_requested = all(mediation.is_sought for mediation in mediations)
    can_request_stand_ins = actor.has(*STAND_IN_REQUESTER_ROLES) and not all_stand_ins_requested
    sees_due_dates = actor.has(*STAND_IN_REQUESTER_ROLES, Role.MEDIATOR)
    # A registrar could identify the party from the mandates that they can read.
    sees_conflicts = sees_due_dates and not actor.has(Role.REGISTRAR)
    conflicts = await count_conflicts_of_mediator(ctx.db, str(officer))

    return WorkloadOut(
        mediations_with_conflict=conflicts if sees_conflicts else None,
        taken_on=taken_on,
        mediations_due_on=sorted(mediation.due_on for mediation in mediations)
        if sees_due_dates
        else None,
        allowed_actions=["stand-in-search"] if can_request_stand_ins else [],
    )


@router.post(
    "/{officer_id}/stand-in-search",
    status_code=204,
    dependencies=[Depends(role(*STAND_IN_REQUESTER_ROLES, seen_by=COLLEAGUES))],
    summary="Ask other mediators to take over a mediator's disputes",
)
async def seek_stand_in(officer_id: OfficerId, ctx: CurrentContext) -> None:
    """Offers this mediator's mediations to the other mediators, who can then see the parties and take over each dispute
    through its `assignment` route.

    The mediator is notified and stays assigned until replaced. They can cancel the request by assigning themselves to
    the mediation again.
    """
    await seek_stand_ins(ctx.tx, await get_subject(ctx.tx, officer_id))


def _workload_items(
    row: Any, procedure: Procedure, officer: Subject, actor: Actor, url: str
) -> Iterator[TakenOnOut]:
    """Yield a workload item for each capacity that ``officer`` has in a matter, as the caller ``actor`` sees it."""
    matter = matter_from_row(row, procedure)
    caller = subject_of(actor)
    # Whether the caller brought the accusation in this case or a joined one, and so may not judge it.
    accused_in_file = procedure is VIOLATION_CASE and row.accused_in_file
    evaluator = ActionEvaluator(
        matter,
        capacities_of(matter, actor),
        row.now,
        caller,
        accused_in_file=accused_in_file,
        today=row.today,
    )

    for capacity in matter.capacities_of([str(officer)]):
        yield TakenOnOut(
            matter=MatterOut.of(row, procedure, actor, url),
            capacity=capacity,
            can_take_over=officer != caller and evaluator.can_take(capacity),
        )


recusals_router = APIRouter(
    prefix="/v1/recusals",
    tags=["Declare a conflict of interest"],
    dependencies=[Depends(role(Role.CASE_OFFICER, Role.MEDIATOR))],
    route_class=ServiceRoute,
)


@recusals_router.get("", summary="List your conflict-of-interest declarations")
async def list_recusals(ctx: CurrentContext, pager: CurrentPager) -> Page[RecusalOut]:
    """Lists your recusals from units, which hide those units' matters from you. Recusals caused by a respondent's
    challenge are omitted, because they would reveal the case.
    """
    return await pager.page(ctx.db, OWN_RECUSALS, RecusalOut.of, subject=ctx.actor.subject)


@recusals_router.post("", status_code=201, summary="Declare a conflict of interest")
async def declare_recusal(body: DeclareConflict, ctx: CurrentContext) -> RecusalOut:
    """Declares a conflict of interest with a unit. All case files that involve the unit are then hidden from you. If
    you chose the wrong unit, withdraw the declaration.
    """
    return RecusalOut.of(await declare_conflict(ctx.tx, ctx.actor, body.unit, body.reason))


@recusals_router.post(
    "/{id}/withdrawal", status_code=204, summary="Withdraw a conflict-of-interest declaration"
)
async def take_back_recusal(
    id: Annotated[str, id_path("rec")], body: TakeConflictBack, ctx: CurrentContext
) -> None:
    """Withdraws a declaration that named the wrong unit. You are reassigned to the unit's cases, except those that a
    colleague has taken over.

    The reason remains in your list of recusals. Other officers can read it in every case of this unit that you take on.
    """
    await withdraw_conflict(ctx.tx, ctx.actor, id, body.reason)
