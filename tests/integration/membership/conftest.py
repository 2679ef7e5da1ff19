"""Fixtures that run the membership service."""

from collections.abc import AsyncIterator

import pytest_asyncio

from services.membership.service import membership
from services.membership.settings import MembershipSettings
from shared.messaging.memory import MemoryBus
from shared.service import Part, Service
from tests.integration.membership.office import Office
from tests.support.reused_databases import NewDatabases
from tests.support.suite import SUITE, running

ALONE = SUITE.model_copy(update={"services": frozenset({"membership"})})


@pytest_asyncio.fixture(loop_scope="session")
async def service(databases: NewDatabases) -> Service:
    """The membership service on an empty database."""
    return await databases.service(membership, MembershipSettings, ALONE)


@pytest_asyncio.fixture(loop_scope="session")
async def office(service: Service, databases: NewDatabases) -> AsyncIterator[Office]:
    """A running membership service on an in-memory bus. Its timers run only when a test advances the clock."""
    bus = MemoryBus()
    pool = databases.pool_of(service)
    async with running(
        service, bus, parts={Part.API, Part.RELAY, Part.CONSUMER}, database=pool
    ) as app:
        yield Office(app, service, bus)
