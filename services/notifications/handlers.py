"""Event handlers of the notifications service, for its own events and those of other services.

``handlers()``, at the end of the module, maps each event type to its handlers.
"""

from collections.abc import Awaitable, Callable, Sequence
from datetime import timedelta
from typing import Any

from services.notifications.circulars.usecases.blocking import write_to_those_who_left
from services.notifications.circulars.usecases.missed import report_missed_members
from services.notifications.delivery.usecases.disconnected_systems import schedule_webhook_check
from services.notifications.delivery.usecases.issuing import give_notice_of_announcement
from services.notifications.delivery.usecases.member_webhooks import create_member_webhooks
from services.notifications.endpoints import store as endpoints
from services.notifications.endpoints.store import machine_now
from services.notifications.mail.store.mandates import record_machine_mandates
from services.notifications.mail.usecases.emails import email_replaced_contacts, queue_email
from services.notifications.mail.usecases.mandate_emails import (
    email_mandate_changes,
    email_mandate_ended,
)
from services.notifications.mail.usecases.officer_alerts import (
    email_2fa_alert,
    email_authority,
    email_officer_change,
)
from services.notifications.mail.usecases.officer_emails import follow_officer
from services.notifications.notices.domain.announcement import Announcement, TemplateTexts
from services.notifications.notices.store.background import (
    explanation_of,
    find_circular,
    find_description,
    step_of,
    title_of_proposal,
)
from services.notifications.notices.store.mergers import save_mergers
from services.notifications.notices.store.muting import unmute_for_new_contacts, unmute_rejoined
from services.notifications.notices.wording import (
    TEMPLATES,
    NoticeRenderData,
    address_in,
    legacy_event_digest,
    render_announcement,
)
from services.notifications.overview.usecases import (
    delete_copies,
    email_former_members,
    follow_days,
    restore_last_contacts,
    with_successors,
)
from shared.contracts.amendments import (
    ConventionCameIntoForce,
    ConventionPromulgated,
    DaysEntered,
    ProposalReminderDue,
    ProposalVotesCast,
    RulebookInForce,
)
from shared.contracts.base import Event
from shared.contracts.cases import (
    LetterSetAside,
    MatterExplained,
    MatterStepNamed,
    MatterUpdated,
    ResultPublished,
)
from shared.contracts.catalog import CATALOG
from shared.contracts.membership import (
    BulletinPublished,
    ContactsAnnounced,
    MandateExpiring,
    MandateKind,
    MemberAcceded,
    MemberEndingAnnounced,
    MemberEndingRetracted,
    RepresentativeAppointed,
)
from shared.contracts.membership_contacts import ContactsRestored
from shared.contracts.membership_deletions import DataDeleted
from shared.contracts.membership_officers import (
    MandatesDisclaimed,
    OfficerChanged,
    OfficerCodeReported,
)
from shared.contracts.membership_systems import SystemDisconnected
from shared.contracts.notifications import (
    CircularBlocked,
    CircularCorrected,
    PetitionAdvanced,
    PetitionCorrected,
)
from shared.contracts.pending import PendingActAdvanced
from shared.db.disclaimers import save_disclaimer
from shared.db.roster import highest_version
from shared.db.roster_changes import ROSTER_EVENTS, apply_register_changes
from shared.db.rulebooks import rulebook_in_force, save_rulebook_copy
from shared.db.transaction import Transaction
from shared.kernel.actor import Issuer, Role
from shared.kernel.ids import min_id_at
from shared.logs import get_logger
from shared.messaging.handler import EventHandler, EventHandlers, each

log = get_logger(__name__)

MAX_EVENT_AGE = timedelta(days=30)
"""Maximum age of an event that still triggers an e-mail.

When an older event is handled again after an upgrade, its e-mail may already have been sent and deleted.
"""

CustomWordingLookup = Callable[[Transaction, str], Awaitable[TemplateTexts | None]]
"""A function that looks up the custom wording, if any, that replaces the built-in notice text for an event type."""


