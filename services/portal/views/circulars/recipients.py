"""The named recipients of a circular."""

import asyncio
from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from functools import partial
from typing import Any, Literal

from services.portal.client.endpoints import all_pages
from services.portal.client.lookups import MemberName
from services.portal.client.membership.members import Member, MemberListFilters
from services.portal.client.root import Client
from services.portal.views.circulars.pasted_names import names_in
from services.portal.web.i18n import _
from services.portal.web.member_field import MAX_SEARCHES, MemberField
from services.portal.web.page import MAX_MEMBER_IDS
from shared.http.lists.paging import MAX_PAGE_SIZE
from shared.kernel.names import comparison_key


class RecipientsField(MemberField):
    """A pasted list of members. Whole names are matched against the register; only the rest is searched for."""

    def __init__(self, label: str, hint: str = "", **options: Any) -> None:
        super().__init__(label, hint, multiple=True, rows=6, **options)
        self.max_searches = MAX_SEARCHES
        self._entries: list[str] = []

    @property
    def lines(self) -> list[str]:
        return self._entries

    async def prepare(self, api: Client) -> None:
        ids_by_name = await _read_ids_by_name(api) if self.value else {}
        # The longest text that a form can have takes seconds.
        self._entries = await asyncio.to_thread(_entries_in, self.value, ids_by_name)
        await super().prepare(api)

        if self.value and not self._entries:
            self.process_errors = [*self.process_errors, _("Enter the name of a member.")]


def _entries_in(text: str, ids_by_name: Mapping[str, set[str]]) -> list[str]:
    """Return the ids of the members that a text clearly names, followed by its unclear names."""
    ids: list[str] = []
    unclear = []
    for name in names_in(text, lambda part: comparison_key(part) in ids_by_name):
        matching_ids = ids_by_name.get(comparison_key(name), set())
        if len(matching_ids) == 1 or name.startswith("mem_"):
            ids += matching_ids or [name]
        else:
            unclear.append(name)
    return ids + unclear


async def _read_ids_by_name(api: Client) -> Mapping[str, set[str]]:
    """Return the ids of the present members by the comparison keys of their names and identifiers."""
    ids_by_name: dict[str, set[str]] = defaultdict(set)
    for member in await all_pages(api.public.members):
        for name in filter(None, (member.name.zh, member.name.en, member.identifier)):
            ids_by_name[comparison_key(name)].add(member.id)
    return ids_by_name


async def recipient_lines(api: Client, members: Iterable[Member | MemberName]) -> dict[str, str]:
    """Return each member's line in a ``RecipientsField``, by id: its name, or its identifier if it has a namesake."""
    ids_by_name = await _read_ids_by_name(api)

    lines = {}
    for member in members:
        name = member.name.zh or member.identifier
        namesakes = ids_by_name.get(comparison_key(name), set()) - {member.id}
        lines[member.id] = member.identifier if namesakes else name
    return lines


async def members_found(api: Client, search: MemberListFilters) -> list[Member]:
    return await all_pages(partial(api.members.listing, search, limit=MAX_PAGE_SIZE))


async def members_with(api: Client, ids: Sequence[str]) -> dict[str, MemberName]:
    """Look up present and former members, in the order of ``ids``. Unknown ids are left out."""
    members: dict[str, MemberName] = {}
    statuses: Sequence[Literal["member", "ceased"]] = ("member", "ceased")
    for status in statuses:
        missing = [id for id in ids if id not in members]
        for start in range(0, len(missing), MAX_MEMBER_IDS):
            batch = missing[start : start + MAX_MEMBER_IDS]
            listing = await api.public.members(ids=batch, status=status)
            members |= {member.id: member for member in listing.items}
    return {id: members[id] for id in ids if id in members}


async def members_by_function(api: Client, functions: Sequence[str], sector: str) -> list[str]:
    """Return the ids of the members that hold any of these positions, and are in ``sector`` if one is given."""
    ids = []
    for function in functions:
        members = await all_pages(partial(api.circulars.members_with_function, function, sector))
        ids += [member.id for member in members]
    return list(dict.fromkeys(ids))
