"""Which of a visitor's other members have got a circular, and have yet to answer it."""

import asyncio
from collections.abc import Awaitable, Callable, Sequence
from dataclasses import dataclass
from http import HTTPStatus

from services.portal.api import Refused
from services.portal.client.lookups import OwnMandate
from services.portal.client.root import Client
from services.portal.return_addresses import LINKED_MEMBER, linked_member
from services.portal.web.page import MAX_MEMBERS, Page, Redirect


@dataclass(frozen=True)
class OwingMembers:
    """The members that owe a reply or a confirmation, and how many were too many to look up."""

    mandates: Sequence[OwnMandate] = ()
    left_out: int = 0


async def members_that_owe(page: Page, circular_id: str) -> OwingMembers:
    """Look up the visitor's other members, unless the link names a member: each of them gets its own e-mail."""
    if page.mandate_for(linked_member(page.address)):
        return OwingMembers()

    others = [mandate for mandate in page.other_members if "circulars" in mandate.may_do]
    asked = others[: MAX_MEMBERS - 1]
    owed = await asyncio.gather(*(_owes(page, mandate, circular_id) for mandate in asked))
    owing = [mandate for mandate, is_owed in zip(asked, owed, strict=True) if is_owed]
    return OwingMembers(owing, left_out=len(others) - len(asked))


async def _owes(page: Page, mandate: OwnMandate, circular_id: str) -> bool:
    inbox = Client(page.connection.acting_for(mandate.member_id)).inbox
    return bool(await page.optional.items(inbox.listing(about_id=circular_id, outstanding=True)))


async def read_as_recipient[T](page: Page, read: Callable[[Client], Awaitable[T]]) -> T:
    """Read a circular or a message. If it went only to another of the visitor's members, offer to switch to that."""
    try:
        return await read(page.api)
    except Refused as refusal:
        if refusal.status == HTTPStatus.NOT_FOUND:
            for mandate in page.other_members[: MAX_MEMBERS - 1]:
                if await page.optional(read(Client(page.connection.acting_for(mandate.member_id)))):
                    link = page.formats.url(page.path, **{LINKED_MEMBER: mandate.member_id})
                    raise Redirect(link) from None
        raise
