"""Use cases for submitting, entering, forwarding and answering petitions (Art. 19)."""

from collections.abc import Sequence

from services.notifications.circulars.errors import RosterNotReady
from services.notifications.notices.store.notices import roster_at_issue
from services.notifications.petitions import store
from services.notifications.petitions.domain import Petition, PetitionStep
from services.notifications.petitions.errors import PetitionerNotMember, PetitionsUnknown
from shared.contracts.notifications import (
    PetitionAdvanced,
    PetitionCorrected,
    PetitionEntered,
    PetitionMarkedInError,
    PetitionSubmitted,
)
from shared.db.transaction import Transaction
from shared.kernel.actor import Actor, Role, member_of, subject_of
from shared.kernel.errors import NotFound
from shared.kernel.ids import new_id
from shared.kernel.pending import ApprovalQuestion, RequestedChange
from shared.kernel.text import Text
from shared.stores.approvals.pending import require_approval


async def submit_petition(tx: Transaction, actor: Actor, title: str, text: str) -> Petition:
    """Submit a petition on behalf of the caller's unit, and notify the secretaries."""
    petition = Petition(
        new_id("pet"), member_of(actor), title, text, created_at=tx.now, updated_at=tx.now
    )
    await store.save_petitions(tx, petition)
    await tx.publish(PetitionSubmitted(petition_id=petition.id, title=title))
    return petition


async def enter_petition(
    tx: Transaction, actor: Actor, member_id: str, title: str, text: str
) -> Petition:
    """Enter a request that a member made by phone or mail, and notify the member."""
    roster = await roster_at_issue(tx, [member_id])
    if not roster.register_version:
        raise RosterNotReady
    if roster.absent:
        raise PetitionerNotMember(pointers=["/member_id"])

    petition = Petition(
        new_id("pet"),
        member_id,
        title,
        text,
        created_at=tx.now,
        updated_at=tx.now,
        entered_by=subject_of(actor),
    )
    await store.save_petitions(tx, petition)
    await tx.publish(PetitionEntered(petition_id=petition.id, member_id=member_id))
    return petition


async def mark_in_error(tx: Transaction, petition_id: str, mark: PetitionStep) -> Petition:
    """Mark a petition that the office entered as entered in error, and notify the member.

    The mark takes an answer back, so an answered petition needs a second secretary, as a corrected answer does.
    """
    petition = await _lock_petition(tx, petition_id)
    petition.add_step(mark)
    await store.save_petitions(tx, petition)
    await tx.publish(PetitionMarkedInError(petition_id=petition_id, member_id=petition.member_id))

    if petition.answer is not None:
        title = petition.title
        question = ApprovalQuestion(
            title=Text(f"将“{title}”标记为误登记", f"Mark “{title}” as entered in error"),
            changes=(RequestedChange("answer", petition.answer, None),),
            roles=frozenset({Role.SECRETARY}),
            members=(petition.member_id, *await store.successors_in(tx, petition_id)),
        )
        await require_approval(tx, question)
    return petition


async def record_petition_step(
    tx: Transaction, ids: Sequence[str], step: PetitionStep
) -> list[Petition]:
    """Record the same forwarding or answer for several petitions atomically, and notify each member.

    Raise ``PetitionsUnknown`` if any of the ids does not exist.
    """
    by_id = await store.lock_petitions(tx, ids)
    unknown_indexes = [index for index, id in enumerate(ids) if id not in by_id]
    if unknown_indexes:
        raise PetitionsUnknown(pointers=[f"/petitions/{index}" for index in unknown_indexes])

    petitions = [by_id[id] for id in ids]
    for petition in petitions:
        petition.add_step(step)
    await store.save_petitions(tx, *petitions)

    await tx.publish(
        *(
            PetitionAdvanced(
                petition_id=petition.id,
                member_id=petition.member_id,
                title=petition.title_in_notices,
                department=step.department,
            )
            for petition in petitions
        )
    )
    return petitions


async def correct_answer(tx: Transaction, petition_id: str, answer: PetitionStep) -> Petition:
    """Replace the answer to a petition and notify the member. A second secretary must approve the change."""
    petition = await _lock_petition(tx, petition_id)
    petition.correct(answer)
    await store.save_petitions(tx, petition)

    title = petition.title
    unit = petition.member_id
    await tx.publish(
        PetitionCorrected(petition_id=petition_id, member_id=unit, title=petition.title_in_notices)
    )

    previous_answer = petition.steps[-2]
    question = ApprovalQuestion(
        title=Text(f"更正对“{title}”的答复", f"Correct the answer to “{title}”"),
        changes=(RequestedChange("answer", previous_answer.text, answer.text),),
        roles=frozenset({Role.SECRETARY}),
        members=(unit, *await store.successors_in(tx, petition_id)),
    )
    # If approval is required and still missing, the route rolls back the correction and stores the request.
    await require_approval(tx, question)
    return petition


async def _lock_petition(tx: Transaction, petition_id: str) -> Petition:
    petition = (await store.lock_petitions(tx, [petition_id])).get(petition_id)
    if petition is None:
        raise NotFound
    return petition
