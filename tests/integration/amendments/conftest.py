"""Runs the amendments service on a new database."""

from collections.abc import AsyncIterator

import pytest

from services.amendments.service import amendments
from services.amendments.settings import AmendmentsSettings
from shared.messaging.memory import MemoryBus
from shared.service import Part, Service
from tests.integration.amendments.office import Office
from tests.support.convention import convention_import_body
from tests.support.office import migrated_service
from tests.support.postgres import TestPostgres
from tests.support.suite import running


@pytest.fixture
async def service(postgres: TestPostgres) -> Service:
    """The amendments service with a new, migrated database."""
    return await migrated_service(postgres, amendments, AmendmentsSettings)


@pytest.fixture
async def empty(service: Service) -> AsyncIterator[Office]:
    """The API of the amendments service without a convention. Tests call the timers and event handlers themselves."""
    async with running(service, MemoryBus(), parts={Part.API}) as app:
        async with app.database.begin() as tx:
            now = tx.now
        yield Office(app, service, now)


@pytest.fixture
async def office(empty: Office) -> Office:
    """The API with a convention in force: 31 sample articles and the reference rulebook."""
    await empty.secretary.post("/v1/convention/imports", convention_import_body(), expect=201)
    return empty
