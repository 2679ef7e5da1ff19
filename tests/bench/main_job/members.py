"""The members that receive the result. They are written directly to the databases, which is faster than the API."""

import asyncio
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import timedelta

from services.notifications.encryption import Keyring
from services.notifications.endpoints.store import save_contacts
from shared.contracts.base import RegisterChange
from shared.db.database import Database
from shared.kernel.actor import Subject
from shared.kernel.ids import new_id
from shared.stores.roster.changes import apply_register_changes
from tests.support.membership.register import FakeRegister
from tests.support.notifications.endpoints import create_endpoints
from tests.support.start_time import DEFAULT_START
from tests.support.suite import ISSUER

BATCH_SIZE = 500


@dataclass(frozen=True, slots=True)
class Member:
    """A member with one representative and one e-mail address: its contact address, or else the representative's."""

    id: str
    has_contact_address: bool
    has_webhook: bool

    @property
    def address(self) -> str:
        return f"{self.id}@unit.example"

    @property
    def representative(self) -> str:
        """The representative's account. It gets e-mail only if it is an address."""
        return f"rep-{self.id}" if self.has_contact_address else self.address


def new_members(count: int, *, has_contact_address: bool, has_webhook: bool) -> list[Member]:
    return [Member(new_id("mem"), has_contact_address, has_webhook) for _ in range(count)]


async def fill_rosters(databases: Sequence[Database], members: Sequence[Member]) -> None:
    """Add the members and their representatives to the roster in each database."""
    register = FakeRegister(DEFAULT_START - timedelta(days=400))
    for member in members:
        register.accede(member.id)
        register.appoint(member.id, Subject(ISSUER, member.representative))

    await asyncio.gather(*(_apply(database, register.changes) for database in databases))


async def add_endpoints(
    database: Database, keyring: Keyring, members: Sequence[Member], receiver_url: str
) -> None:
    """Save the members' contact addresses and webhooks. The path of a webhook is its member's id."""
    contacts = {member.id: member.address for member in members if member.has_contact_address}
    async with database.begin() as tx:
        await save_contacts(tx, contacts)

    urls = {member.id: f"{receiver_url}/{member.id}" for member in members if member.has_webhook}
    if urls:
        await create_endpoints(database, keyring, urls)


async def _apply(database: Database, changes: Sequence[RegisterChange]) -> None:
    for start in range(0, len(changes), BATCH_SIZE):
        async with database.begin() as tx:
            await apply_register_changes(tx, changes[start : start + BATCH_SIZE])
