"""Handlers for the events that the cases service consumes."""

from collections.abc import Sequence

from services.cases.docket.domain.acts import Effect
from services.cases.docket.store.roster import save_identifiers
from services.cases.memberships.usecases import (
    apply_membership_change,
    apply_to_matters,
    record_cancellation_effect,
    record_counted_cancellation,
)
from services.cases.officers.usecases import alert_to_mandates, follow_officer
from services.cases.overview.usecases.upkeep import follow_days
from services.cases.results.store import save_rejected_names
from services.cases.violations.domain import Version
from services.cases.violations.store import save_version_copy
from shared.contracts.amendments import (
    ConventionDescribed,
    ConventionPromulgated,
    DaysEntered,
    RulebookInForce,
)
from shared.contracts.base import Event, RegisterChange
from shared.contracts.cases import RegisterChangeRefused
from shared.contracts.membership import (
    MemberAcceded,
    MemberCancellationCounted,
    MemberCancellationMoot,
    MemberParticularsChanged,
    RepresentativeAppointed,
)
from shared.contracts.membership_names import NameRejected
from shared.contracts.membership_officers import MandatesDisclaimed, OfficerChanged
from shared.db.transaction import Transaction
from shared.logs import get_logger
from shared.messaging.handler import EventHandler, EventHandlers, each
from shared.stores.officers.disclaimers import save_disclaimer
from shared.stores.roster.changes import ROSTER_EVENTS, apply_register_changes
from shared.stores.roster.roster import highest_version
from shared.stores.rulebook.rulebooks import save_rulebook_copy

log = get_logger(__name__)


async def when_identified(
    tx: Transaction, events: Sequence[MemberAcceded | MemberParticularsChanged]
) -> None:
    """Store the members' identifiers (such as credit codes) from accession and change-of-details events."""
    await save_identifiers(tx, {(event.member_id, event.identifier) for event in events})


async def when_register_changed(tx: Transaction, changes: Sequence[RegisterChange]) -> None:
    """Update the local copy of the member register, and apply new changes to the affected matters.

    Terminations and their reversals update the unit's matters, and new mandates trigger conflict-of-interest alerts.
    Changes that the copy already had are skipped, because a rebuild replays all changes.
    """
    known_version = await highest_version(tx)
    applied = await apply_register_changes(tx, changes)
    new_changes = [change for change in applied if change.register_version > known_version]

    for change in new_changes:
        await apply_membership_change(tx, change)

    new_mandates = [
        change.representative_id
        for change in new_changes
        if isinstance(change, RepresentativeAppointed)
    ]
    if new_mandates:
        await alert_to_mandates(tx, new_mandates)


async def when_name_rejected(tx: Transaction, event: NameRejected) -> None:
    """Store a name that the registrars have rejected, so that it finds no case result."""
    names = {name for name in (event.legal_name_zh, event.legal_name_en) if name}
    await save_rejected_names(tx, event.member_id, names)


async def when_cancellation_moot(tx: Transaction, event: MemberCancellationMoot) -> None:
    """Record in the violation case that the unit had already left before its membership cancellation took effect
    (Art. 23).
    """
    await record_cancellation_effect(
        tx, event.case_id, Effect("moot", ended_by=event.ended_by.value)
    )


async def when_cancellation_counted(tx: Transaction, event: MemberCancellationCounted) -> None:
    """Record in the violation case that its membership cancellation counts after all (Art. 23)."""
    await record_counted_cancellation(tx, event.case_id, event.effective_on)


async def when_convention_promulgated(tx: Transaction, event: ConventionPromulgated) -> None:
    """Store a newly promulgated version of the convention.

    Conduct is judged by the wording that was in force at the time (Art. 22).
    """
    await save_version_copy(tx, Version(event.version, event.in_force_on, event.changed))


async def when_convention_described(tx: Transaction, event: ConventionDescribed) -> None:
    """Store a version of the convention together with the provisions that it repeals.

    A provision cannot be infringed after its repeal (Art. 22).
    """
    await save_version_copy(
        tx, Version(event.version, event.in_force_on, event.changed, event.repealed)
    )


_UPDATE_ROSTER = EventHandler(when_register_changed, at_once=True)
_STORE_IDENTIFIERS = EventHandler(when_identified, at_once=True)


def _roster_handlers(event: type[Event]) -> list[EventHandler]:
    if event in (MemberAcceded, MemberParticularsChanged):
        return [_UPDATE_ROSTER, _STORE_IDENTIFIERS]
    return [_UPDATE_ROSTER]


EVENT_HANDLERS: EventHandlers = {
    **{event: _roster_handlers(event) for event in ROSTER_EVENTS},
    NameRejected: [each(when_name_rejected)],
    MemberCancellationMoot: [each(when_cancellation_moot)],
    MemberCancellationCounted: [each(when_cancellation_counted)],
    RegisterChangeRefused: [each(apply_to_matters)],
    MandatesDisclaimed: [each(save_disclaimer)],
    OfficerChanged: [each(follow_officer)],
    RulebookInForce: [each(save_rulebook_copy)],
    DaysEntered: [each(follow_days)],
    ConventionPromulgated: [each(when_convention_promulgated)],
    ConventionDescribed: [each(when_convention_described)],
}
