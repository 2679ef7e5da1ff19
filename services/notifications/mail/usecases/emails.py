"""Write letters: e-mail to people, such as applicants, representatives and officers."""

from collections.abc import Mapping, Sequence
from dataclasses import asdict
from datetime import timedelta
from email.utils import parseaddr

from services.notifications.endpoints.domain.endpoint import MAILTO
from services.notifications.mail.store import emails
from services.notifications.notices.wording import CONTACT_REPLACED, email_parts
from shared.db.rulebooks import rulebook_in_force
from shared.db.transaction import Transaction

HOME = "/v1/"
"""The link to the home page."""


async def write_email(
    tx: Transaction,
    id: str,
    address: str,
    texts: Sequence[tuple[str, str]],
    link: str,
    wait: timedelta = timedelta(0),
) -> None:
    """Send a title and a text in each language to ``address``, in office hours. A repeated ``id`` sends nothing.

    ``wait``: not before this time has passed.
    """
    rulebook = await rulebook_in_force(tx)
    due_at = rulebook.office_time(tx.now + wait, tx.zone)
    await emails.add_email(tx, id, address, texts, link, due_at)


async def write_at_once(
    tx: Transaction,
    id: str,
    address: str,
    texts: Sequence[tuple[str, str]],
    link: str,
    **whose: object,
) -> None:
    """The same at any hour, and before the letters that wait. ``whose``: see ``add_email``."""
    await emails.add_email(tx, id, address, texts, link, tx.now - emails.AHEAD, **whose)


async def write_to_former_addresses(
    tx: Transaction, contacts: Mapping[str, str], sender: str
) -> None:
    """Tell the present contact addresses of members that others take their place. Call it before these are saved."""
    for number, row in enumerate(await emails.contacts_of(tx, contacts)):
        if row.url != MAILTO + contacts[row.member_id]:
            fields = {**asdict(row), "contact": parseaddr(sender)[1]}
            texts = email_parts(CONTACT_REPLACED, tx.zone, fields)
            address, link = row.url.removeprefix(MAILTO), f"/v1/members/{row.member_id}"
            await write_email(tx, f"{tx.event_id}-{number}", address, texts, link)
