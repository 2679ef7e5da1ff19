"""``/v1/workloads`` and ``/v1/recusals``. Colleagues see a workload so that they can take it over; recusals are private."""

from collections.abc import Iterator
from datetime import date
from typing import Annotated, Any, Literal

from fastapi import APIRouter, Depends
from pydantic import Field

from services.cases.docket.api import CurrentContext
from services.cases.docket.domain.allowed_actions import Steps
from services.cases.docket.domain.lifecycle import DISPUTE, VIOLATION_CASE, Capacity, Procedure
from services.cases.docket.schemas.views import MatterOut
from services.cases.docket.store.alerts import count_conflicts_of_mediator
from services.cases.docket.store.allowed_actions import matter_in
from services.cases.docket.usecases.docket import capacities_of
from services.cases.officers.schemas import DeclareConflict, RecusalOut, TakeConflictBack
from services.cases.officers.store import OWN, get_subject, matters_of, mediations_of
from services.cases.officers.usecases import declare_conflict, seek_stand_ins, take_conflict_back
from shared.http.access import role
from shared.http.dependencies import id_path
from shared.http.paging import CurrentPager, Page
from shared.http.route import ServiceRoute
from shared.http.views import View
from shared.kernel.actor import Actor, Role, Subject, subject_of

SEEKERS = (Role.SECRETARY, Role.REGISTRAR)
"""Who can look for stand-ins. A mediator cannot: it would show the parties of colleagues to this very person."""

COLLEAGUES = role(*SEEKERS, Role.CASE_OFFICER, Role.MEDIATOR)
OfficerId = Annotated[str, id_path("ofc")]

router = APIRouter(
    prefix="/v1/workloads", tags=["Stand in for a colleague"], route_class=ServiceRoute
)


class TakenOnOut(View):
    """A matter, and the capacity that the colleague has in it."""

    matter: MatterOut
    capacity: Capacity
    can_take_over: Annotated[bool, Field(description="Whether you can, by its `assignment`.")]


class WorkloadOut(View):
    """What one person has taken on. Reports, inspections and circulars belong to all who have the role."""

    taken_on: Annotated[
        list[TakenOnOut], Field(description="The open cases and mediations that you can see.")
    ]
    mediations_due_on: Annotated[
        list[date] | None,
        Field(description="For secretaries, registrars and mediators: each mediation's last day."),
    ]
    allowed_actions: list[Literal["stand-in-search"]]
    mediations_with_conflict: Annotated[
        int | None,
        Field(
            description="The number of mediations in which a party has appointed this person. Not for registrars: they can read mandates, and would learn the party."
        ),
    ] = None


@router.get("/{officer_id}", dependencies=[Depends(COLLEAGUES)], summary="A colleague's matters")
async def read_workload(officer_id: OfficerId, ctx: CurrentContext) -> WorkloadOut:
    """`officer_id` is from `GET /v1/officers`."""
    actor, person = ctx.actor, await get_subject(ctx.db, officer_id)
    taken_on = list[TakenOnOut]()
    for procedure, needed in ((VIOLATION_CASE, Role.CASE_OFFICER), (DISPUTE, Role.MEDIATOR)):
        for row in await matters_of(ctx.db, person, procedure, actor) if actor.has(needed) else ():
            taken_on += _shown(row, procedure, person, actor, ctx.url)
    # A recusal hides none of these days. One that vanished would show who the party is.
    mediations = await mediations_of(ctx.db, person)
    can_seek = actor.has(*SEEKERS) and not all(one.is_sought for one in mediations)
    sees_days = actor.has(*SEEKERS, Role.MEDIATOR)
    sees_conflicts = sees_days and not actor.has(Role.REGISTRAR)
    conflicts = await count_conflicts_of_mediator(ctx.db, str(person))
    return WorkloadOut(
        mediations_with_conflict=conflicts if sees_conflicts else None,
        taken_on=taken_on,
        mediations_due_on=sorted(one.due_on for one in mediations) if sees_days else None,
        allowed_actions=["stand-in-search"] if can_seek else [],
    )


@router.post(
    "/{officer_id}/stand-in-search",
    status_code=204,
    dependencies=[Depends(role(*SEEKERS, seen_by=COLLEAGUES))],
    summary="Look for stand-ins for a mediator",
)
async def seek_stand_in(officer_id: OfficerId, ctx: CurrentContext) -> None:
    """The other mediators see the parties of this person's mediations, and can take each over by its `assignment`.

    The person is told, stays the mediator until then, and can end the search by taking the mediation on again.
    """
    await seek_stand_ins(ctx.tx, await get_subject(ctx.tx, officer_id))


def _shown(
    row: Any, procedure: Procedure, person: Subject, actor: Actor, url: str
) -> Iterator[TakenOnOut]:
    matter, caller = matter_in(row, procedure), subject_of(actor)
    accused = procedure is VIOLATION_CASE and row.accused_in_file
    steps = Steps(matter, capacities_of(matter, actor), row.now, caller, accused_in_file=accused)
    for capacity in matter.capacities_of([str(person)]):
        yield TakenOnOut(
            matter=MatterOut.of(row, procedure, actor, url),
            capacity=capacity,
            can_take_over=person != caller and steps.can_take(capacity),
        )


recusals_router = APIRouter(
    prefix="/v1/recusals",
    tags=["Declare a conflict of interest"],
    dependencies=[Depends(role(Role.CASE_OFFICER, Role.MEDIATOR))],
    route_class=ServiceRoute,
)


@recusals_router.get("", summary="List your recusals")
async def list_recusals(ctx: CurrentContext, pager: CurrentPager) -> Page[RecusalOut]:
    """The units whose files are hidden from you. Challenges by respondents are not listed, as they would reveal the file."""
    return await pager.page(ctx.db, OWN, RecusalOut.of, subject=ctx.actor.subject)


@recusals_router.post("", status_code=201, summary="Declare a conflict of interest")
async def declare_recusal(body: DeclareConflict, ctx: CurrentContext) -> RecusalOut:
    """All files that involve this unit are hidden from you. If you chose the wrong unit, take the declaration back."""
    return RecusalOut.of(await declare_conflict(ctx.tx, ctx.actor, body.unit, body.reason))


@recusals_router.post("/{id}/withdrawal", status_code=204, summary="Take back a declaration")
async def take_back_recusal(
    id: Annotated[str, id_path("rec")], body: TakeConflictBack, ctx: CurrentContext
) -> None:
    """Use it if you declared a conflict with the wrong unit. You then handle its cases again, unless a colleague has taken over.

    The list of your recusals keeps the reason. Other officers can read it in each case of this unit that you take on.
    """
    await take_conflict_back(ctx.tx, ctx.actor, id, body.reason)
