"""Use cases for conflicts of interest, stand-ins, and reassignment when an officer leaves (Art. 21, 22).

A person who mediates for a unit cannot see its reports and violation cases, and an officer assigned to its case cannot
see its disputes. Deadlines do not change when a stand-in takes over a matter.
"""

from collections.abc import Sequence
from dataclasses import replace
from hashlib import sha256
from typing import Any, Literal

from sqlalchemy import Row

from services.cases.docket.domain.acts import Takeover
from services.cases.docket.domain.allowed_actions import ActionEvaluator
from services.cases.docket.domain.lifecycle import Action, Capacity, DisputeStatus, Procedure
from services.cases.docket.domain.matter import Matter
from services.cases.docket.domain.procedures import (
    ASSESSMENT,
    DISPUTE,
    PROCEDURES,
    REPORT,
    VIOLATION_CASE,
    procedure_of,
)
from services.cases.docket.store.alerts import conflicts_by, is_notification_published
from services.cases.docket.store.matters import (
    POOL,
    delete_participant,
    get_matter,
    lock_matter,
    save_matter,
)
from services.cases.docket.store.outsiders import (
    matters_assigned_to,
    outsiders_due_to_judge,
)
from services.cases.docket.store.representatives import represents_a_party
from services.cases.docket.usecases.alerts import notify_officers
from services.cases.docket.usecases.docket import EntryContent, capacities_of, join, leave, rejoin
from services.cases.officers.errors import RepresentsUnit
from services.cases.officers.store import (
    matters_left_at,
    mediations_of,
    own_recusal,
    recuse_from_unit,
    withdraw_recusal,
)
from shared.contracts.cases import ColleagueSteppedIn, OutsiderAwaited, WorkReturned
from shared.contracts.membership_officers import OfficerChanged
from shared.db.transaction import Transaction
from shared.kernel.actor import Actor, Role, Subject, subject_of
from shared.kernel.addresses import is_mail_address
from shared.kernel.errors import NotFound
from shared.kernel.ids import new_id
from shared.kernel.time_limits import civil_day
from shared.stores.officers.officers import (
    OfficerCopy,
    find_officer_copy,
    get_officer_copy,
    save_officer_copy,
)


async def follow_officer(tx: Transaction, event: OfficerChanged) -> None:
    """Update the local copy of an officer, and unassign them from the matters that they may no longer handle.

    Those matters return to all officers with the relevant role, with unchanged deadlines. The officers are notified
    even if no matter was open, so that the notification reveals nothing about files that are hidden from one of them.
    """
    subject = Subject(event.subject_issuer, event.subject_sub)
    before = await find_officer_copy(tx, subject)
    await save_officer_copy(tx, event)
    after = await get_officer_copy(tx, subject)

    # ``roles`` is None if they come from an external identity provider.
    lost_roles = set[str]()
    if before is not None and before.roles is not None and after.roles is not None:
        lost_roles = set(before.roles) - set(after.roles)

    for matter_id in await matters_assigned_to(tx, subject):
        was_appointed_for_it = before is not None and before.only_case == matter_id
        is_access_unknown = after.roles is None and not was_appointed_for_it
        if not is_access_unknown and not may_handle(matter_id, after):
            matter = await leave(tx, await lock_matter(tx, matter_id), str(subject))
            if matter.status is DisputeStatus.MEDIATION:  # it may have ended before it was locked
                await join(tx, matter, POOL, Capacity.MEDIATOR_POOL)
            lost_roles.add(_role_for(matter_id))

    for role in ("case_officer", "mediator"):
        if role in lost_roles:
            await tx.publish(WorkReturned(occasion=f"{role}_{tx.event_id}", role=role))


def may_handle(matter_id: str, officer: OfficerCopy) -> bool:
    """Check whether an officer has the role needed to handle the matter, or was appointed specifically for it."""
    return matter_id == officer.only_case or _role_for(matter_id) in (officer.roles or ())


def _role_for(matter_id: str) -> Role:
    return Role.MEDIATOR if procedure_of(matter_id) is DISPUTE else Role.CASE_OFFICER


