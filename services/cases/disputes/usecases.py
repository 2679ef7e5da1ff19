"""Use cases for disputes between members: consultation, mediation and settlement (Art. 21)."""

from collections.abc import Sequence
from dataclasses import replace

from services.cases.disputes.errors import CommitmentInPast, TooFewParties
from services.cases.docket.domain.acts import Acceptance, ActionInput, MediatorAssignment, Offer
from services.cases.docket.domain.lifecycle import Action, Capacity, DisputeStatus
from services.cases.docket.domain.matter import Matter
from services.cases.docket.domain.procedures import DISPUTE
from services.cases.docket.domain.rules import may_mediate
from services.cases.docket.domain.settlement import (
    all_consent_to_mediation,
    check_accepts_for_one_side,
    open_offer,
    party_order,
    settlement_action,
)
from services.cases.docket.errors import HasAnotherCapacity
from services.cases.docket.store.matters import POOL, delete_participant, lock_matter
from services.cases.docket.store.roster import members_among
from services.cases.docket.usecases.docket import (
    EntryContent,
    act,
    add_system_entry,
    enter,
    join,
    leave,
    lock_referenced_matter,
    open_matter,
)
from services.cases.docket.usecases.watched_days import (
    watch_settlement_terms,
    with_earlier_settlements,
)
from services.cases.officers.usecases import (
    assign_capacity,
    check_not_representative,
    recuse_after_assignment,
    with_takeover_details,
)
from services.cases.reports.errors import NotMembers
from shared.db.transaction import Transaction
from shared.kernel.actor import Actor, member_of, subject_of
from shared.kernel.versions import ExpectedVersions


async def file_dispute(
    tx: Transaction,
    actor: Actor,
    others: Sequence[str],
    content: EntryContent[ActionInput],
    follows: str | None,
) -> Matter:
    """Open a dispute between the caller's unit and the units in ``others``. All of them must be current members.

    ``follows`` is the id of an earlier dispute whose settlement was breached. The caller must be able to see that
    dispute.
    """
    units = [member_of(actor), *others]
    has_duplicates = len(set(units)) < len(units)
    if not others or has_duplicates:
        raise TooFewParties

    members = await members_among(tx, units)
    if len(members) < len(units):
        pointers = [f"/parties/{index}" for index, unit in enumerate(others) if unit not in members]
        raise NotMembers(pointers=pointers)

    if follows is not None:
        earlier = await lock_referenced_matter(tx, follows, actor)
        content = await with_earlier_settlements(tx, content, earlier, units)

    parties = dict.fromkeys(units, Capacity.PARTY)
    return await open_matter(
        tx,
        procedure=DISPUTE,
        people=parties,
        action=Action.FILING,
        actor=actor,
        content=content,
        source_id=follows,
    )


async def make_offer(
    tx: Transaction, dispute_id: str, actor: Actor, content: EntryContent[Offer]
) -> Matter:
    """Record an offer with the present parties, which its text may call Party A, Party B and so on."""
    matter = await lock_matter(tx, dispute_id, actor)
    if any(commitment.due_on < tx.today for commitment in content.payload.commitments):
        raise CommitmentInPast

    party_details = {"present_parties": sorted(matter.holders_of(Capacity.PARTY))}
    if order := party_order(matter):
        party_details["party_order"] = order
    return await act(tx, matter, Action.OFFER, actor, replace(content, more=party_details))


async def accept_offer(
    tx: Transaction,
    dispute_id: str,
    actor: Actor,
    offer: int,
    text: str | None,
    expected: ExpectedVersions,
) -> Matter:
    """Accept a settlement offer. Once all addressees have accepted, the dispute is fully or partly settled.

    Raises ``ActsForBothSides`` if the caller also acted for another party and ``text`` gives no explanation.
    """
    content = EntryContent(payload=Acceptance(offer))
    matter = await enter(
        tx, dispute_id, Action.ACCEPTANCE, actor, replace(content, text=text), expected
    )
    check_accepts_for_one_side(matter, subject_of(actor), member_of(actor), text)

    settlement = settlement_action(matter, open_offer(matter, offer, actor.member_id))
    if settlement is not None:
        matter = await add_system_entry(tx, matter, settlement, content)
        await watch_settlement_terms(tx, matter, offer)
    return matter


async def consent_to_mediation(tx: Transaction, dispute_id: str, actor: Actor) -> Matter:
    """Record a party's consent to mediation, and begin the mediation if every party has consented."""
    matter = await enter(tx, dispute_id, Action.MEDIATION_CONSENT, actor)
    return await _begin_mediation_if_agreed(tx, matter)


async def _begin_mediation_if_agreed(tx: Transaction, matter: Matter) -> Matter:
    if matter.status != DisputeStatus.CONSULTATION or not all_consent_to_mediation(matter):
        return matter

    matter = await join(tx, matter, POOL, Capacity.MEDIATOR_POOL)
    return await add_system_entry(tx, matter, Action.MEDIATION)


async def take_mediation(
    tx: Transaction, dispute_id: str, actor: Actor, content: EntryContent[MediatorAssignment]
) -> Matter:
    """Assign the caller as the dispute's mediator, on their declaration that they have no conflict of interest.

    The dispute is then hidden from other mediators. If a stand-in was requested for the current mediator, the caller
    replaces that mediator.
    """
    matter = await lock_matter(tx, dispute_id, actor)
    subject = subject_of(actor)
    is_eligible = may_mediate(matter, subject)

    content = with_takeover_details(content, matter, Capacity.MEDIATOR, subject)
    matter = await act(tx, matter, Action.ASSIGNMENT, actor, content)
    await check_not_representative(tx, subject, dispute_id)
    if not is_eligible:
        raise HasAnotherCapacity

    matter = await assign_capacity(tx, matter, Capacity.MEDIATOR, subject)
    # POOL is the placeholder participant through which all mediators see the dispute.
    await delete_participant(tx, dispute_id, POOL)
    # A mediator must not also handle the parties' violation cases.
    await recuse_after_assignment(tx, subject, DISPUTE, matter.holders_of(Capacity.PARTY))
    return matter


async def challenge_mediator(
    tx: Transaction, dispute_id: str, actor: Actor, expected: ExpectedVersions
) -> Matter:
    """Remove the mediator at a party's request, so that another mediator can take the dispute."""
    matter = await enter(tx, dispute_id, Action.CHALLENGE, actor, expected=expected)
    for mediator in matter.holders_of(Capacity.MEDIATOR):
        matter = await leave(tx, matter, mediator)
        matter = await join(tx, matter, POOL, Capacity.MEDIATOR_POOL)
    return matter


async def withdraw_from_dispute(
    tx: Transaction,
    dispute_id: str,
    actor: Actor,
    content: EntryContent[ActionInput],
    expected: ExpectedVersions,
) -> Matter:
    """Withdraw the caller's unit from a dispute, which ends if only one party remains.

    The unit can still see the earlier docket entries.
    """
    matter = await enter(tx, dispute_id, Action.WITHDRAWAL, actor, content, expected)
    matter = await leave(tx, matter, member_of(actor))
    return await follow_party_change(tx, matter)


async def follow_party_change(tx: Transaction, matter: Matter) -> Matter:
    """End an open dispute if only one party remains, or begin its mediation if all present parties have consented."""
    if len(matter.holders_of(Capacity.PARTY)) < 2:
        return await add_system_entry(tx, matter, Action.ENDING)
    return await _begin_mediation_if_agreed(tx, matter)