def notify_of_event(own_words: CustomWordingLookup, *, sends_mail: bool) -> EventHandler:
    """Return a handler that renders an event's template and notifies the recipients.

    Members and officers get a notice in their inbox. Recipients without an inbox get an e-mail instead, if
    ``sends_mail`` is true.
    """

    async def tell(tx: Transaction, event: Event) -> None:
        address = address_in(event)
        is_for_authority = isinstance(event, PendingActAdvanced) and event.role == Role.AUTHORITY
        if address is None and not is_for_authority:
            news = await _announcement_of(tx, event, own_words)
            announcement = await with_successors(tx, event, news)
            digest = legacy_event_digest(event)
            await give_notice_of_announcement(tx, announcement, tx.event_id, digest)
        elif sends_mail and tx.event_id > min_id_at("evt", await machine_now(tx) - MAX_EVENT_AGE):
            news = await _announcement_of(tx, event, own_words)
            if address is None:
                await email_authority(tx, news)  # the authority has no inbox
            else:
                texts = list(zip(news.title, news.body, strict=True))
                await queue_email(tx, tx.event_id, address, texts, news.link)

    return each(tell)


async def _announcement_of(
    tx: Transaction, event: Event, own_words: CustomWordingLookup
) -> Announcement:
    """Render the notice text for an event, using the operator's custom wording if there is any."""
    own = await own_words(tx, event.type)
    ballot = version = entry = step = circular = None
    if isinstance(event, ConventionPromulgated | ConventionCameIntoForce):
        version = await find_description(tx, event.convention_id, event.version)
    if isinstance(event, ProposalReminderDue | ProposalVotesCast):
        ballot = await title_of_proposal(tx, event.proposal_id)
    if isinstance(event, MatterUpdated):
        entry, step = await explanation_of(tx, tx.event_id), await step_of(tx, tx.event_id)
    if event.aggregate == "circular":
        circular = await find_circular(tx, event.aggregate_id)
    rulebook = await rulebook_in_force(tx)
    background = NoticeRenderData(rulebook, ballot, version, entry, step, circular)
    try:
        return render_announcement(event, tx.zone, own, background)
    except Exception:
        if own is None:
            raise
        log.exception("own_words_failed", type=event.type)  # members must still get the notice
        return render_announcement(event, tx.zone, background=background)


async def _send_webhooks(tx: Transaction, events: Sequence[Any]) -> None:
    """Queue webhooks about changes to a member's own data.

    Changes that the roster has already seen are skipped, so that rebuilding the roster does not send them again.
    """
    known = await highest_version(tx)
    news = [e for e in events if getattr(e, "register_version", known + 1) > known]
    await create_member_webhooks(tx, news)


def update_roster(issuer: Issuer | None, sender: str | None) -> EventHandler:
    """Return a handler that applies changes of the member register to the roster, its local copy.

    The handler also e-mails the representatives whose mandates begin or end. ``issuer`` is the identity provider whose
    accounts are e-mail addresses, or None if representatives get no e-mail.
    """

    async def enter(tx: Transaction, events: Sequence[Any]) -> None:
        given = (e for e in events if isinstance(e, RepresentativeAppointed))
        await record_machine_mandates(
            tx, (e.representative_id for e in given if e.kind is MandateKind.MACHINE)
        )
        await save_mergers(tx, events)
        known = await highest_version(tx)
        news = [c for c in await apply_register_changes(tx, events) if c.register_version > known]
        if joined := [c for c in news if isinstance(c, MemberAcceded)]:
            await unmute_rejoined(tx, [c.register_version for c in joined])
            await report_missed_members(tx, joined)
        if issuer is not None:
            await email_mandate_changes(tx, news, issuer, sender or "")

    return EventHandler(enter, at_once=True)


def notify_of_expired_mandate(issuer: Issuer | None, sender: str | None) -> EventHandler:
    """Return a handler that e-mails a representative whose mandate has expired.

    The representative needs an e-mail because the unit's inbox is inaccessible without a mandate.
    """

    async def tell(tx: Transaction, event: MandateExpiring) -> None:
        if issuer is not None and event.is_over and tx.now - event.valid_until <= MAX_EVENT_AGE:
            await email_mandate_ended(tx, event.representative_id, issuer, sender or "")

    return each(tell)


def notify_former_members(issuer: Issuer | None, sender: str) -> EventHandler:
    """Return a handler that e-mails news of a petition or a case to the last contact address of a former member.

    See ``update_roster`` for ``issuer``.
    """

    async def tell(tx: Transaction, event: Event) -> None:
        if tx.event_id > min_id_at("evt", await machine_now(tx) - MAX_EVENT_AGE):
            await email_former_members(tx, event, issuer, sender)

    return each(tell)


