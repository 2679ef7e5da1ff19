"""Conflicts of interest, stand-ins, and reassignment when an officer leaves (Art. 21, 22).

A person who mediates for a unit cannot see its reports and cases, and an officer of its case cannot see its disputes.
A stand-in takes over a matter with its deadlines unchanged.
"""

from collections.abc import Sequence
from dataclasses import replace
from hashlib import sha256
from typing import Any, Literal, TypeVar

from sqlalchemy import Row

from services.cases.docket.domain.acts import Takeover
from services.cases.docket.domain.allowed_actions import Steps
from services.cases.docket.domain.lifecycle import (
    ASSESSMENT,
    DISPUTE,
    PROCEDURES,
    REPORT,
    VIOLATION_CASE,
    Action,
    Capacity,
    DisputeStatus,
    Procedure,
    procedure_of,
)
from services.cases.docket.domain.matter import Matter
from services.cases.docket.store.alerts import conflicts_by
from services.cases.docket.store.matters import (
    POOL,
    delete_participant,
    get_matter,
    lock_matter,
    save_matter,
)
from services.cases.docket.store.outsiders import has_represented, named_for_judging, taken_on_by
from services.cases.docket.usecases.alerts import notify_officers
from services.cases.docket.usecases.docket import Content, capacities_of, join, leave, rejoin
from services.cases.officers.errors import RepresentsUnit
from services.cases.officers.store import (
    is_told,
    matters_left_at,
    mediations_of,
    own_recusal,
    recuse_from_unit,
    take_back,
)
from shared.contracts.cases import ColleagueSteppedIn, OutsiderAwaited, WorkReturned
from shared.contracts.membership import OfficerChanged
from shared.db.officers import OfficerCopy, copy_of, get_copy, save_officer_copy
from shared.db.transaction import Transaction
from shared.kernel.actor import Actor, Role, Subject, subject_of
from shared.kernel.addresses import is_mail_address
from shared.kernel.errors import NotFound
from shared.kernel.ids import new_id
from shared.kernel.terms import civil_day


async def follow_officer(tx: Transaction, event: OfficerChanged) -> None:
    """Update the copy. What the person can no longer do goes back to all officers of the role, with its last days.

    They hear of it also if nothing was open, so that the notice says nothing about files that are hidden from one of them.
    """
    subject = Subject(event.subject_issuer, event.subject_sub)
    before = await copy_of(tx, subject)
    await save_officer_copy(tx, event)
    after = await get_copy(tx, subject)
    lost = set[str]()
    if before is not None and before.roles is not None and after.roles is not None:
        lost = set(before.roles) - set(after.roles)
    for matter_id in await taken_on_by(tx, subject):
        is_unknown = after.roles is None and not (before and before.only_case == matter_id)
        if not is_unknown and not may_handle(matter_id, after):
            matter = await leave(tx, await lock_matter(tx, matter_id), str(subject))
            if matter.procedure is DISPUTE:
                await join(tx, matter, POOL, Capacity.MEDIATOR_POOL)
            lost.add(_role_for(matter_id))
    for role in ("case_officer", "mediator"):
        if role in lost:
            await tx.publish(WorkReturned(occasion=f"{role}_{tx.event_id}", role=role))


def may_handle(matter_id: str, officer: OfficerCopy) -> bool:
    """True if a person in the copy of the officers can work on the matter."""
    return matter_id == officer.only_case or _role_for(matter_id) in (officer.roles or ())


def _role_for(matter_id: str) -> Role:
    return Role.MEDIATOR if procedure_of(matter_id) is DISPUTE else Role.CASE_OFFICER


async def call_outsiders(tx: Transaction) -> int:
    """Write once to each person from outside for each step for which the case waits. Always returns 0."""
    for named in await named_for_judging(tx):
        subject = Subject.parse(named.subject)
        actor = Actor(subject, only_case=named.only_case)
        try:
            matter = await get_matter(tx, named.only_case, actor)
        except NotFound:
            continue
        steps = Steps(matter, capacities_of(matter, actor), tx.now, subject, is_from_outside=True)
        step, latest = steps.next_among(steps.possible()), matter.entries[-1]
        is_at_it = latest.subject == subject and civil_day(latest.entered_at, tx.zone) == tx.today
        if step is None or is_at_it or not is_mail_address(named.account or ""):
            continue
        rounds = sum(entry.action is Action.RETURNING for entry in matter.entries)
        payload = f"{matter.id} {named.account} {matter.status} {rounds} {step}"
        turn_id = f"trn_{sha256(payload.encode()).hexdigest()[:32]}"
        if not await is_told(tx, turn_id):
            await tx.publish(OutsiderAwaited(turn_id=turn_id, email=named.account))
    return 0


OTHER_SIDE = {
    DISPUTE: (REPORT, VIOLATION_CASE, ASSESSMENT),
    VIOLATION_CASE: (DISPUTE,),
}


