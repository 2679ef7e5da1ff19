"""Fixtures that run the membership service."""

from collections.abc import AsyncIterator

import pytest

from services.membership.service import membership
from services.membership.settings import MembershipSettings
from shared.messaging.memory import MemoryBus
from shared.service import Part, Service
from tests.integration.membership.office import Office
from tests.support.office import migrated_service
from tests.support.postgres import TestPostgres
from tests.support.suite import SUITE, running

ALONE = SUITE.model_copy(update={"services": frozenset({"membership"})})


@pytest.fixture
async def service(postgres: TestPostgres) -> Service:
    """The membership service on a fresh, migrated database."""
    return await migrated_service(postgres, membership, MembershipSettings, ALONE)


@pytest.fixture
async def office(service: Service) -> AsyncIterator[Office]:
    """A running membership service on an in-memory bus. Its timers run only when a test advances the clock."""
    bus = MemoryBus()
    async with running(service, bus, parts={Part.API, Part.RELAY, Part.CONSUMER}) as app:
        yield Office(app, service, bus)
