"""Handlers for the events that the membership service consumes from other services."""

from functools import partial

from services.membership.applications.store import save_version_copy
from services.membership.applications.usecases.rejoining import register_founding_unit
from services.membership.bulletins.store import save_checkpoint_copy
from services.membership.endings import usecases as endings
from services.membership.members.usecases import note_refused_email
from services.membership.overview.usecases import follow_days
from services.membership.personal_data.store.held import replace_open_matters
from services.membership.register.domain.particulars import Particulars
from services.membership.register.domain.period import (
    AnnulmentOutcome,
    Cancellation,
    CancellationAnnulment,
)
from services.membership.register.usecases import certify_roll
from shared.contracts.amendments import (
    ConventionDescribed,
    ConventionFounded,
    DaysEntered,
    RollRequested,
    RulebookInForce,
)
from shared.contracts.cases import (
    CancellationDecided,
    CancellationStayed,
    MeasureAnnulled,
    UnitsInCasesListed,
)
from shared.contracts.former_units import FormerUnitsListed
from shared.contracts.notifications import ContactUnreachable, LogSigned, PetitionersListed
from shared.db.transaction import Transaction
from shared.kernel.actor import Issuer, Subject
from shared.messaging.handler import EventHandlers, each
from shared.stores.rulebook.rulebooks import save_rulebook_copy


async def when_cancellation_decided_end_membership(
    tx: Transaction, event: CancellationDecided
) -> None:
    """Terminate a unit's membership after a violation case has decided to cancel it (Art. 23)."""
    await endings.cancel_membership(
        tx,
        event.member_id,
        Cancellation(
            case_id=event.case_id,
            decision_number=event.decision_number,
            effective_at=event.effective_at,
            deciders=frozenset(Subject(decider.issuer, decider.sub) for decider in event.deciders),
        ),
    )


async def when_cancellation_stayed_suspend_it(tx: Transaction, event: CancellationStayed) -> None:
    """Suspend a membership cancellation while the violation case reviews it, so the unit stays a member (Art. 23)."""
    await endings.stay_cancellation(tx, event.member_id, event.case_id, event.decision_number)


async def when_measure_annulled_restore_membership(tx: Transaction, event: MeasureAnnulled) -> None:
    """Reinstate or readmit a unit after the cancellation of its membership was annulled (Art. 23)."""
    await endings.annul_cancellation(
        tx,
        event.member_id,
        CancellationAnnulment(
            event.case_id, AnnulmentOutcome(event.outcome), event.readmitted_from
        ),
    )


async def when_roll_requested_certify_it(tx: Transaction, event: RollRequested) -> None:
    """Certify the voter roll for the ballot on an amendment proposal (Art. 27)."""
    await certify_roll(tx, event.proposal_id)


async def when_convention_founded_enter_initiating_units(
    tx: Transaction, event: ConventionFounded
) -> None:
    """Register the convention's founding units as members, without an application (Art. 26).

    Their membership starts on the date the convention takes effect.
    """
    for unit in event.initiating_units:
        particulars = Particulars.checked(
            legal_name_zh=unit.legal_name_zh,
            legal_name_en=unit.legal_name_en,
            sectors=unit.sectors,
            legal_representative=unit.legal_representative,
            contact_email=unit.contact_email,
        )
        await register_founding_unit(
            tx,
            unit.identifier,
            particulars,
            valid_on=event.valid_on,
            legal_representative=Subject(unit.subject_issuer, unit.subject_sub),
        )


async def when_convention_described_save_version(
    tx: Transaction, event: ConventionDescribed
) -> None:
    """Store a local copy of a convention version's number, effective date and text hash.

    They are needed to record which text a unit signs when it joins (Art. 26).
    """
    await save_version_copy(tx, event.version, event.in_force_on, event.text_digest)


async def when_log_signed_save_checkpoint(tx: Transaction, event: LogSigned) -> None:
    """Store the latest signed checkpoint of the public log, to be included in the next bulletin."""
    await save_checkpoint_copy(tx, event.checkpoint)


async def when_former_units_listed_save_open_matters(
    tx: Transaction, event: FormerUnitsListed
) -> None:
    """Store the list of former members that still have an open matter in the publishing service.

    The last contact addresses of these units are exempt from deletion.
    """
    publisher, _, _ = event.type.partition(".")
    await replace_open_matters(tx, publisher, [unit.member_id for unit in event.units])


async def when_contact_unreachable_mark_unit(tx: Transaction, event: ContactUnreachable) -> None:
    """Mark a unit as unreachable because e-mail to its contact address is undeliverable.

    The unit stays on the registrars' list of unreachable members until it has a different address.
    """
    await note_refused_email(tx, event.member_id, event.email)


EVENT_HANDLERS: EventHandlers = {
    ContactUnreachable: [each(when_contact_unreachable_mark_unit)],
    UnitsInCasesListed: [each(when_former_units_listed_save_open_matters)],
    PetitionersListed: [each(when_former_units_listed_save_open_matters)],
    LogSigned: [each(when_log_signed_save_checkpoint)],
    RulebookInForce: [each(save_rulebook_copy)],
    CancellationDecided: [each(when_cancellation_decided_end_membership)],
    CancellationStayed: [each(when_cancellation_stayed_suspend_it)],
    MeasureAnnulled: [each(when_measure_annulled_restore_membership)],
    RollRequested: [each(when_roll_requested_certify_it)],
    ConventionDescribed: [each(when_convention_described_save_version)],
    ConventionFounded: [each(when_convention_founded_enter_initiating_units)],
}


def handlers(issuer: Issuer) -> EventHandlers:
    """Return all event handlers of the membership service, keyed by event class.

    ``issuer`` is the identity provider. It determines whether an application's signatories can be notified by e-mail.
    """
    return {**EVENT_HANDLERS, DaysEntered: [each(partial(follow_days, issuer))]}
