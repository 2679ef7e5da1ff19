"""Alerts whoever handles a file when somebody outside the association adds an entry to it."""

from typing import cast

from services.cases.docket.domain.lifecycle import CASE_OFFICERS, Capacity
from services.cases.docket.domain.matter import Matter
from services.cases.docket.domain.procedures import DISPUTE
from services.cases.docket.domain.submissions import first_entry_of_sender_on, not_to_be_alerted
from services.cases.docket.store.alerts import is_hidden_from_an_officer
from services.cases.docket.usecases.recipients import (
    address_if_visible,
    addresses_of_staff,
    get_file_of,
    handler_as_actor,
    publish_once,
    turn_id_for,
)
from shared.contracts.cases import AlertStage, MatterKind, OfficerAddressed, OfficersAlerted
from shared.db.transaction import Transaction
from shared.kernel.actor import Role

_STAGE: AlertStage = "waiting_case_answered"


async def alert_to_submission(tx: Transaction, matter: Matter) -> None:
    """Alert the handlers to the latest entry of ``matter``, at most once for each sender and day.

    The case officers also get a notice in their shared inbox, or an e-mail each if that has to stay silent. Only its
    own mediator hears of a dispute.
    """
    occasion = f"{matter.id} {first_entry_of_sender_on(matter, tx.today, tx.zone)}"
    left_out = not_to_be_alerted(matter)
    addresses = await _addresses_of_handlers(tx, matter, left_out)

    if matter.procedure is not DISPUTE:
        if await is_hidden_from_an_officer(tx, [matter.id]):
            addresses |= await addresses_of_staff(tx, matter.id, *left_out)
        else:
            notice = OfficersAlerted(
                turn_id=turn_id_for(occasion), role="case_officer", stage=_STAGE
            )
            await publish_once(tx, notice)

    for address in sorted(addresses):
        email = OfficerAddressed(
            turn_id=turn_id_for(occasion, address),
            email=address,
            stage=_STAGE,
            kind=cast("MatterKind", matter.procedure.path),
            matter_id=matter.id,
        )
        await publish_once(tx, email)


async def _addresses_of_handlers(tx: Transaction, matter: Matter, left_out: set[str]) -> set[str]:
    """Return the addresses of those who are assigned to the matter's file, and can see the matter."""
    if matter.procedure is DISPUTE:
        role = Role.MEDIATOR
        holders = matter.holders_of(Capacity.MEDIATOR)
    else:
        # A report that belongs to a case is handled by the officers of that case.
        file = await get_file_of(tx, matter)
        role = Role.CASE_OFFICER
        holders = [holder for capacity in CASE_OFFICERS for holder in file.holders_of(capacity)]

    addresses = set()
    for holder in set(holders) - left_out:
        handler = await handler_as_actor(tx, holder, role)
        if address := await address_if_visible(tx, handler, matter.id):
            addresses.add(address)
    return addresses