async def call_outsiders(tx: Transaction) -> int:
    """E-mail external decision-makers whose violation case awaits their action, once per pending step. Always return
    0.
    """
    for outsider in await outsiders_due_to_judge(tx):
        subject = Subject.parse(outsider.subject)
        actor = Actor(subject, only_case=outsider.only_case)
        try:
            matter = await get_matter(tx, outsider.only_case, actor)
        except NotFound:
            continue

        evaluator = ActionEvaluator(
            matter,
            capacities_of(matter, actor),
            tx.now,
            subject,
            is_from_outside=True,
            today=tx.today,
        )
        next_step = evaluator.next_among(evaluator.possible())
        latest_entry = matter.entries[-1]
        acted_today = (
            latest_entry.subject == subject
            and civil_day(latest_entry.entered_at, tx.zone) == tx.today
        )
        if next_step is None or acted_today or not is_mail_address(outsider.account or ""):
            continue

        # The same pending step always gets the same id, so it is announced only once.
        times_returned = sum(1 for entry in matter.entries if entry.action is Action.RETURNING)
        turn = f"{matter.id} {outsider.account} {matter.status} {times_returned} {next_step}"
        turn_id = f"trn_{sha256(turn.encode()).hexdigest()[:32]}"
        if not await is_notification_published(tx, turn_id):
            await tx.publish(OutsiderAwaited(turn_id=turn_id, email=outsider.account))
    return 0


INCOMPATIBLE_PROCEDURES = {
    DISPUTE: (REPORT, VIOLATION_CASE, ASSESSMENT),
    VIOLATION_CASE: (DISPUTE,),
}


async def declare_conflict(tx: Transaction, actor: Actor, unit: str, reason: str) -> Row[Any]:
    """Recuse the calling officer or mediator from every case file that involves ``unit``, and return the recusal.

    Other mediators can then take over the caller's mediations that involve the unit.
    """
    subject = subject_of(actor)
    recusal_id = await recuse_from_unit(tx, subject, unit, list(PROCEDURES), reason)
    await offer_left_mediations(tx, subject)
    return await own_recusal(tx, subject, recusal_id)


async def offer_left_mediations(tx: Transaction, subject: Subject) -> None:
    """Offer the mediations that a person has just left to the other mediators."""
    for matter_id in await matters_left_at(tx, subject, tx.now):
        if procedure_of(matter_id) is DISPUTE:
            matter = await lock_matter(tx, matter_id)
            if matter.status is DisputeStatus.MEDIATION:
                await join(tx, matter, POOL, Capacity.MEDIATOR_POOL)


async def withdraw_conflict(tx: Transaction, actor: Actor, recusal_id: str, because: str) -> None:
    """Withdraw a conflict-of-interest declaration that named the wrong unit. Raises ``NotFound`` if there is none.

    The caller is reassigned to the open matters that no colleague has taken over. The reason is stored, and is shown to
    other officers when the caller takes on a case of this unit.
    """
    subject = subject_of(actor)
    recused_at = await withdraw_recusal(tx, subject, recusal_id, because)
    if recused_at is None:
        raise NotFound

    for matter_id in await matters_left_at(tx, subject, recused_at):
        matter = await lock_matter(tx, matter_id)
        (participation,) = (
            participant for participant in matter.participants if participant.holder == str(subject)
        )
        is_over = matter.procedure.is_final(matter.status)
        if not is_over and not matter.holders_of(participation.capacity):
            # In a dispute, this hides the matter from the other mediators again.
            await delete_participant(tx, matter_id, POOL)
            await rejoin(tx, matter, participation)


async def check_not_representative(tx: Transaction, subject: Subject, matter_id: str) -> None:
    """Raise ``RepresentsUnit`` if the person represents a unit involved in the matter.

    This applies even if the person has declared that there is no conflict of interest.
    """
    if await represents_a_party(tx, subject, matter_id):
        raise RepresentsUnit


