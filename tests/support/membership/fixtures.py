"""Fixtures that run the membership service on an empty database."""

from collections.abc import AsyncIterator

import pytest_asyncio

from services.membership.service import membership
from services.membership.settings import MembershipSettings
from shared.messaging.memory import MemoryBus
from shared.service.background import ServicePart
from shared.service.declaration import Service
from tests.support.membership.office import MembershipOffice
from tests.support.reused_databases import NewDatabases
from tests.support.suite import SUITE, running

MEMBERSHIP_ONLY = SUITE.model_copy(update={"services": frozenset({"membership"})})


@pytest_asyncio.fixture(loop_scope="session")
async def service(databases: NewDatabases) -> Service:
    """The membership service on an empty database."""
    return await databases.service(membership, MembershipSettings, MEMBERSHIP_ONLY)


@pytest_asyncio.fixture(loop_scope="session")
async def office(service: Service, databases: NewDatabases) -> AsyncIterator[MembershipOffice]:
    """A running membership service on an in-memory bus. Its timers run only when a test advances the clock."""
    bus = MemoryBus()
    pool = databases.pool_of(service)
    async with running(
        service,
        bus,
        parts={ServicePart.API, ServicePart.RELAY, ServicePart.CONSUMER},
        database=pool,
    ) as app:
        yield MembershipOffice(app, service, bus)
