"""Follows the officers: matters go back when somebody leaves, and people from outside hear when it is their turn."""

from hashlib import sha256
from typing import Any

from services.cases.domain.lifecycle import DISPUTE, Action, Capacity, procedure_of
from services.cases.domain.steps import Steps
from services.cases.store.agenda import is_told
from services.cases.store.matters import POOL, get_matter, lock_matter
from services.cases.store.outsiders import named_for_judging, taken_on_by
from services.cases.usecases.docket import capacities_of, join, leave
from shared.contracts.cases import OutsiderAwaited, WorkReturned
from shared.contracts.membership_officers import OfficerChanged
from shared.db.officers import copy_of, keep_officer
from shared.db.work import Work
from shared.kernel.actor import Actor, Role, Subject
from shared.kernel.errors import NotFound
from shared.kernel.mail import is_mail_address
from shared.kernel.terms import civil_day


async def follow_officer(work: Work, event: OfficerChanged) -> None:
    """Update the copy. What the person can no longer do goes back to all officers of the role, with its last days.

    They hear of it also if nothing was open, so that the notice says nothing about files that are hidden from one of them.
    """
    subject = Subject(event.subject_issuer, event.subject_sub)
    before = await copy_of(work, subject)
    await keep_officer(work, event)
    after = await copy_of(work, subject)
    lost = set[str]()
    if before is not None and before.roles is not None and after.roles is not None:
        lost = set(before.roles) - set(after.roles)
    for matter_id in await taken_on_by(work, subject):
        is_unknown = after.roles is None and not (before and before.only_case == matter_id)
        if not is_unknown and not may_handle(matter_id, after):
            matter = await leave(work, await lock_matter(work, matter_id), str(subject))
            if matter.procedure is DISPUTE:
                await join(work, matter, POOL, Capacity.MEDIATOR_POOL)
            lost.add(_role_for(matter_id))
    for role in ("case_officer", "mediator"):
        if role in lost:
            await work.announce(WorkReturned(occasion=f"{role}_{work.event_id}", role=role))


def may_handle(matter_id: str, officer: Any) -> bool:
    """True if a person in the copy of the officers can work on the matter."""
    return matter_id == officer.only_case or _role_for(matter_id) in (officer.roles or ())


def _role_for(matter_id: str) -> Role:
    return Role.MEDIATOR if procedure_of(matter_id) is DISPUTE else Role.CASE_OFFICER


async def call_outsiders(work: Work) -> int:
    """Write once to each person from outside for each step for which the case waits. Always returns 0."""
    for named in await named_for_judging(work):
        subject = Subject.parse(named.subject)
        actor = Actor(subject, only_case=named.only_case)
        try:
            matter = await get_matter(work, named.only_case, actor)
        except NotFound:
            continue
        steps = Steps(matter, capacities_of(matter, actor), work.now, subject, is_from_outside=True)
        step, latest = steps.next_among(steps.possible()), matter.entries[-1]
        is_at_it = (
            latest.subject == subject and civil_day(latest.entered_at, work.zone) == work.today
        )
        if step is None or is_at_it or not is_mail_address(named.account or ""):
            continue
        rounds = sum(entry.action is Action.RETURNING for entry in matter.entries)
        said = f"{matter.id} {named.account} {matter.status} {rounds} {step}"
        turn_id = f"trn_{sha256(said.encode()).hexdigest()[:32]}"
        if not await is_told(work, turn_id):
            await work.announce(OutsiderAwaited(turn_id=turn_id, email=named.account))
    return 0
