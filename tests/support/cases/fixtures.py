"""Fixtures that run the cases service on an empty database."""

from collections.abc import AsyncIterator

import pytest_asyncio

from services.cases.service import cases
from services.cases.settings import CasesSettings
from shared.messaging.memory import MemoryBus
from shared.service.background import ServicePart
from shared.service.declaration import Service
from tests.support.cases.office import CaseOffice
from tests.support.reused_databases import NewDatabases
from tests.support.suite import running


@pytest_asyncio.fixture(loop_scope="session")
async def service(databases: NewDatabases) -> Service:
    """The cases service on an empty database."""
    return await databases.service(cases, CasesSettings)


@pytest_asyncio.fixture(loop_scope="session")
async def office(service: Service, databases: NewDatabases) -> AsyncIterator[CaseOffice]:
    """The running API. Tests call the timers themselves."""
    pool = databases.pool_of(service)
    async with running(service, MemoryBus(), parts={ServicePart.API}, database=pool) as app:
        yield await CaseOffice.create(app, service)
