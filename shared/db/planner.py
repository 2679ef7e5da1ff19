"""Settings of the query planner for queue tables, whose statistics say nothing about a sudden backlog."""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager

from shared.db.database import Database
from shared.db.transaction import Transaction


async def ignore_cached_plans(tx: Transaction) -> None:
    """Make PostgreSQL replan each statement of the transaction.

    Cached query plans may date from when the tables were empty, and would make every batch scan whole tables.
    """
    await tx.run("SELECT set_config('plan_cache_mode', 'force_custom_plan', true)")


@asynccontextmanager
async def in_index_order(tx: Transaction) -> AsyncIterator[None]:
    """Make each ``ORDER BY`` in the block use the index that has its order, if there is one.

    A queue is usually empty when it is analyzed, so all its partial indexes look equally cheap. PostgreSQL would then
    find the events of one aggregate by reading the whole backlog. If the block fails, the rollback ends the setting.
    """
    await tx.run("SET LOCAL enable_sort = off")
    yield
    await tx.run("SET LOCAL enable_sort TO DEFAULT")


@asynccontextmanager
async def begin_with_indexes(database: Database) -> AsyncIterator[Transaction]:
    """Yield a transaction like ``Database.begin``, in which PostgreSQL finds, joins and orders rows by index.

    Use it to process a few rows of a queue. A plan that was cached while the queue was short then also suits a backlog.
    Avoid joining two long lists that have no index, such as arrays: each would be read for every row of the other.
    """
    async with database.begin_untimed() as tx:
        tx.now = await tx.value(
            """
            SELECT procedure_now(), set_config('enable_seqscan', 'off', true),
                   set_config('enable_hashjoin', 'off', true), set_config('enable_mergejoin', 'off', true),
                   set_config('enable_sort', 'off', true), set_config('enable_incremental_sort', 'off', true)
            """
        )
        yield tx
