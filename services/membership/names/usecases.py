"""Use cases for confirming or rejecting a name that a unit has entered, and for repairing copied English names."""

from collections.abc import Sequence
from dataclasses import replace

from services.membership.bulletins.usecases import correcting_bulletins
from services.membership.members.domain.declared_names import (
    DeclaredName,
    NameStatus,
    latest_status,
    next_name_reversion,
)
from services.membership.members.store import declared_names as store
from services.membership.names.errors import NameAlreadyChecked
from services.membership.names.store import ids_with_copied_name
from services.membership.register.domain.facts import ParticularsChanged
from services.membership.register.domain.member import Member
from services.membership.register.domain.particulars import (
    history_with_changes,
    particulars_row_on,
    without_copied_name,
)
from services.membership.register.errors import NothingChanged
from services.membership.register.store import members
from services.membership.register.usecases import (
    LockedRegister,
    MemberWithFacts,
    check_no_conflict_of_interest,
    lock_register,
)
from shared.contracts.membership import MemberRecordChanged
from shared.contracts.membership_names import NameRejected
from shared.db.transaction import Transaction
from shared.kernel.actor import Actor, subject_of
from shared.stores.rulebook.rulebooks import rulebook_in_force


async def decide_name(tx: Transaction, id: str, status: NameStatus, by: Actor) -> DeclaredName:
    """Confirm or reject a new name that a member has entered. If rejected, its last confirmed name is restored.

    Repeating a decision changes nothing. Raises NameAlreadyChecked and OfficerIsConcerned.
    """
    register = await lock_register(tx)
    declared = await store.get_declared_name(tx, id)

    if declared.status is status:
        return declared
    if declared.status is not NameStatus.UNCHECKED:
        raise NameAlreadyChecked
    if status is NameStatus.CONFIRMED and (await rulebook_in_force(tx)).has_four_eyes:
        await check_no_conflict_of_interest(tx, subject_of(by), declared.member_id)

    decided = replace(declared, status=status, decided_at=tx.now)
    member = await members.lock_member(tx, declared.member_id)
    async with correcting_bulletins(tx, member):
        await store.save_declared_names(tx, decided)
        if status is NameStatus.REJECTED:
            declarations = await store.names_declared_by(tx, member.id)
            await _notify_of_rejection(tx, member, decided, declarations)
            await _revert_name(tx, register, member, decided, declarations)
            await publish_rejections(tx)
    return decided


async def publish_rejections(tx: Transaction) -> int:
    """Tell the other services of each rejected name once, and return the number of events.

    This also runs as a timer, because a rejection under 0.7.0 has no event.
    """
    events = [
        NameRejected(
            name_id=name.id,
            member_id=name.member_id,
            legal_name_zh=name.legal_name_zh,
            legal_name_en=name.legal_name_en,
        )
        for name in await store.unpublished_rejections(tx)
    ]
    return len(await tx.publish(*events))


async def _notify_of_rejection(
    tx: Transaction, member: Member, rejected: DeclaredName, declared: Sequence[DeclaredName]
) -> None:
    """Tell a current member which name was rejected, unless a registrar has entered the same name since."""
    names = [
        name
        for field, name in rejected.names.items()
        if latest_status(field, name, declared) is NameStatus.REJECTED
    ]
    if not (names and member.is_member):
        return

    await tx.publish(
        MemberRecordChanged(
            member_id=member.id,
            changes=["names"],
            by_registrar=True,
            effective_on=rejected.effective_on,
            rejected_name=" / ".join(dict.fromkeys(names)),
        )
    )


async def _revert_name(
    tx: Transaction,
    register: LockedRegister,
    member: Member,
    rejected: DeclaredName,
    declared: Sequence[DeclaredName],
) -> None:
    """Replace a rejected name with the last trusted one, on all days on which the register has it.

    This also applies to a former member.
    """
    # Even if the name is on no day, the member's history and the search for it change.
    member.version += 1
    await members.save_members(tx, member)

    while reversion := next_name_reversion(rejected, member.particulars, declared):
        day, names = reversion
        version = register.moment.register_version
        try:
            member.particulars = history_with_changes(
                member.particulars,
                names,
                valid_from=day,
                today=member.particulars_day(tx.today),
                register_version=version,
                by_registrar=True,
            )
        except NothingChanged:  # The unit had no English name before either.
            return
        (row,) = (row for row in member.particulars if row.entered_version == version)
        await register.record_changes((member, [ParticularsChanged(row)]))


async def repair_english_names(tx: Transaction) -> int:
    """Remove each English name that repeats a former Chinese name of its unit, and return their number.

    A migration cannot do this, because it is a register change. It is no renaming, so it causes no notice.
    """
    member_ids = await ids_with_copied_name(tx)
    if not member_ids:
        return 0

    register = await lock_register(tx)
    changes: list[MemberWithFacts] = []
    for member in (await members.get_members(tx, member_ids)).values():
        day = member.particulars_day(tx.today)
        details = particulars_row_on(day, member.particulars).particulars
        if without_copied_name(details, member.particulars) == details:
            continue

        member.particulars = history_with_changes(
            member.particulars,
            {"legal_name_en": details.legal_name_zh},
            valid_from=day,
            today=day,
            register_version=register.moment.register_version + len(changes),
            by_registrar=True,
        )
        member.version += 1
        changes.append((member, [ParticularsChanged(particulars_row_on(day, member.particulars))]))

    await register.record_changes(*changes)
    return len(changes)
