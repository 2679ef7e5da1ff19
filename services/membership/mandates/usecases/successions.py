"""Use cases for a register that names another legal representative than the one who holds that mandate."""

from datetime import datetime

from services.membership.mandates import store
from services.membership.mandates.usecases.representatives import record_removal
from services.membership.members.domain import succession
from services.membership.register.store import members
from services.membership.register.usecases import (
    LockedRegister,
    check_no_conflict_of_interest,
    lock_register,
)
from shared.db.transaction import Transaction
from shared.kernel.actor import Actor, Role, Subject
from shared.kernel.time_limits import start_of
from shared.kernel.versions import ExpectedVersions
from shared.stores.rulebook.rulebooks import rulebook_in_force


async def confirm_same_person(
    tx: Transaction, member_id: str, registrar: Subject, expected: ExpectedVersions
) -> None:
    """Record that the new name in the register is the sitting legal representative's. A successor's code is void."""
    register = await lock_register(tx)
    member = await members.lock_member(tx, member_id, expected)

    succession.confirm_same_person(member, tx.now, tx.zone)
    if (await rulebook_in_force(tx)).has_four_eyes:
        await check_no_conflict_of_interest(tx, registrar, member_id)

    await members.invalidate_successors_codes(tx, member_id)
    await register.record_changes((member, ()))


async def vacate_seats(tx: Transaction, register: LockedRegister) -> int:
    """End the mandates of the predecessors whose successors' codes are approved and due. Return the number of codes.

    This counts as a revocation by the approving registrar, because the predecessor has not handed over.
    """
    codes = await store.due_successions(tx)
    for code in codes:
        member = await members.lock_member(tx, code.member_id)
        if ended := succession.mandates_to_vacate(member, tx.now):
            registrar = Actor(code.released_by, frozenset({Role.REGISTRAR}))
            facts = member.end_mandates(ended, tx.now)
            await record_removal(tx, register, member, registrar, ended[-1], facts=facts)

        code.vacated_at = tx.now
        await store.save_codes(tx, code)
    return len(codes)


async def vacate_due_seats(tx: Transaction) -> int:
    """Run ``vacate_seats`` for the changes that were approved before their day. The register is locked only if needed."""
    if not await store.due_successions(tx):
        return 0
    return await vacate_seats(tx, await lock_register(tx))


async def next_succession_at(tx: Transaction) -> datetime | None:
    day = await store.next_succession_on(tx)
    return None if day is None else start_of(day, tx.zone)
