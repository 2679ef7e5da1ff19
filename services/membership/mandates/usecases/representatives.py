"""Use cases for appointing, editing and removing representatives (Art. 24, 26)."""

from collections.abc import Sequence
from functools import partial
from typing import Any

from sqlalchemy import Row

from services.membership.mandates import store
from services.membership.mandates.domain import disclaimers, grants, systems
from services.membership.mandates.domain.grants import (
    MandateEdit,
    check_may_grant,
    keep_predecessors,
)
from services.membership.mandates.domain.revocation import retract_revocation, revoke
from services.membership.mandates.errors import HandoverNeedsInvitation, OwnWebhooksKept
from services.membership.members.domain.takeover import take_over
from services.membership.members.usecases import (
    notify_registrars_of_particulars,
    notify_unit_of_mandate,
)
from services.membership.register.domain.facts import Fact, MandateRemoved, ParticularsChanged
from services.membership.register.domain.mandate import (
    Appointment,
    Mandate,
    MandateKind,
    Revocation,
)
from services.membership.register.domain.member import Member
from services.membership.register.domain.particulars import (
    history_with_changes,
    name_before_handover,
    particulars_row_on,
)
from services.membership.register.errors import MandateUnknown
from services.membership.register.store import members
from services.membership.register.usecases import (
    LockedRegister,
    MemberWithFacts,
    check_no_conflict_of_interest,
    lock_register,
    notify_second_registrar,
    publish_if_holder_left,
)
from shared.contracts.membership_officers import MandatesDisclaimed
from shared.db.transaction import Transaction
from shared.kernel.actor import Actor, subject_of
from shared.kernel.errors import NotFound
from shared.kernel.ids import new_id
from shared.kernel.time_limits import civil_day
from shared.kernel.versions import ANY_VERSION, ExpectedVersions
from shared.stores.officers.disclaimers import save_disclaimer
from shared.stores.rulebook.rulebooks import rulebook_in_force


async def appoint_representative(
    tx: Transaction, member_id: str, by: Actor, appointment: Appointment, expected: ExpectedVersions
) -> tuple[Member, Mandate]:
    """Appoint a representative and return the member and the new mandate. The mandate cannot be backdated."""
    if appointment.kind is MandateKind.LEGAL_REPRESENTATIVE:
        raise HandoverNeedsInvitation
    register = await lock_register(tx)
    member = await members.lock_member(tx, member_id, expected)

    check_may_grant(member, appointment, subject_of(by), tx.now, tx.zone)
    mandate_id = new_id("rep")
    facts = member.appoint(mandate_id, appointment, tx.now, subject_of(by))

    mandate = mandate_of(member, mandate_id)
    await notify_unit_of_mandate(tx, member, by, "representative_appointed", mandate)
    await register.record_changes((member, facts))
    return member, mandate


async def edit_representative(
    tx: Transaction,
    member_id: str,
    by: Actor,
    mandate_id: str,
    edit: MandateEdit,
    expected: ExpectedVersions,
) -> tuple[Member, Mandate]:
    """Change a representative's permissions or last day, and return the member and the resulting mandate.

    A change ends the mandate and creates one with a new id.
    """
    register = await lock_register(tx)
    member = await members.lock_member(tx, member_id, expected)

    mandate, facts = grants.edit_mandate(
        member, mandate_id, new_id("rep"), edit, by=subject_of(by), now=tx.now, zone=tx.zone
    )
    if facts:
        await record_replacement(tx, register, (member, facts), by, old_id=mandate_id, new=mandate)
    return member, mandate


async def record_replacement(
    tx: Transaction,
    register: LockedRegister,
    change: MemberWithFacts,
    by: Actor,
    *,
    old_id: str,
    new: Mandate,
) -> None:
    """Record that a changed mandate replaces the one with ``old_id``, and tell the unit."""
    member, _facts = change
    await notify_unit_of_mandate(tx, member, by, "representative_changed", new)
    await register.record_changes(change)
    await store.carry_over(tx, old_id, new.id)


async def remove_representative(
    tx: Transaction,
    member_id: str,
    by: Actor,
    mandate_id: str,
    expected: ExpectedVersions,
    keep_webhooks: Sequence[str] = (),
) -> tuple[Member, Mandate]:
    """End a mandate immediately, and if it has begun, also its holder's later ones. Past actions remain valid.

    The holder's webhooks stop, except those with the ids ``keep_webhooks``. Nobody can keep their own.
    """
    register = await lock_register(tx)
    member = await members.lock_member(tx, member_id, expected)

    facts = member.remove(mandate_id, tx.now, subject_of(by))

    mandate = mandate_of(member, mandate_id)
    if keep_webhooks and mandate.subject == by.subject:
        raise OwnWebhooksKept

    await record_removal(
        tx, register, member, by, mandate, facts=facts, keep_webhooks=keep_webhooks
    )
    return member, mandate


async def record_removal(
    tx: Transaction,
    register: LockedRegister,
    member: Member,
    by: Actor,
    mandate: Mandate,
    facts: Sequence[Fact],
    keep_webhooks: Sequence[str] = (),
) -> None:
    """Record that ``mandate`` was removed or revoked, with those that end with it (``facts``), and notify the unit.

    Edits and handovers do not come here: they end a mandate too, but take nobody's authority away.
    """
    await notify_unit_of_mandate(tx, member, by, "representative_removed", mandate)
    await register.record_changes((member, facts))

    removed_ids = {fact.mandate_id for fact in facts if isinstance(fact, MandateRemoved)}
    cancelled = [
        other for other in member.mandates if other.id in removed_ids and other.valid_from > tx.now
    ]
    for old, new, continuation in keep_predecessors(
        member, cancelled, tx.now, partial(new_id, "rep")
    ):
        await register.record_changes((member, continuation))
        await store.carry_over(tx, old.id, new.id)
    for successor in cancelled:
        if successor.kind is MandateKind.LEGAL_REPRESENTATIVE and member.is_member:
            await _keep_registered_name(tx, register, member, successor)

    await publish_if_holder_left(tx, member, mandate, keep_webhooks)


