"""The morning e-mail, sent on working days, that tells officers about unread notices in their inbox."""

from datetime import datetime, timedelta

from services.notifications.mail.store import emails, officer_emails
from services.notifications.mail.usecases.emails import HOME, write_at_once
from services.notifications.notices.wording import OFFICER_EMAIL, email_parts
from shared.contracts.membership import OfficerChanged
from shared.db.officers import copy_of, get_copy, save_officer_copy
from shared.db.rulebooks import rulebook_in_force
from shared.db.transaction import Transaction
from shared.kernel.actor import TOKEN_ROLES, Actor, Role, Subject
from shared.kernel.addresses import is_mail_address
from shared.kernel.ids import new_id
from shared.kernel.terms import start_of

WITH_INBOX = TOKEN_ROLES - {Role.AUTHORITY, Role.OPERATOR}

AFTER_NOTICES = timedelta(minutes=15)
"""Delay between the start of office hours and the morning e-mail, so that the morning's notices are issued first."""


async def write_to(tx: Transaction, actor: Actor, address: str) -> None:
    """Subscribe an officer to the morning e-mail at ``address``, starting on the next working day."""
    await officer_emails.set_address(tx, actor, address, await _next_morning(tx))


async def follow_officer(tx: Transaction, event: OfficerChanged) -> None:
    """Update the local copy of an officer, and adjust the morning e-mail subscription to the new roles and address.

    An officer is subscribed automatically only on getting a first role that has an inbox, so an officer who has
    unsubscribed stays unsubscribed.
    """
    subject = Subject(event.subject_issuer, event.subject_sub)
    before = await copy_of(tx, subject)
    await save_officer_copy(tx, event)
    after, morning = await get_copy(tx, subject), await _next_morning(tx)
    if before is not None and before.account != after.account and is_mail_address(after.account):
        await officer_emails.move_address(tx, subject, before.account, after.account, morning)
        await emails.redirect_calls(tx, before.account, after.account)
    if after.roles is None:  # an external identity provider does not report role changes
        return
    if not after.roles and not after.only_case:
        await emails.redirect_calls(tx, after.account, None)
    roles = WITH_INBOX.intersection(after.roles)
    is_first = before is None or WITH_INBOX.isdisjoint(before.roles or ())
    if not roles:
        await officer_emails.end_address(tx, subject)
    elif await officer_emails.address_of(tx, Actor(subject)) is not None:
        await officer_emails.set_roles(tx, subject, roles)
    elif is_first and is_mail_address(after.account):
        await write_to(tx, Actor(subject, frozenset(map(Role, roles))), after.account)


async def _next_morning(tx: Transaction) -> datetime:
    rulebook = await rulebook_in_force(tx)
    tomorrow = start_of(tx.today + timedelta(days=1), tx.zone)
    return rulebook.office_time(tomorrow, tx.zone) + AFTER_NOTICES


async def write_to_officers(tx: Transaction) -> int:
    """Queue the morning e-mail for each officer who is due and has new unread notices.

    Return the number of officers checked.
    """
    due = await officer_emails.lock_due(tx)
    for row in due:
        if row.has_news:
            await emails.forget_mornings(tx, row.subject)  # all morning e-mails have the same text
            texts = email_parts(OFFICER_EMAIL, tx.zone, {})
            await write_at_once(tx, new_id("ltr"), row.address, texts, HOME, officer=row.subject)
        await officer_emails.note_looked(
            tx, row.subject, await _next_morning(tx), told=row.has_news
        )
    return len(due)
