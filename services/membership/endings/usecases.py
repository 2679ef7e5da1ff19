"""Use cases for terminating a membership by withdrawal, merger, dissolution or cancellation.

This includes approvals, objections and reversals.
"""

from collections.abc import Sequence
from datetime import date

from services.membership.bulletins.usecases import correcting_bulletins, publish_annulment_errata
from services.membership.endings import store
from services.membership.endings.domain.confirming import (
    EndingApproval,
    confirm,
    object_to,
    reverse,
    withdraw_reversal,
)
from services.membership.endings.domain.entering import (
    OBJECTION_TERM,
    RegisteredAct,
    apply_house_rules,
    dissolve,
    merge,
    retract,
    withdraw_in_writing,
)
from services.membership.endings.domain.expelling import annul, expel, refuse_stay, stay
from services.membership.endings.errors import SuccessorNotMember
from services.membership.members.usecases import (
    notify_registrars_of_withdrawal,
    notify_unit_of_changes,
)
from services.membership.register.domain.facts import (
    EndingAnnounced,
    EndingNotified,
    EndingStage,
    Fact,
    PeriodEnded,
)
from services.membership.register.domain.member import Member
from services.membership.register.domain.period import (
    Cancellation,
    CancellationAnnulment,
    Ending,
    EndingObjection,
    EndingReversal,
)
from services.membership.register.store import members
from services.membership.register.usecases import (
    check_no_conflict_of_interest,
    lock_register,
    notify_of_unconfirmed_ending,
    notify_second_registrar,
)
from shared.db.transaction import Reader, Transaction
from shared.kernel.actor import Actor, Role, Subject
from shared.kernel.errors import NotFound
from shared.kernel.ids import new_id
from shared.kernel.versions import ANY_VERSION, ExpectedVersions
from shared.stores.rulebook.rulebooks import rulebook_in_force

WITHDRAWAL_TERM = "withdrawal.notice_term"


async def withdraw(
    tx: Transaction,
    member_id: str,
    effective_on: date | None,
    by: Actor,
    expected: ExpectedVersions = ANY_VERSION,
) -> None:
    """Withdraw a unit from the convention, immediately or on a later date (Art. 28)."""
    register = await lock_register(tx)
    member = await members.lock_member(tx, member_id, expected)
    rulebook = await rulebook_in_force(tx)

    facts = member.announce_withdrawal(
        new_id("end"), effective_on, rulebook.wait(WITHDRAWAL_TERM), register.moment
    )
    ends_on = next(
        fact.effective_on for fact in facts if isinstance(fact, EndingAnnounced | PeriodEnded)
    )

    await notify_unit_of_changes(tx, member, by, ["withdrawal"], ends_on)
    await notify_registrars_of_withdrawal(tx, member, "withdrawal", ends_on)
    await register.record_changes((member, facts))


async def merge_members(
    tx: Transaction,
    member_id: str,
    successor_id: str,
    act: RegisteredAct,
    expected: ExpectedVersions,
) -> None:
    """Record a unit's merger into another member, which ends its membership after the objection period.

    ``act`` cites the official document. The rulebook decides whether a second registrar must approve. Only the
    termination gets a register version: the successor's own membership does not change.
    """
    register = await lock_register(tx)
    member = await members.lock_member(tx, member_id, expected)
    try:
        successor = await members.get_member(tx, successor_id)
    except NotFound:
        raise SuccessorNotMember from None
    incoming_merger_times = await members.mergers_into(tx, member.id)

    act = apply_house_rules(act, await rulebook_in_force(tx))
    facts = merge(
        unit=member,
        successor=successor,
        ending_id=new_id("end"),
        act=act,
        awaited_at=incoming_merger_times.values(),
        at=register.moment,
    )

    await notify_of_unconfirmed_ending(tx, member, Ending.MERGED)
    await register.record_changes((member, facts))


