"""The morning e-mail, sent on working days, that tells officers about unread notices in their inbox."""

from datetime import datetime, timedelta

from services.notifications.mail.domain.contents import HOME_LINK
from services.notifications.mail.store import emails, officer_emails
from services.notifications.mail.usecases.emails import queue_urgent_email
from services.notifications.notices.wording import OFFICER_EMAIL, email_parts
from shared.contracts.membership_officers import OfficerChanged
from shared.db.transaction import Transaction
from shared.kernel.actor import TOKEN_ROLES, Actor, Role, Subject
from shared.kernel.addresses import is_mail_address
from shared.kernel.ids import new_id
from shared.kernel.time_limits import start_of
from shared.stores.officers.officers import find_officer_copy, get_officer_copy, save_officer_copy
from shared.stores.rulebook.rulebooks import rulebook_in_force

ROLES_WITH_INBOX = TOKEN_ROLES - {Role.AUTHORITY, Role.OPERATOR}

MORNING_EMAIL_DELAY = timedelta(minutes=15)
"""Delay between the start of office hours and the morning e-mail, so that the morning's notices are issued first."""


async def subscribe_officer(tx: Transaction, actor: Actor, address: str) -> None:
    """Subscribe an officer to the morning e-mail at ``address``, starting on the next working day."""
    await officer_emails.set_address(tx, actor, address, await _next_morning(tx))


async def follow_officer(tx: Transaction, event: OfficerChanged) -> None:
    """Update the local copy of an officer, and adjust the morning e-mail subscription to the new roles and address.

    An officer is subscribed automatically only on getting a first role that has an inbox, so an officer who has
    unsubscribed stays unsubscribed.
    """
    subject = Subject(event.subject_issuer, event.subject_sub)
    before = await find_officer_copy(tx, subject)
    await save_officer_copy(tx, event)
    after = await get_officer_copy(tx, subject)

    morning = await _next_morning(tx)
    if before is not None and before.account != after.account and is_mail_address(after.account):
        await officer_emails.move_address(tx, subject, before.account, after.account, morning)
        await emails.redirect_work_emails(tx, before.account, after.account)

    if after.roles is None:  # an external identity provider does not report role changes
        return
    # The officer has left: no role remains, nor access to a single case as an external reviewer.
    if not after.roles and not after.only_case:
        await emails.redirect_work_emails(tx, old=after.account, new=None)  # deletes them

    inbox_roles = ROLES_WITH_INBOX.intersection(after.roles)
    is_first_inbox_role = before is None or ROLES_WITH_INBOX.isdisjoint(before.roles or ())
    if not inbox_roles:
        await officer_emails.unsubscribe_officer(tx, subject)
    elif await officer_emails.address_of(tx, Actor(subject)) is not None:
        # The officer is already subscribed.
        await officer_emails.set_roles(tx, subject, inbox_roles)
    elif is_first_inbox_role and is_mail_address(after.account):
        await subscribe_officer(
            tx, Actor(subject, frozenset(map(Role, inbox_roles))), after.account
        )


async def _next_morning(tx: Transaction) -> datetime:
    rulebook = await rulebook_in_force(tx)
    tomorrow = start_of(tx.today + timedelta(days=1), tx.zone)
    return rulebook.office_time(tomorrow, tx.zone) + MORNING_EMAIL_DELAY


async def write_to_officers(tx: Transaction) -> int:
    """Queue the morning e-mail for each officer who is due and has new unread notices.

    Return the number of officers checked.
    """
    due_officers = await officer_emails.lock_due(tx)
    for officer in due_officers:
        if officer.has_news:
            # All morning e-mails have the same text, so the new one replaces any that are unsent.
            await emails.cancel_morning_emails(tx, officer.subject)
            texts = email_parts(OFFICER_EMAIL, tx.zone, {})
            await queue_urgent_email(
                tx, new_id("ltr"), officer.address, texts, HOME_LINK, officer=officer.subject
            )

        await officer_emails.schedule_next_check(
            tx, officer.subject, await _next_morning(tx), was_emailed=officer.has_news
        )
    return len(due_officers)