def notify_of_officer_change(issuer: Issuer | None) -> EventHandler:
    """Return a handler that e-mails all officers when an officer is added, changed or removed.

    No e-mail is sent if ``issuer`` is None.
    """

    async def tell(tx: Transaction, event: OfficerChanged) -> None:
        if issuer is not None and tx.event_id > min_id_at(
            "evt", await machine_now(tx) - MAX_EVENT_AGE
        ):
            await email_officer_change(tx, event)

    return each(tell)


def notify_of_2fa_change(issuer: Issuer | None, own_words: CustomWordingLookup) -> EventHandler:
    """Return a handler that e-mails the notice about an officer's 2FA recovery codes or new authenticator app.

    No e-mail is sent if ``issuer`` is None.
    """

    async def tell(tx: Transaction, event: OfficerCodeReported) -> None:
        if issuer is not None and tx.event_id > min_id_at(
            "evt", await machine_now(tx) - MAX_EVENT_AGE
        ):
            news = await _announcement_of(tx, event, own_words)
            await email_2fa_alert(tx, event.officer_id, news)

    return each(tell)


def save_contacts(sender: str | None) -> EventHandler:
    """Return a handler that saves members' contact e-mail addresses and notifies each address that is replaced.

    ``sender`` is the From address, or None if e-mail is disabled.
    """

    async def save(tx: Transaction, event: ContactsAnnounced) -> None:
        contacts = {c.member_id: c.email for c in event.contacts}
        if sender is not None:
            await email_replaced_contacts(tx, contacts, sender)
        await unmute_for_new_contacts(tx, contacts)
        await endpoints.save_contacts(tx, contacts)

    return each(save)


async def _keep(_tx: Transaction, _events: Sequence[Any]) -> None:
    """Do nothing, so that the event is only stored in the event inbox.

    The handler of the following event reads it from there to compose its notice.
    """


_WEBHOOKS = EventHandler(_send_webhooks, at_once=True)


def handlers(
    issuer: Issuer | None, sender: str | None, own_words: CustomWordingLookup
) -> EventHandlers:
    """Return the service's event handlers by event type.

    See ``update_roster`` for ``issuer`` and ``save_contacts`` for ``sender``.
    """
    enter = update_roster(issuer, sender)
    notify = notify_of_event(own_words, sends_mail=sender is not None)
    # A later key overrides an earlier one, so an event with a template and other handlers must list ``notify`` again.
    found: dict[type[Event], list[EventHandler]] = {
        # Webhooks must run first: they skip any change that is already in the roster.
        **{event: [_WEBHOOKS, enter] for event in ROSTER_EVENTS},
        MemberEndingAnnounced: [_WEBHOOKS],
        MemberEndingRetracted: [_WEBHOOKS],
        ContactsAnnounced: [save_contacts(sender)],
        ContactsRestored: [each(restore_last_contacts)],
        DataDeleted: [each(delete_copies)],
        MatterStepNamed: [EventHandler(_keep, at_once=True)],
        LetterSetAside: [EventHandler(_keep, at_once=True)],
        MatterExplained: [EventHandler(_keep, at_once=True)],
        OfficerChanged: [notify_of_officer_change(issuer), each(follow_officer)],
        RulebookInForce: [each(save_rulebook_copy)],
        DaysEntered: [each(follow_days)],
        SystemDisconnected: [each(schedule_webhook_check)],
        **{CATALOG[type].event: [notify] for type in TEMPLATES},
        MandatesDisclaimed: [each(save_disclaimer), notify],
        OfficerCodeReported: [notify, notify_of_2fa_change(issuer, own_words)],
        MandateExpiring: [notify, notify_of_expired_mandate(issuer, sender)],
    }
    if sender is not None:
        for event in (CircularBlocked, CircularCorrected, BulletinPublished):
            found[event] = [notify, each(write_to_those_who_left)]
        after_exit = notify_former_members(issuer, sender)
        for answer in (PetitionAdvanced, PetitionCorrected, MatterUpdated, ResultPublished):
            found[answer] = [*found[answer], after_exit]
    return found