async def dissolve_member(
    tx: Transaction,
    member_id: str,
    act: RegisteredAct,
    dissolved_on: date | None,
    expected: ExpectedVersions,
) -> None:
    """Record a unit's dissolution, which ends its membership after the objection period.

    ``act`` cites the official document. The rulebook decides whether a second registrar must approve.
    """
    register = await lock_register(tx)
    member = await members.lock_member(tx, member_id, expected)
    incoming_merger_times = await members.mergers_into(tx, member.id)

    act = apply_house_rules(act, await rulebook_in_force(tx))
    facts = dissolve(
        unit=member,
        ending_id=new_id("end"),
        act=act,
        dissolved_on=dissolved_on,
        awaited_at=incoming_merger_times.values(),
        at=register.moment,
    )

    await notify_of_unconfirmed_ending(tx, member, Ending.DISSOLVED)
    await register.record_changes((member, facts))


async def record_withdrawal(
    tx: Transaction, member_id: str, act: RegisteredAct, expected: ExpectedVersions
) -> None:
    """Record a withdrawal that a unit declared in writing. Like a dissolution, it needs a second registrar's
    approval.
    """
    register = await lock_register(tx)
    member = await members.lock_member(tx, member_id, expected)
    rulebook = await rulebook_in_force(tx)

    notice_period = rulebook.wait(WITHDRAWAL_TERM)
    act = apply_house_rules(act, rulebook)
    facts = withdraw_in_writing(member, new_id("end"), act, notice_period, register.moment)

    await notify_of_unconfirmed_ending(tx, member, Ending.WITHDRAWN)
    await register.record_changes((member, facts))


async def earliest_withdrawal(db: Reader) -> tuple[date, date]:
    """Return today's date, and the first day on which a withdrawal that a member declares today can take effect."""
    today = await db.read_today()
    return today, (await rulebook_in_force(db)).wait(WITHDRAWAL_TERM).day_of_effect(today)


async def earliest_dates(db: Reader) -> tuple[date, date]:
    """Return the earliest effective dates of a written withdrawal, and of a merger or dissolution."""
    rulebook = await rulebook_in_force(db)
    today = await db.read_today()

    objection_term = apply_house_rules(RegisteredAct(evidence=""), rulebook).objection_term
    after_objections = objection_term.day_of_effect(today)
    after_notice = rulebook.wait(WITHDRAWAL_TERM).day_of_effect(today)
    return max(after_notice, after_objections), after_objections


async def retract_ending(
    tx: Transaction,
    member_id: str,
    kind: Ending,
    by: Actor,
    expected: ExpectedVersions = ANY_VERSION,
) -> None:
    """Retract a pending withdrawal, merger or dissolution.

    A unit can retract its own withdrawal until the end of the day on which it takes effect.
    """
    register = await lock_register(tx)
    member = await members.lock_member(tx, member_id, expected)
    ended = member.latest_period.ended
    facts = retract(member, kind, register.moment, by_registrar=by.has(Role.REGISTRAR))

    if (
        ended
    ):  # Otherwise, leaving for a minute would void the code that replaces the representative.
        await members.restore_claim_codes(tx, member_id, ended.effective_at)

    # ``EndingNotified`` already notifies the unit.
    if not any(isinstance(fact, EndingNotified) for fact in facts):
        await notify_unit_of_changes(tx, member, by, ["withdrawal_retraction"])
    if not by.has(Role.REGISTRAR):
        await notify_registrars_of_withdrawal(tx, member, "withdrawal_retraction", tx.today)
    await register.record_changes((member, facts))


