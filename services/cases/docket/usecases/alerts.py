"""Notifies case officers and mediators of tasks that have no deadline, such as a pending approval."""

from collections.abc import Sequence
from typing import Literal, cast

from services.cases.docket.domain.procedures import procedure_of
from services.cases.docket.store.alerts import is_hidden_from_an_officer
from services.cases.docket.usecases.recipients import (
    Recipient,
    address_if_visible,
    addresses_of_staff,
    staff_of,
)
from shared.contracts.cases import (
    AlertStage,
    CaseDelayed,
    Delay,
    DelayReported,
    LetterMarked,
    LetterMarkReported,
    MatterKind,
    OfficerAddressed,
    OfficersAlerted,
)
from shared.db.transaction import Transaction
from shared.kernel.actor import Actor, Role, Subject
from shared.kernel.ids import new_id


async def notify_officers(
    tx: Transaction,
    stage: AlertStage,
    matter_ids: Sequence[str],
    *people: Subject,
    role: Literal["case_officer", "mediator"] = "case_officer",
) -> None:
    """Send a notice to the shared inbox of ``role``, and e-mail a link to ``people``.

    All officers with a role share one inbox, so the notice names no matter. If the matter must be hidden from one of
    them, each of the others is e-mailed instead.
    """
    if not await is_hidden_from_an_officer(tx, matter_ids):
        await tx.publish(OfficersAlerted(turn_id=new_id("trn"), role=role, stage=stage))
    elif stage != "erasure_lapsed":  # which leaves nothing to do for the others
        others = set[Recipient]()
        for matter_id in matter_ids:
            others |= await staff_of(tx, matter_id, *people)
        for recipient in sorted(others, key=str):
            await tx.publish(recipient.reminder(new_id("trn")))

    for person in people:
        await _email_officer(tx, Actor(person, frozenset({Role(role)})), stage, matter_ids)


async def report_delay(tx: Transaction, case_id: str, by: Actor, how: Delay) -> None:
    """Tell the other case officers that ``by`` has delayed a case in a way that needs no approval."""
    if not await is_hidden_from_an_officer(tx, [case_id]):
        await tx.publish(CaseDelayed(turn_id=new_id("trn"), how=how))

    for address in sorted(await addresses_of_staff(tx, case_id, by.subject)):
        await tx.publish(
            DelayReported(turn_id=new_id("trn"), email=address, how=how, matter_id=case_id)
        )


async def report_error_mark(tx: Transaction, case_id: str, by: Actor) -> None:
    """Tell the other case officers that ``by`` has marked a letter as entered in error, which needs no approval."""
    if not await is_hidden_from_an_officer(tx, [case_id]):
        await tx.publish(LetterMarked(turn_id=new_id("trn")))

    for address in sorted(await addresses_of_staff(tx, case_id, by.subject)):
        await tx.publish(
            LetterMarkReported(turn_id=new_id("trn"), email=address, matter_id=case_id)
        )


async def _email_officer(
    tx: Transaction, person: Actor, stage: AlertStage, matter_ids: Sequence[str]
) -> None:
    """E-mail an officer a link to the first of the matters that they can see, if any."""
    for matter_id in matter_ids:
        if address := await address_if_visible(tx, person, matter_id):
            await tx.publish(
                OfficerAddressed(
                    turn_id=new_id("trn"),
                    email=address,
                    stage=stage,
                    kind=cast("MatterKind", procedure_of(matter_id).path),
                    matter_id=matter_id,
                )
            )
            return
