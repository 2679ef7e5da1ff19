"""Settings of the query planner for queue tables, whose statistics say nothing about a sudden backlog."""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager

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
