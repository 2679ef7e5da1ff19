"""Transactions are atomic, and connections return to the pool without an open transaction."""

import asyncio
from collections.abc import Awaitable, Callable
from typing import Any

import pytest
from sqlalchemy import bindparam, select, text
from sqlalchemy.exc import DBAPIError

from shared.db.database import Database
from shared.db.event_tables import announcement_counts
from shared.http.errors.problems import Unavailable, refusal_for
from shared.kernel.errors import NotFound

NewDatabase = Callable[[], Awaitable[Database]]

COUNTS = select(announcement_counts.c.aggregate_id).order_by(announcement_counts.c.aggregate_id)
LOCK = (
    select(announcement_counts)
    .where(announcement_counts.c.aggregate_id == bindparam("id"))
    .with_for_update(nowait=True)
)
SLEEP = text("SELECT pg_sleep(60)")
SLEEPING = text("SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep'")
END_OTHERS = text(
    "SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity"
    " WHERE datname = current_database() AND pid <> pg_backend_pid()"
)


async def test_transaction_is_rolled_back_if_the_block_raises(new_database: NewDatabase) -> None:
    database = await new_database()
    with pytest.raises(NotFound):
        async with database.begin() as tx:
            await tx.add(announcement_counts, {"aggregate_id": "one", "last": 1})
            assert len(await tx.rows(COUNTS)) == 1
            raise NotFound
    async with database.read() as db:
        assert await db.rows(COUNTS) == []


async def test_savepoint_undoes_only_its_own_changes(new_database: NewDatabase) -> None:
    database = await new_database()
    async with database.begin() as tx:
        await tx.add(announcement_counts, {"aggregate_id": "before", "last": 1})
        with pytest.raises(DBAPIError):
            async with tx.savepoint():
                await tx.add(announcement_counts, {"aggregate_id": "within", "last": 1})
                await tx.value(text("SELECT 1 / 0"))
        async with tx.savepoint():
            await tx.add(announcement_counts, {"aggregate_id": "after", "last": 1})
    async with database.read() as db:
        assert [row.aggregate_id for row in await db.rows(COUNTS)] == ["after", "before"]


async def test_row_lock_is_held_until_the_commit(new_database: NewDatabase) -> None:
    database = await new_database()
    async with database.begin() as tx:
        await tx.save(announcement_counts, {"aggregate_id": "one", "last": 1})
    async with database.begin() as other:
        async with database.begin() as tx:
            assert await tx.row(LOCK, id="one")
            with pytest.raises(DBAPIError) as refused:
                async with other.savepoint():
                    await other.row(LOCK, id="one")
            assert refused.value.orig.sqlstate == "55P03"  # type: ignore[union-attr]
        assert await other.row(LOCK, id="one")


@pytest.mark.parametrize("kind", ["read", "begin"])
async def test_cancelled_task_releases_its_lock_and_its_connection(
    new_database: NewDatabase, kind: str
) -> None:
    database = await new_database()
    async with database.begin() as tx:
        await tx.save(announcement_counts, {"aggregate_id": "one", "last": 1})

    async def sleep() -> None:
        async with getattr(database, kind)() as db:
            await db.row(LOCK, id="one")
            await db.value(SLEEP)

    sleeping = asyncio.create_task(sleep())
    async with database.read() as watching:
        while not await watching.value(SLEEPING):
            assert not sleeping.done()

    sleeping.cancel()
    with pytest.raises(asyncio.CancelledError):
        await sleeping

    assert database.engine.pool.checkedout() == 0  # type: ignore[attr-defined]
    async with database.begin() as tx, database.begin() as other:
        assert await tx.row(LOCK, id="one")  # raises if the row is still locked
        assert other.now, "both pooled connections must be usable"


async def test_connection_with_an_open_transaction_is_not_reused(new_database: NewDatabase) -> None:
    database = await new_database()
    connection = await database.engine.raw_connection()
    driver: Any = connection.driver_connection
    await driver.execute("BEGIN")
    connection.close()
    async with database.read() as db:
        assert await db.value(text("SELECT pg_backend_pid()")) != driver.get_server_pid()


@pytest.mark.parametrize("kind", ["read", "begin"])
async def test_broken_connection_is_reported_as_unavailable(
    new_database: NewDatabase, kind: str
) -> None:
    database = await new_database()
    with pytest.raises(DBAPIError) as broken:
        async with getattr(database, kind)() as db:
            async with database.read() as other:
                assert await other.value(END_OTHERS) == 1
            await db.value(text("SELECT 1"))
    assert isinstance(refusal_for(broken.value), Unavailable)
    async with database.begin() as tx:
        assert tx.now


async def test_failure_to_connect_is_reported_as_unavailable(new_database: NewDatabase) -> None:
    database = await new_database()
    async with database.begin() as tx:
        name = await tx.value(text("SELECT current_database()"))
        await tx.run(text(f"ALTER DATABASE {name} CONNECTION LIMIT 0"))
    with pytest.raises(Exception) as full:  # noqa: PT011 - the type depends on the driver
        async with database.read(), database.read():
            pass
    assert isinstance(refusal_for(full.value), Unavailable)


async def test_close_also_closes_connections_in_use(new_database: NewDatabase) -> None:
    """Otherwise a request that is running when the service stops would leave its connection open."""
    database = await new_database()
    connection = await database.engine.raw_connection()
    await database.close()
    assert connection.driver_connection is not None
    assert connection.driver_connection.is_closed()
    connection.invalidate()


async def test_start_over_undoes_changes_and_the_rest_is_still_a_transaction(
    new_database: NewDatabase,
) -> None:
    database = await new_database()
    async with database.read():  # the connection returns to the pool after autocommit
        pass
    async with database.begin() as tx:
        await tx.add(announcement_counts, {"aggregate_id": "undone", "last": 1})
        await tx.rollback()
        await tx.add(announcement_counts, {"aggregate_id": "stored", "last": 1})
        async with database.read() as db:
            assert await db.rows(COUNTS) == []
    async with database.read() as db:
        assert await db.rows(COUNTS) == [("stored",)]
