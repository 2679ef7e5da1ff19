"""Fixtures that run the notifications API on an empty database, with a fake member register."""

from collections.abc import AsyncIterator

import pytest_asyncio

from services.notifications.service import notifications
from services.notifications.settings import NotificationsSettings
from shared.messaging.memory import MemoryBus
from shared.service.background import ServicePart
from shared.service.declaration import Service
from tests.support.notifications.office import NotificationsOffice
from tests.support.reused_databases import NewDatabases
from tests.support.suite import running


@pytest_asyncio.fixture(loop_scope="session")
async def service(databases: NewDatabases) -> Service:
    """The notifications service on an empty database."""
    return await databases.service(notifications, NotificationsSettings)


@pytest_asyncio.fixture(loop_scope="session")
async def office(service: Service, databases: NewDatabases) -> AsyncIterator[NotificationsOffice]:
    """The notifications API without background tasks. Tests run consumers, timers and workers explicitly."""
    pool = databases.pool_of(service)
    async with running(service, MemoryBus(), parts={ServicePart.API}, database=pool) as app:
        async with app.database.begin() as tx:
            now = tx.now
        yield NotificationsOffice(app, service, now)
