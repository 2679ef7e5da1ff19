"""E-mails to officers about staff changes and 2FA changes, and e-mails to the supervising authority.

These are sent as e-mail because the authority and operators have no inbox for notices.
"""

from services.notifications.mail.domain.contents import HOME_LINK
from services.notifications.mail.store.officer_emails import read_officer_copies
from services.notifications.mail.usecases.emails import queue_email, queue_urgent_email
from services.notifications.mail.usecases.officer_emails import ROLES_WITH_INBOX
from services.notifications.notices.domain.announcement import Announcement
from services.notifications.notices.wording import OFFICER_CHANGED, email_parts
from shared.contracts.membership_officers import OfficerChanged
from shared.db.transaction import Transaction
from shared.kernel.actor import Role
from shared.kernel.addresses import is_mail_address
from shared.kernel.roles import format_roles


async def email_officer_change(tx: Transaction, event: OfficerChanged) -> None:
    """E-mail all officers that an officer was added, changed or removed.

    The affected officer is e-mailed at both the old and the new address. Call this before the local copy of the officer
    is updated.
    """
    officers = await read_officer_copies(tx)
    before = next((officer for officer in officers if officer.id == event.officer_id), None)
    # Skip the initial officers, who have no ``changed_in``, and changes that the local copy already has.
    if event.changed_in is None or (before and before.version >= event.version):
        return

    # ``roles`` is None if an external identity provider assigns them, so only [] means no roles. ``only_case`` is the
    # one case that an external reviewer may see.
    is_new = before is None or (before.roles == [] and not before.only_case)
    has_left = event.roles == [] and not event.only_case
    is_new_address = is_new or before is None or before.account != event.account

    link_by_address = {
        officer.account: "/v1/officers" for officer in officers if officer.roles != []
    }
    if before and not is_new:
        link_by_address[before.account] = HOME_LINK
    link_by_address[event.account] = HOME_LINK  # the home page shows an external reviewer's case

    fields = {
        **dict(event),
        "roles": format_roles(event.roles),
        "is_new": is_new,
        "has_left": has_left,
    }
    for number, (address, link) in enumerate(link_by_address.items()):
        must_sign_in = address == event.account and is_new_address and not has_left
        texts = email_parts(OFFICER_CHANGED, tx.zone, {**fields, "must_sign_in": must_sign_in})
        if is_mail_address(address):
            await queue_urgent_email(tx, f"ofc-{tx.event_id}-{number}", address, texts, link)


async def email_2fa_alert(tx: Transaction, officer_id: str, announcement: Announcement) -> None:
    """Immediately e-mail an alert about an officer's 2FA recovery codes or new authenticator app.

    It goes to the affected officer, whose account could be misused, and to the officers who have no inbox.
    """
    texts = list(zip(announcement.title, announcement.body, strict=True))
    for number, officer in enumerate(await read_officer_copies(tx)):
        has_no_inbox = officer.roles and ROLES_WITH_INBOX.isdisjoint(officer.roles)
        if (officer.id == officer_id or has_no_inbox) and is_mail_address(officer.account):
            link = announcement.link if officer.roles else HOME_LINK
            await queue_urgent_email(
                tx, f"ofc-{tx.event_id}-{number}", officer.account, texts, link
            )


async def email_authority(tx: Transaction, announcement: Announcement) -> None:
    """Queue an e-mail to each officer of the supervising authority, to be sent during office hours."""
    texts = list(zip(announcement.title, announcement.body, strict=True))
    for number, officer in enumerate(await read_officer_copies(tx)):
        if Role.AUTHORITY in (officer.roles or ()) and is_mail_address(officer.account):
            await queue_email(
                tx, f"ofc-{tx.event_id}-{number}", officer.account, texts, announcement.link
            )
