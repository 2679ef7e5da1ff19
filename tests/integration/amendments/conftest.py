"""Runs the amendments service on an empty database."""

from collections.abc import AsyncIterator

import pytest_asyncio

from services.amendments.service import amendments
from services.amendments.settings import AmendmentsSettings
from shared.messaging.memory import MemoryBus
from shared.service.background import ServicePart
from shared.service.declaration import Service
from tests.support.amendments.convention import convention_import_body
from tests.support.amendments.office import AmendmentsOffice
from tests.support.reused_databases import NewDatabases
from tests.support.suite import running


@pytest_asyncio.fixture(loop_scope="session")
async def service(databases: NewDatabases) -> Service:
    """The amendments service on an empty database."""
    return await databases.service(amendments, AmendmentsSettings)


@pytest_asyncio.fixture(loop_scope="session")
async def empty(service: Service, databases: NewDatabases) -> AsyncIterator[AmendmentsOffice]:
    """The API of the amendments service without a convention. Tests call the timers and event handlers themselves."""
    pool = databases.pool_of(service)
    async with running(service, MemoryBus(), parts={ServicePart.API}, database=pool) as app:
        async with app.database.begin() as tx:
            now = tx.now
        yield AmendmentsOffice(app, service, now)


@pytest_asyncio.fixture(loop_scope="session")
async def office(empty: AmendmentsOffice) -> AmendmentsOffice:
    """The API with a convention in force: 31 sample articles and the reference rulebook."""
    await empty.secretary.post("/v1/convention/imports", convention_import_body(), expect=201)
    return empty