async def confirm_ending(
    tx: Transaction, ending_id: str, registrar: Subject, reasons: str | None
) -> None:
    """Approve a membership termination, or the reversal of one, that another registrar recorded.

    A reversal also publishes corrections to the bulletins that reported the termination.
    """
    register = await lock_register(tx)
    member = await _lock_member_of_ending(tx, ending_id)
    rulebook = await rulebook_in_force(tx)

    confirmation = EndingApproval(
        by=registrar,
        reasons=reasons,
        has_four_eyes=rulebook.has_four_eyes,
        objection_term=rulebook.wait(OBJECTION_TERM),
    )
    async with correcting_bulletins(tx, member):
        facts = confirm(member, ending_id, confirmation, register.moment)
        if rulebook.has_four_eyes:
            parties = await store.get_parties(tx, ending_id)
            await check_no_conflict_of_interest(
                tx, registrar, parties.member_id, parties.successor_id
            )
        await register.record_changes((member, facts))

    await _announce_restored_entry(tx, member, facts)


async def _announce_restored_entry(tx: Transaction, member: Member, facts: Sequence[Fact]) -> None:
    """Correct the bulletins again if ``facts`` reverse the annulment of an imported entry."""
    for fact in facts:
        if not isinstance(fact, EndingNotified):
            continue
        if fact.stage is EndingStage.REVERSED and fact.ending.entered_by_mistake:
            await publish_annulment_errata(tx, [member])


async def object_to_ending(tx: Transaction, ending_id: str, objection: EndingObjection) -> None:
    """Record an objection to a termination by the unit or its successor. A registrar must then decide again."""
    register = await lock_register(tx)
    member = await _lock_member_of_ending(tx, ending_id, objection.member_id)
    facts = object_to(member, ending_id, objection, register.moment)
    await register.record_changes((member, facts))


async def reverse_ending(tx: Transaction, ending_id: str, reversal: EndingReversal) -> None:
    """Reverse a termination that took effect by mistake, subject to a second registrar's approval if the rulebook
    requires it.
    """
    register = await lock_register(tx)
    member = await _lock_member_of_ending(tx, ending_id)
    has_four_eyes = (await rulebook_in_force(tx)).has_four_eyes

    async with correcting_bulletins(tx, member):
        facts = reverse(member, ending_id, reversal, register.moment, has_four_eyes=has_four_eyes)
        if not facts:
            await notify_second_registrar(tx, "reversal", f"endings/{ending_id}", member)
        await register.record_changes((member, facts))

    await _announce_restored_entry(tx, member, facts)


async def retract_reversal(tx: Transaction, ending_id: str) -> None:
    """Withdraw or decline a termination's reversal that is pending a second registrar's approval."""
    await lock_register(tx)
    member = await _lock_member_of_ending(tx, ending_id)
    withdraw_reversal(member, ending_id)
    await members.save_members(tx, member)


async def cancel_membership(tx: Transaction, member_id: str, cancellation: Cancellation) -> None:
    """Terminate a membership by a decision in a violation case (Art. 23). A duplicate event changes nothing."""
    register = await lock_register(tx)
    member = await members.lock_member(tx, member_id)
    facts = expel(member, new_id("end"), cancellation, register.moment)
    await register.record_changes((member, facts))


async def stay_cancellation(
    tx: Transaction, member_id: str, case_id: str, decision_number: str
) -> None:
    """Suspend the cancellation of a membership until its violation case upholds or annuls it (Art. 23)."""
    register = await lock_register(tx)
    member = await members.lock_member(tx, member_id)
    async with correcting_bulletins(tx, member):
        facts = stay(member, case_id, register.moment) or refuse_stay(member, decision_number)
        await register.record_changes((member, facts))


async def annul_cancellation(
    tx: Transaction, member_id: str, annulment: CancellationAnnulment
) -> None:
    """Annul the cancellation of a membership, restoring it without interruption or from a given date (Art. 23)."""
    register = await lock_register(tx)
    member = await members.lock_member(tx, member_id)
    async with correcting_bulletins(tx, member):
        facts = annul(member, annulment, new_id("per"), register.moment)
        await register.record_changes((member, facts))


async def _lock_member_of_ending(
    tx: Transaction, ending_id: str, concerned: str | None = None
) -> Member:
    parties = await store.get_parties(tx, ending_id, concerned)
    return await members.lock_member(tx, parties.member_id)
