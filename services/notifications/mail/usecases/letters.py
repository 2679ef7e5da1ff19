"""Write letters: e-mail to people, such as applicants, representatives and officers."""

from collections.abc import Mapping, Sequence
from dataclasses import asdict
from datetime import timedelta
from email.utils import parseaddr

from services.notifications.endpoints.domain.endpoint import MAILTO
from services.notifications.mail.store import letters
from services.notifications.notices.wording import CONTACT_REPLACED, email_parts
from shared.db.rulebooks import rulebook_in_force
from shared.db.transaction import Work

HOME = "/v1/"
"""The link to the home page."""


async def write_letter(
    work: Work,
    id: str,
    address: str,
    texts: Sequence[tuple[str, str]],
    link: str,
    wait: timedelta = timedelta(0),
) -> None:
    """Send a title and a text in each language to ``address``, in office hours. A repeated ``id`` sends nothing.

    ``wait``: not before this time has passed.
    """
    rulebook = await rulebook_in_force(work)
    due_at = rulebook.office_time(work.now + wait, work.zone)
    await letters.add_letter(work, id, address, texts, link, due_at)


async def write_at_once(
    work: Work, id: str, address: str, texts: Sequence[tuple[str, str]], link: str, **whose: object
) -> None:
    """The same at any hour, and before the letters that wait. ``whose``: see ``add_letter``."""
    await letters.add_letter(work, id, address, texts, link, work.now - letters.AHEAD, **whose)


async def write_to_former_addresses(work: Work, contacts: Mapping[str, str], sender: str) -> None:
    """Tell the present contact addresses of members that others take their place. Call it before these are saved."""
    for number, row in enumerate(await letters.contacts_of(work, contacts)):
        if row.url != MAILTO + contacts[row.member_id]:
            fields = {**asdict(row), "contact": parseaddr(sender)[1]}
            texts = email_parts(CONTACT_REPLACED, work.zone, fields)
            address, link = row.url.removeprefix(MAILTO), f"/v1/members/{row.member_id}"
            await write_letter(work, f"{work.event_id}-{number}", address, texts, link)
