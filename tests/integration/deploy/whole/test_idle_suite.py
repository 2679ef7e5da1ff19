"""Idle services do not poll their databases, which would waste power and money all day."""

import asyncio

import pytest
from sqlalchemy import text

from deploy.trial.suite import SERVICES
from shared.db.database import Database
from tests.support.deployment.topologies import embedded
from tests.support.eventually import eventually
from tests.support.postgres import ZONE, TestPostgres, read_value

pytestmark = pytest.mark.deploy

SECONDS = 4
TRANSACTIONS = text(
    "SELECT CAST(sum(xact_commit + xact_rollback) AS integer) FROM pg_stat_database"
    " WHERE datname = ANY (CAST(:names AS text[]))"
)


async def test_idle_suite_runs_few_transactions(postgres: TestPostgres) -> None:
    async with embedded(postgres):
        server = Database(postgres.server.url(), zone=ZONE)

        async def transactions() -> int:
            count: int = await read_value(server, TRANSACTIONS, names=list(SERVICES))
            return count

        async def is_quiet() -> bool:
            before = await transactions()
            await asyncio.sleep(SECONDS)
            return await transactions() - before <= 2 * SECONDS

        await eventually(is_quiet, within=10)
        await server.close()
