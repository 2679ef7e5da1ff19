"""A colleague takes over what an officer or a mediator has taken on, for example during an illness. The last days stay."""

from dataclasses import replace
from typing import Literal, TypeVar

from services.cases.domain.acts import Takeover
from services.cases.domain.lifecycle import DISPUTE, Capacity, DisputeStatus
from services.cases.domain.matter import Matter
from services.cases.store.matters import POOL, lock_matter, save_matter
from services.cases.store.workloads import mediations_of
from services.cases.usecases.docket import Content, join, leave, rejoin
from shared.contracts.cases_takeovers import ColleagueSteppedIn
from shared.db.officers import copy_of
from shared.db.work import Work
from shared.kernel.actor import Subject
from shared.kernel.ids import new_id
from shared.kernel.mail import is_mail_address

T = TypeVar("T", bound=Takeover)


def naming_both(content: Content[T], matter: Matter, capacity: Capacity, by: Subject) -> Content[T]:
    """The content of an assignment, with the two persons if it replaces a colleague."""
    for former in map(Subject.parse, matter.holders_of(capacity)):
        if former != by:
            said = replace(content.said, taken_over_from=former, taken_over_by=by)
            return replace(content, said=said)
    return content


async def step_in(work: Work, matter: Matter, capacity: Capacity, person: Subject) -> Matter:
    """Give ``capacity`` to a person, who may have had it before. Who loses it is told. Raises HasAnotherCapacity."""
    for holder in matter.holders_of(capacity):
        if holder != str(person):
            matter = await leave(work, matter, holder)
            await _tell(work, Subject.parse(holder), matter, stand_in="found")
    before = next((p for p in matter.participants if p.holder == str(person)), None)
    if before and before.capacity is capacity:
        return await rejoin(work, matter, before)
    return await join(work, matter, str(person), capacity)


async def seek_stand_ins(work: Work, mediator: Subject) -> None:
    """Show a person's mediations to all mediators, as far as they see one that nobody has taken on.

    They need the names of the parties to declare that they have no conflict. The person stays until one of them takes over.
    """
    for row in await mediations_of(work, mediator):
        matter = await lock_matter(work, row.id)
        is_own = matter.holders_of(Capacity.MEDIATOR) == [str(mediator)]
        is_shown = matter.holders_of(Capacity.MEDIATOR_POOL)
        if matter.status is DisputeStatus.MEDIATION and is_own and not is_shown:
            matter = await join(work, matter, POOL, Capacity.MEDIATOR_POOL)
            await save_matter(work, matter)  # so that it is news in the morning
            await _tell(work, mediator, matter, stand_in="sought")


async def _tell(
    work: Work, person: Subject, matter: Matter, *, stand_in: Literal["sought", "found"]
) -> None:
    known = await copy_of(work, person)
    if known and is_mail_address(known.account):
        await work.announce(
            ColleagueSteppedIn(
                turn_id=new_id("trn"),
                email=known.account,
                kind="disputes" if matter.procedure is DISPUTE else "violation-cases",
                matter_id=matter.id,
                stand_in=stand_in,
            )
        )