async def alert_to_mandates(tx: Transaction, representative_ids: Sequence[str]) -> None:
    """Notify an officer and their colleagues when a unit in one of the officer's matters appoints them as a
    representative.

    The officer stays assigned. A unit can appoint anyone, and could otherwise force every officer off its matter.
    """
    for matter_id, holder in await conflicts_by(tx, representative_ids):
        is_dispute = procedure_of(matter_id) is DISPUTE
        role: Literal["mediator", "case_officer"] = "mediator" if is_dispute else "case_officer"
        await notify_officers(tx, "mandate_received", [matter_id], Subject.parse(holder), role=role)


async def recuse_after_assignment(
    tx: Transaction, subject: Subject, procedure: Procedure, units: list[str]
) -> None:
    """Recuse a newly assigned person so that they cannot both mediate for ``units`` and handle their violation cases.

    ``procedure`` is the kind of matter to which the person was assigned. A mediator loses access to the units' reports,
    violation cases and assessments, and a case officer loses access to their disputes.
    """
    kinds = [other.prefix for other in INCOMPATIBLE_PROCEDURES[procedure]]
    for unit in units:
        await recuse_from_unit(tx, subject, unit, kinds, f"assigned to a {procedure.name}")


def with_takeover_details[T: Takeover](
    content: EntryContent[T], matter: Matter, capacity: Capacity, by: Subject
) -> EntryContent[T]:
    """Return an assignment's docket content, with the previous and the new officer added if it replaces a colleague."""
    for former in map(Subject.parse, matter.holders_of(capacity)):
        if former != by:
            payload = replace(content.payload, taken_over_from=former, taken_over_by=by)
            return replace(content, payload=payload)
    return content


async def assign_capacity(
    tx: Transaction, matter: Matter, capacity: Capacity, person: Subject
) -> Matter:
    """Assign a person to a matter in a role (``capacity``), and e-mail the previous holder that they were replaced.

    The person may have held the same capacity before. Raises ``HasAnotherCapacity`` if they have or had a different
    one.
    """
    for holder in matter.holders_of(capacity):
        if holder != str(person):
            matter = await leave(tx, matter, holder)
            await _notify_of_stand_in(tx, Subject.parse(holder), matter, stand_in="found")

    earlier_participation = next(
        (participant for participant in matter.participants if participant.holder == str(person)),
        None,
    )
    if earlier_participation and earlier_participation.capacity is capacity:
        return await rejoin(tx, matter, earlier_participation)
    return await join(tx, matter, str(person), capacity)


async def seek_stand_ins(tx: Transaction, mediator: Subject) -> None:
    """Offer a mediator's mediations to all other mediators, who then see as much as they do of an unassigned mediation.

    They need the parties' names in order to declare that they have no conflict of interest. The mediator stays assigned
    until one of them takes over.
    """
    for mediation in await mediations_of(tx, mediator):
        matter = await lock_matter(tx, mediation.id)
        is_still_assigned = matter.holders_of(Capacity.MEDIATOR) == [str(mediator)]
        is_offered = matter.holders_of(Capacity.MEDIATOR_POOL)
        if matter.status is DisputeStatus.MEDIATION and is_still_assigned and not is_offered:
            matter = await join(tx, matter, POOL, Capacity.MEDIATOR_POOL)
            await save_matter(tx, matter)  # so that the morning reminder treats it as new
            await _notify_of_stand_in(tx, mediator, matter, stand_in="sought")


async def _notify_of_stand_in(
    tx: Transaction, person: Subject, matter: Matter, *, stand_in: Literal["sought", "found"]
) -> None:
    """E-mail an officer that a stand-in is sought or was found for their matter, if their address is known."""
    officer = await find_officer_copy(tx, person)
    if officer and is_mail_address(officer.account):
        await tx.publish(
            ColleagueSteppedIn(
                turn_id=new_id("trn"),
                email=officer.account,
                kind="disputes" if matter.procedure is DISPUTE else "violation-cases",
                matter_id=matter.id,
                stand_in=stand_in,
            )
        )
