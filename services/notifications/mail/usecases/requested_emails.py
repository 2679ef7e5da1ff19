"""The e-mails that a secretary asks for: a test of a draft, and a notice that a member has lost."""

from services.notifications.mail.domain.contents import MailedCircular
from services.notifications.mail.errors import NoEmailRecipient, NoOwnEmailAddress
from services.notifications.mail.store import officer_emails
from services.notifications.mail.store.emails import RESENT_PREFIX
from services.notifications.mail.store.notice_emails import member_addresses
from services.notifications.mail.usecases.emails import queue_urgent_email
from shared.db.transaction import Transaction
from shared.kernel.actor import Actor, Issuer, subject_of
from shared.kernel.addresses import is_mail_address
from shared.kernel.ids import new_id
from shared.stores.officers.officers import find_officer_copy


async def email_draft(
    tx: Transaction, circular_id: str, draft: MailedCircular, secretary: Actor, issuer: Issuer
) -> None:
    """Queue a test of a draft to the secretary's own address."""
    await queue_urgent_email(
        tx,
        new_id("ltr"),
        address=await _own_address(tx, secretary, issuer),
        texts=[(draft.title.zh, "")],  # for the export of the secretary's personal data
        link=f"/v1/circulars/{circular_id}",
        draft=draft,
    )


async def _own_address(tx: Transaction, actor: Actor, issuer: Issuer) -> str:
    """Return an officer's account, or else the address of the morning e-mail. A subject may be an earlier address."""
    subject = subject_of(actor)
    officer = await find_officer_copy(tx, subject)
    account = officer.account if officer else issuer.email_of(subject)
    if account and is_mail_address(account):
        return account

    subscription = await officer_emails.address_of(tx, actor)
    if subscription is None:
        raise NoOwnEmailAddress
    return subscription.address


async def resend_notice(tx: Transaction, notice_id: str, member_id: str, issuer: Issuer) -> None:
    """Queue a notice again for a member's present addresses. The new ids keep mail programs from hiding a duplicate."""
    addresses = await member_addresses(tx, notice_id, member_id, issuer)
    if not addresses:
        raise NoEmailRecipient

    for address, representative_id in addresses.items():
        await queue_urgent_email(
            tx,
            new_id(RESENT_PREFIX),
            address=address,
            texts=[],
            link=f"/v1/inbox/{notice_id}",
            notice_id=notice_id,
            member_id=member_id,
            representative_id=representative_id,
        )