async def declare_conflict(tx: Transaction, actor: Actor, unit: str, reason: str) -> Row[Any]:
    """Hide every file that involves ``unit`` from the calling officer or mediator.

    Other mediators can then take over the person's mediations.
    """
    subject = subject_of(actor)
    recusal_id = await recuse_from_unit(tx, subject, unit, list(PROCEDURES), reason)
    for matter_id in await matters_left_at(tx, subject, tx.now):
        if procedure_of(matter_id) is DISPUTE:
            matter = await lock_matter(tx, matter_id)
            if matter.status is DisputeStatus.MEDIATION:
                await join(tx, matter, POOL, Capacity.MEDIATOR_POOL)
    return await own_recusal(tx, subject, recusal_id)


async def take_conflict_back(tx: Transaction, actor: Actor, recusal_id: str, because: str) -> None:
    """End a recusal from a unit that was named by mistake. Raises NotFound.

    The person takes part again in the open matters in which nobody has taken over. The reason is kept, and other officers read
    it when the person takes on a case of this unit.
    """
    subject = subject_of(actor)
    since = await take_back(tx, subject, recusal_id, because)
    if since is None:
        raise NotFound
    for matter_id in await matters_left_at(tx, subject, since):
        matter = await lock_matter(tx, matter_id)
        (before,) = (p for p in matter.participants if p.holder == str(subject))
        is_over = matter.procedure.is_final(matter.status)
        if not is_over and not matter.holders_of(before.capacity):
            await delete_participant(tx, matter_id, POOL)
            await rejoin(tx, matter, before)


async def check_represents_none(tx: Transaction, subject: Subject, matter_id: str) -> None:
    """Raises RepresentsUnit. A declaration that there is no conflict of interest does not outweigh a mandate."""
    if await has_represented(tx, subject, matter_id):
        raise RepresentsUnit


async def alert_to_mandates(tx: Transaction, representative_ids: Sequence[str]) -> None:
    """Tell an officer whom a unit of their matter has appointed, and the colleagues.

    Nobody is removed: a unit can appoint anybody, and could otherwise evict every officer.
    """
    for matter_id, holder in await conflicts_by(tx, representative_ids):
        is_dispute = procedure_of(matter_id) is DISPUTE
        role: Literal["mediator", "case_officer"] = "mediator" if is_dispute else "case_officer"
        await notify_officers(tx, "mandate_received", [matter_id], Subject.parse(holder), role=role)


async def separate_sides(
    tx: Transaction, subject: Subject, procedure: Procedure, units: list[str]
) -> None:
    """Keep mediation and enforcement apart after an assignment.

    ``procedure``: the kind of matter to which the person is assigned. Matters of the other side that involve ``units`` are
    hidden.
    """
    kinds = [other.prefix for other in OTHER_SIDE[procedure]]
    for unit in units:
        await recuse_from_unit(tx, subject, unit, kinds, f"assigned to a {procedure.name}")


T = TypeVar("T", bound=Takeover)


def naming_both(content: Content[T], matter: Matter, capacity: Capacity, by: Subject) -> Content[T]:
    """The content of an assignment, with the two persons if it replaces a colleague."""
    for former in map(Subject.parse, matter.holders_of(capacity)):
        if former != by:
            payload = replace(content.payload, taken_over_from=former, taken_over_by=by)
            return replace(content, payload=payload)
    return content


async def step_in(tx: Transaction, matter: Matter, capacity: Capacity, person: Subject) -> Matter:
    """Give ``capacity`` to a person, who may have had it before. Who loses it is told. Raises HasAnotherCapacity."""
    for holder in matter.holders_of(capacity):
        if holder != str(person):
            matter = await leave(tx, matter, holder)
            await _tell(tx, Subject.parse(holder), matter, stand_in="found")
    before = next((p for p in matter.participants if p.holder == str(person)), None)
    if before and before.capacity is capacity:
        return await rejoin(tx, matter, before)
    return await join(tx, matter, str(person), capacity)


async def seek_stand_ins(tx: Transaction, mediator: Subject) -> None:
    """Show a person's mediations to all mediators, as far as they see one that nobody has taken on.

    They need the names of the parties to declare that they have no conflict. The person stays until one of them takes over.
    """
    for row in await mediations_of(tx, mediator):
        matter = await lock_matter(tx, row.id)
        is_own = matter.holders_of(Capacity.MEDIATOR) == [str(mediator)]
        is_shown = matter.holders_of(Capacity.MEDIATOR_POOL)
        if matter.status is DisputeStatus.MEDIATION and is_own and not is_shown:
            matter = await join(tx, matter, POOL, Capacity.MEDIATOR_POOL)
            await save_matter(tx, matter)  # so that it is news in the morning
            await _tell(tx, mediator, matter, stand_in="sought")


async def _tell(
    tx: Transaction, person: Subject, matter: Matter, *, stand_in: Literal["sought", "found"]
) -> None:
    known = await copy_of(tx, person)
    if known and is_mail_address(known.account):
        await tx.publish(
            ColleagueSteppedIn(
                turn_id=new_id("trn"),
                email=known.account,
                kind="disputes" if matter.procedure is DISPUTE else "violation-cases",
                matter_id=matter.id,
                stand_in=stand_in,
            )
        )