async def _keep_registered_name(
    tx: Transaction, register: LockedRegister, member: Member, successor: Mandate
) -> None:
    """Undo the change of the legal representative's name that came with the cancelled handover to ``successor``."""
    day = civil_day(successor.valid_from, tx.zone)
    name = name_before_handover(member.particulars, successor.name, day)
    if not name:
        return

    version = register.moment.register_version
    before = particulars_row_on(day, member.particulars).particulars
    member.particulars = history_with_changes(
        member.particulars,
        {"legal_representative": name},
        valid_from=day,
        today=tx.today,
        register_version=version,
    )

    await notify_registrars_of_particulars(tx, member, before, day)
    (row,) = (row for row in member.particulars if row.entered_version == version)
    await register.record_changes((member, [ParticularsChanged(row)]))


async def set_reading(
    tx: Transaction,
    member_id: str,
    by: Actor,
    mandate_id: str,
    expected: ExpectedVersions,
    *,
    reads_all: bool,
) -> tuple[Member, Mandate]:
    """Grant or revoke full read access for a member's own software, and return the member and the resulting mandate.

    A change ends the software's mandate and creates one with a new id.
    """
    register = await lock_register(tx)
    member = await members.lock_member(tx, member_id, expected)

    mandate, facts = systems.set_reading(
        member, mandate_id, new_id("rep"), subject_of(by), tx.now, reads_all=reads_all
    )
    if facts:
        await record_replacement(tx, register, (member, facts), by, old_id=mandate_id, new=mandate)
    return member, mandate


async def revoke_representative(
    tx: Transaction,
    member_id: str,
    by: Actor,
    mandate_id: str,
    evidence: str,
    expected: ExpectedVersions,
) -> tuple[Member, Mandate]:
    """Revoke, as a registrar, the mandate of a person who has left the unit. The unit and the person are notified.

    With two-person approval, the first call only records the request, and a second registrar's call ends the mandate.
    """
    register = await lock_register(tx)
    member = await members.lock_member(tx, member_id, expected)
    rulebook = await rulebook_in_force(tx)

    revocation = Revocation(evidence, subject_of(by))
    facts = revoke(
        member, mandate_id, revocation, register.moment, has_four_eyes=rulebook.has_four_eyes
    )

    mandate = mandate_of(member, mandate_id)
    if not facts:  # The revocation is only requested so far.
        path = f"members/{member.id}/representatives/{mandate_id}"
        await notify_second_registrar(tx, "revocation", path, member)
        await register.record_changes((member, ()))
        return member, mandate

    if rulebook.has_four_eyes:
        await check_no_conflict_of_interest(tx, subject_of(by), member.id)
    await record_removal(tx, register, member, by, mandate, facts=facts)
    return member, mandate


async def withdraw_revocation(
    tx: Transaction, member_id: str, mandate_id: str, expected: ExpectedVersions
) -> tuple[Member, Mandate]:
    """Withdraw or decline, as a registrar, a revocation that awaits approval."""
    register = await lock_register(tx)
    member = await members.lock_member(tx, member_id, expected)

    retract_revocation(member, mandate_id, tx.now)

    await register.record_changes((member, ()))
    return member, mandate_of(member, mandate_id)


async def complete_takeover(
    tx: Transaction, member_id: str, by: Actor, expected: ExpectedVersions
) -> None:
    """Record that a new legal representative has reviewed and keeps the remaining mandates, addresses and webhooks."""
    register = await lock_register(tx)
    member = await members.lock_member(tx, member_id, expected)
    take_over(member, subject_of(by), tx.now)
    await register.record_changes((member, ()))


async def disclaim_mandates(tx: Transaction, by: Actor, member_id: str) -> Row[Any]:
    """Record that an officer does not represent a member that has appointed them, and return the disclaimer.

    The mandates stay in the register. If they ended, the member would learn of it and could appoint the officer again.
    Raises ``NotFound`` unless the caller is an officer or was appointed for a single case (``only_case``).
    """
    officer = subject_of(by)
    if not by.roles and (await store.read_office(tx, officer)).only_case is None:
        raise NotFound

    member = await members.lock_member(tx, member_id, ANY_VERSION)
    office = await store.read_office(tx, officer)
    if member_id not in office.disclaimed:
        has_acted = await store.has_acted_for(tx, officer, member_id)
        given_at = await store.mandates_given_at(tx, member_id)
        # A mandate from before the officer took office cannot be disclaimed.
        disclaimers.check_disclaimer(member, officer, office, given_at, tx.now, has_acted=has_acted)

        names = particulars_row_on(tx.today, member.particulars).particulars
        event = MandatesDisclaimed(
            disclaimer_id=new_id("dcl"),
            subject_issuer=officer.issuer,
            subject_sub=officer.sub,
            name=office.name or officer.sub,
            member_id=member_id,
            legal_name_zh=names.legal_name_zh,
            legal_name_en=names.legal_name_en,
            disclaimed_at=tx.now,
        )
        await save_disclaimer(tx, event)
        await tx.publish(event)

    return await store.latest_disclaimer(tx, officer, member_id)


def mandate_of(member: Member, mandate_id: str) -> Mandate:
    """Return the member's mandate with this id. Raises ``MandateUnknown``."""
    for mandate in member.mandates:
        if mandate.id == mandate_id:
            return mandate
    raise MandateUnknown
