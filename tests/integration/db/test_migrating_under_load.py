"""A migration gives way to other sessions, and tries again."""

import asyncio
import threading

import pytest

from services.amendments.service import amendments
from shared.db.migration_runner import MigrationTarget
from tests.support.postgres import raw_connection
from tests.support.suite import SUITE

pytestmark = pytest.mark.slow

HAS_WAITED = """
    SELECT EXISTS (SELECT FROM pg_locks WHERE relation = 'first'::regclass
                   AND clock_timestamp() - waitstart > 2 * current_setting('deadlock_timeout')::interval)
    FROM pg_sleep(0.1)
"""
"""PostgreSQL checks each wait for a deadlock only once. After the request's check, the migration is the one to fail."""


async def test_migration_is_repeated_after_a_deadlock_with_a_request(postgres):
    """The migration locks ``first`` and then ``second``. The request locks them in the opposite order."""
    url = await asyncio.to_thread(postgres.empty_database)
    has_first, attempts = threading.Event(), []

    def change_both_tables(connection):
        attempts.append(connection.exec_driver_sql("ALTER TABLE first ADD later text"))
        has_first.set()
        while len(attempts) == 1 and not connection.exec_driver_sql(HAS_WAITED).scalar():
            pass
        connection.exec_driver_sql("ALTER TABLE second ADD later text")

    async with raw_connection(url) as request:
        await request.execute("CREATE TABLE first (); CREATE TABLE second ()")
        async with request.transaction():
            await request.execute("SELECT FROM second")
            revisions = amendments(suite=SUITE).migrations
            migrating = asyncio.create_task(
                asyncio.to_thread(
                    MigrationTarget(url, revisions, fill=change_both_tables).upgrade, "0001"
                )
            )
            assert await asyncio.to_thread(has_first.wait, 60)
            await request.execute("SELECT FROM first")

        await migrating
        # The query fails unless both tables have the new column.
        assert await request.fetch("SELECT first.later, second.later FROM first, second") == []
    assert len(attempts) == 2
