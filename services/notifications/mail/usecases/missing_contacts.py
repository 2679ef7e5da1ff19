"""Tell the registrars, once for each address, that no e-mail reaches the contact address of a member."""

from collections.abc import Mapping
from dataclasses import replace

from services.notifications.endpoints.domain.endpoint import MAILTO
from services.notifications.endpoints.store import machine_now
from services.notifications.mail.domain.missing_contact import RETURN_TIME, MissingContact
from services.notifications.mail.store import missing_contacts
from shared.contracts.notifications import ContactUnreachable
from shared.db.transaction import Work
from shared.kernel.terms import civil_day


async def note_missing(work: Work, urls: Mapping[str, str]) -> None:
    """Record that mail servers said just now that contact addresses do not exist. ``urls``: by endpoint id."""
    at = await machine_now(work)
    for endpoint_id, url in sorted(urls.items()):
        known = await missing_contacts.lock_missing(work, endpoint_id)
        if known is None:
            contact = MissingContact(endpoint_id=endpoint_id, url=url, since=at, latest_at=at)
        else:
            arrived_at = await missing_contacts.taken_at(work, endpoint_id, at - RETURN_TIME)
            contact = known.said_again(url, at, arrived_at)
        await missing_contacts.save_missing(work, contact)


async def tell_of_missing_contacts(work: Work) -> int:
    """Tell the registrars of the contact addresses that are dead. Returns their number."""
    now, count = await machine_now(work), 0
    for suspect in await missing_contacts.untold(work):
        contact = replace(suspect.contact, told_at=now)
        is_dead = suspect.is_disabled or contact.is_dead(
            now, work.zone, others=suspect.others, reached=suspect.reached
        )
        if is_dead and await missing_contacts.note_told(work, contact):
            count += 1
            await work.announce(
                ContactUnreachable(
                    member_id=suspect.member_id,
                    legal_name_zh=suspect.legal_name_zh,
                    legal_name_en=suspect.legal_name_en,
                    email=contact.url.removeprefix(MAILTO),
                    since=civil_day(contact.since, work.zone),
                )
            )
    return count
