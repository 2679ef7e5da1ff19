"""Notifies case officers and mediators of tasks that have no deadline, such as a pending approval."""

from collections.abc import Sequence
from typing import Literal, cast

from services.cases.docket.domain.lifecycle import HANDLERS
from services.cases.docket.domain.procedures import procedure_of
from services.cases.docket.store.alerts import is_hidden_from_an_officer
from services.cases.docket.store.matters import get_matter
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
from shared.kernel.actor import Actor, Role, Subject, subject_of
from shared.kernel.addresses import is_mail_address
from shared.kernel.errors import NotFound
from shared.kernel.ids import new_id
from shared.stores.officers.officers import find_officer_copy, known_officers


async def notify_officers(
    tx: Transaction,
    stage: AlertStage,
    matter_ids: Sequence[str],
    *people: Subject,
    role: Literal["case_officer", "mediator"] = "case_officer",
) -> None:
    """Send a notice to the shared inbox of ``role``, and e-mail a link to ``people``.

    All officers with a role share one inbox. The notice therefore names no matter, and is skipped if the matter must be
    hidden from one of them.
    """
    if not await is_hidden_from_an_officer(tx, matter_ids):
        await tx.publish(OfficersAlerted(turn_id=new_id("trn"), role=role, stage=stage))

    for person in people:
        await _email_officer(tx, Actor(person, frozenset({Role(role)})), stage, matter_ids)


async def report_delay(tx: Transaction, case_id: str, by: Actor, how: Delay) -> None:
    """Tell the other case officers that ``by`` has delayed a case in a way that needs no approval."""
    if not await is_hidden_from_an_officer(tx, [case_id]):
        await tx.publish(CaseDelayed(turn_id=new_id("trn"), how=how))

    for address in await _addresses_of_colleagues(tx, case_id, by):
        await tx.publish(
            DelayReported(turn_id=new_id("trn"), email=address, how=how, matter_id=case_id)
        )


async def report_error_mark(tx: Transaction, case_id: str, by: Actor) -> None:
    """Tell the other case officers that ``by`` has marked a letter as entered in error, which needs no approval."""
    if not await is_hidden_from_an_officer(tx, [case_id]):
        await tx.publish(LetterMarked(turn_id=new_id("trn")))

    for address in await _addresses_of_colleagues(tx, case_id, by):
        await tx.publish(
            LetterMarkReported(turn_id=new_id("trn"), email=address, matter_id=case_id)
        )


async def _addresses_of_colleagues(tx: Transaction, case_id: str, by: Actor) -> list[str]:
    """Return the e-mail addresses of the case officers other than ``by`` who can see the case."""
    # Roles from an identity provider are unknown here, so those colleagues are found by their part in the case.
    case = await get_matter(tx, case_id, by)
    people = {holder for capacity in HANDLERS for holder in case.holders_of(capacity)}
    people |= {str(officer.subject) for officer in await known_officers(tx)}

    addresses = []
    for person in sorted(people - {str(by.subject)}):
        colleague = Actor(Subject.parse(person), frozenset({Role.CASE_OFFICER}))
        address = await _address_of(tx, colleague)
        if address and await _can_see(tx, colleague, case_id):
            addresses.append(address)
    return addresses


async def _address_of(tx: Transaction, person: Actor) -> str | None:
    """Return an officer's e-mail address, or None if they have none or are known to lack the role."""
    officer = await find_officer_copy(tx, subject_of(person))
    if officer is None or (officer.roles is not None and person.roles.isdisjoint(officer.roles)):
        return None
    return officer.account if is_mail_address(officer.account) else None


async def _email_officer(
    tx: Transaction, person: Actor, stage: AlertStage, matter_ids: Sequence[str]
) -> None:
    """E-mail an officer a link to the first of the matters that they can see, if any."""
    address = await _address_of(tx, person)
    if address is None:
        return

    for matter_id in matter_ids:
        if await _can_see(tx, person, matter_id):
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


async def _can_see(tx: Transaction, officer: Actor, matter_id: str) -> bool:
    try:
        await get_matter(tx, matter_id, officer)
    except NotFound:
        return False
    return True
