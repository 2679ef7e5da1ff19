"""Connects the checks to the services' databases, and finds out which services should be running."""

from collections.abc import AsyncIterator, Sequence
from contextlib import asynccontextmanager

from sqlalchemy import text

from deploy.consistency.survey import enabled
from shared.db.database import Database
from shared.db.transaction import Reader
from shared.service.app import db_application_name
from shared.service.declaration import Service

NOT_STARTED = "no service runs yet"

_IS_CONNECTED = text(
    "SELECT EXISTS (SELECT FROM pg_stat_activity"
    " WHERE application_name = :name AND datname = current_database())"
)


@asynccontextmanager
async def open_database(service: Service) -> AsyncIterator[Database]:
    """Yield a service's database. Its connection does not count as a running service."""
    url = service.settings.database_url.get_secret_value()
    database = Database(url, zone=service.suite.organ_zone, pool_size=1)
    try:
        yield database
    finally:
        await database.close()


@asynccontextmanager
async def reader(service: Service) -> AsyncIterator[Reader]:
    async with open_database(service) as database, database.read() as db:
        yield db


async def started(services: Sequence[Service]) -> list[Service]:
    """Return the enabled services that run, or whose worker has ever run."""
    return [service for service in enabled(services) if await _has_started(service)]


async def _has_started(service: Service) -> bool:
    try:
        async with reader(service) as db:
            if await db.value(_IS_CONNECTED, name=db_application_name(service.name)):
                return True
            return bool(await db.value("SELECT EXISTS (SELECT FROM heartbeats)"))
    except Exception:  # the database check reports the cause
        return False
