"""Checks that a service's database role cannot change the history tables."""

import asyncio

import asyncpg
import pytest

from shared.db.database import Database
from shared.service.declaration import Service
from tests.support.deployment.sql import execute_blocking
from tests.support.postgres import ZONE


def check_history_protection(service: Service) -> None:
    """Assert that the service's role can modify ordinary tables but not its history tables."""
    url = service.settings.database_url.get_secret_value()
    for statement in (
        "UPDATE register_changes SET head = ''",
        "DELETE FROM acts",
        "TRUNCATE acts",
        "ALTER TABLE acts DROP COLUMN subject",
        "DROP TABLE acts",
    ):
        with pytest.raises(asyncpg.InsufficientPrivilegeError):
            execute_blocking(url, statement)
    execute_blocking(url, "DELETE FROM applications")
    assert asyncio.run(count_unprotected_tables(service)) == 0


async def count_unprotected_tables(service: Service) -> int:
    """Return the value of the ``history_unprotected`` gauge, which alerts operators."""
    database = Database(service.settings.database_url.get_secret_value(), zone=ZONE)
    async with database.read() as db:
        tables: int = await db.value(service.all_gauges()["history_unprotected"][1])
    await database.close()
    return tables
