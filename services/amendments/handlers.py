"""Handlers for the events of other services."""

from collections.abc import Sequence

from services.amendments.proposals.domain.proposal import VoterRoll
from services.amendments.proposals.usecases.ballots import accept_roll
from services.amendments.proposals.usecases.proposals import call_supported_ballots
from services.amendments.text_import.usecases.texts import mark_text_in_use
from shared.contracts.base import RegisterChange
from shared.contracts.cases import TextApplied
from shared.contracts.membership import RollCertified
from shared.contracts.membership_officers import MandatesDisclaimed, OfficerChanged
from shared.db.transaction import Transaction
from shared.messaging.handler import EventHandler, EventHandlers, each
from shared.stores.officers.disclaimers import save_disclaimer
from shared.stores.officers.officers import save_officer_copy
from shared.stores.roster.changes import ROSTER_EVENTS, apply_register_changes


async def when_register_changed(tx: Transaction, changes: Sequence[RegisterChange]) -> None:
    """Update the local copy of the member register, and call a ballot on proposals that have enough supporters.

    The number of supporters that a proposal needs (Art. 27) falls when members leave.
    """
    await apply_register_changes(tx, changes)
    await call_supported_ballots(tx)


async def when_roll_certified(tx: Transaction, event: RollCertified) -> None:
    """Store a ballot's certified voter roll, and open the ballot if the roll matches the local roster (Art. 27)."""
    await accept_roll(
        tx, event.proposal_id, VoterRoll(event.register_version, event.count, event.digest)
    )


async def when_text_applied(tx: Transaction, _: TextApplied) -> None:
    """Prevent imports from replacing the convention text once a member has been judged under it (Art. 22, 27)."""
    await mark_text_in_use(tx)


_UPDATE_ROSTER = EventHandler(when_register_changed, at_once=True)

EVENT_HANDLERS: EventHandlers = {
    **{event: [_UPDATE_ROSTER] for event in ROSTER_EVENTS},
    MandatesDisclaimed: [each(save_disclaimer)],
    OfficerChanged: [each(save_officer_copy)],
    TextApplied: [each(when_text_applied)],
    RollCertified: [each(when_roll_certified)],
}
