"""All officers hear by e-mail when one comes, goes or is changed. The authority and operators have no inbox for a notice."""

from services.notifications.mail.store.officer_emails import read_copies
from services.notifications.mail.usecases.emails import HOME, write_at_once, write_email
from services.notifications.mail.usecases.officer_emails import WITH_INBOX
from services.notifications.notices.domain.announcement import Announcement
from services.notifications.notices.wording import OFFICER_CHANGED, email_parts
from shared.contracts.membership import OfficerChanged
from shared.db.transaction import Transaction
from shared.kernel.actor import Role
from shared.kernel.addresses import is_mail_address
from shared.kernel.roles import in_words


async def write_of_officer(tx: Transaction, event: OfficerChanged) -> None:
    """Write to the other officers, and to the person at the old and the new address. Call it before the copy is updated."""
    known = await read_copies(tx)
    before = next((one for one in known if one.id == event.officer_id), None)
    if event.changed_in is None or (before and before.version >= event.version):
        return
    is_new = before is None or (before.roles == [] and not before.only_case)
    has_left = event.roles == [] and not event.only_case
    is_new_address = is_new or before is None or before.account != event.account
    links = {one.account: "/v1/officers" for one in known if one.roles != []}
    if before and not is_new:
        links[before.account] = HOME
    links[event.account] = HOME  # it has the case of a person from outside
    fields = {
        **dict(event),
        "roles": in_words(event.roles),
        "is_new": is_new,
        "has_left": has_left,
    }
    for number, (address, link) in enumerate(links.items()):
        must_sign_in = address == event.account and is_new_address and not has_left
        texts = email_parts(OFFICER_CHANGED, tx.zone, {**fields, "must_sign_in": must_sign_in})
        if is_mail_address(address):
            await write_at_once(tx, f"ofc-{tx.event_id}-{number}", address, texts, link)


async def write_of_code(tx: Transaction, officer_id: str, news: Announcement) -> None:
    """Write at any hour to the officer in whose name somebody could sign in, and to those who have no inbox."""
    texts = list(zip(news.title, news.body, strict=True))
    for number, one in enumerate(await read_copies(tx)):
        has_no_inbox = one.roles and WITH_INBOX.isdisjoint(one.roles)
        if (one.id == officer_id or has_no_inbox) and is_mail_address(one.account):
            link = news.link if one.roles else HOME
            await write_at_once(tx, f"ofc-{tx.event_id}-{number}", one.account, texts, link)


async def write_to_authority(tx: Transaction, news: Announcement) -> None:
    """Write to each officer of the supervising authority, in office hours."""
    texts = list(zip(news.title, news.body, strict=True))
    for number, one in enumerate(await read_copies(tx)):
        if Role.AUTHORITY in (one.roles or ()) and is_mail_address(one.account):
            await write_email(tx, f"ofc-{tx.event_id}-{number}", one.account, texts, news.link)
