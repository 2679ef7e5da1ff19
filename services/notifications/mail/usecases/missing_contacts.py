"""Detection of members' dead contact addresses. Each address is reported to the registrars once."""

from collections.abc import Mapping
from dataclasses import replace

from services.notifications.endpoints.domain.endpoint import MAILTO
from services.notifications.endpoints.store import machine_now
from services.notifications.mail.domain.missing_contact import MAX_BOUNCE_DELAY, MissingContact
from services.notifications.mail.store import missing_contacts
from shared.contracts.notifications import ContactUnreachable
from shared.db.transaction import Transaction
from shared.kernel.time_limits import civil_day


async def record_missing_contacts(tx: Transaction, urls: Mapping[str, str]) -> None:
    """Record that mail servers have just rejected these contact addresses as nonexistent.

    ``urls`` maps endpoint ids to ``mailto:`` URLs.
    """
    now = await machine_now(tx)
    for endpoint_id, url in sorted(urls.items()):
        previous = await missing_contacts.lock_missing(tx, endpoint_id)
        if previous is None:
            contact = MissingContact(endpoint_id=endpoint_id, url=url, since=now, latest_at=now)
        else:
            # An accepted e-mail counts as arrived only once it is too old to bounce.
            arrived_at = await missing_contacts.last_accepted_at(
                tx, endpoint_id, now - MAX_BOUNCE_DELAY
            )
            contact = previous.with_rejection(url, now, arrived_at)

        await missing_contacts.save_missing(tx, contact)


async def tell_of_missing_contacts(tx: Transaction) -> int:
    """Notify the registrars of newly detected dead contact addresses, and return their number."""
    now = await machine_now(tx)
    count = 0
    for suspect in await missing_contacts.unreported_contacts(tx):
        contact = replace(suspect.contact, told_at=now)
        # ``others`` counts the other contact addresses at the same provider, and ``reached`` those that work.
        is_dead = suspect.is_disabled or contact.is_dead(
            now, tx.zone, others=suspect.others, reached=suspect.reached
        )

        if is_dead and await missing_contacts.mark_reported(tx, contact):
            count += 1
            await tx.publish(
                ContactUnreachable(
                    member_id=suspect.member_id,
                    legal_name_zh=suspect.legal_name_zh,
                    legal_name_en=suspect.legal_name_en,
                    email=contact.url.removeprefix(MAILTO),
                    since=civil_day(contact.since, tx.zone),
                )
            )
    return count
