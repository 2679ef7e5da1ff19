"""Tell officers by e-mail, on the morning of a working day, that something waits for them."""

from datetime import datetime, timedelta

from services.notifications.mail.store import letters, officer_emails
from services.notifications.mail.usecases.letters import HOME, write_at_once
from services.notifications.notices.wording import OFFICER_EMAIL, email_parts
from shared.contracts.membership import OfficerChanged
from shared.db.officers import copy_of, get_copy, keep_officer
from shared.db.rulebooks import rulebook_in_force
from shared.db.transaction import Work
from shared.kernel.actor import TOKEN_ROLES, Actor, Role, Subject
from shared.kernel.addresses import is_mail_address
from shared.kernel.ids import new_id
from shared.kernel.terms import start_of

WITH_INBOX = TOKEN_ROLES - {Role.AUTHORITY, Role.OPERATOR}

AFTER_NOTICES = timedelta(minutes=15)
"""So much later than offices open, because the notices of the morning come first."""


async def write_to(work: Work, actor: Actor, address: str) -> None:
    """Write to an officer at ``address``, from the next working morning on."""
    await officer_emails.set_address(work, actor, address, await _next_morning(work))


async def follow_officer(work: Work, event: OfficerChanged) -> None:
    """Update the copy of an officer, and let the e-mail follow the roles and the address.

    It begins with the first role that has an inbox. So it stays off for an officer who has switched it off.
    """
    subject = Subject(event.subject_issuer, event.subject_sub)
    before = await copy_of(work, subject)
    await keep_officer(work, event)
    after, morning = await get_copy(work, subject), await _next_morning(work)
    if before is not None and before.account != after.account and is_mail_address(after.account):
        await officer_emails.move_address(work, subject, before.account, after.account, morning)
        await letters.redirect_calls(work, before.account, after.account)
    if after.roles is None:  # the association's own provider does not say when they change
        return
    if not after.roles and not after.only_case:
        await letters.redirect_calls(work, after.account, None)
    roles = WITH_INBOX.intersection(after.roles)
    is_first = before is None or WITH_INBOX.isdisjoint(before.roles or ())
    if not roles:
        await officer_emails.end_address(work, subject)
    elif await officer_emails.address_of(work, Actor(subject)) is not None:
        await officer_emails.set_roles(work, subject, roles)
    elif is_first and is_mail_address(after.account):
        await write_to(work, Actor(subject, frozenset(map(Role, roles))), after.account)


async def _next_morning(work: Work) -> datetime:
    rulebook = await rulebook_in_force(work)
    tomorrow = start_of(work.today + timedelta(days=1), work.zone)
    return rulebook.office_time(tomorrow, work.zone) + AFTER_NOTICES


async def write_to_officers(work: Work) -> int:
    """Write to the officers for whom it is time, if they have news. Returns the number of those that were looked at."""
    due = await officer_emails.lock_due(work)
    for row in due:
        if row.has_news:
            await letters.forget_mornings(work, row.subject)  # they all say the same
            texts = email_parts(OFFICER_EMAIL, work.zone, {})
            await write_at_once(work, new_id("ltr"), row.address, texts, HOME, officer=row.subject)
        await officer_emails.note_looked(
            work, row.subject, await _next_morning(work), told=row.has_news
        )
    return len(due)
