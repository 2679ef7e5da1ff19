"""The peers' connection pool, and the batching that they share."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager

import asyncpg


@asynccontextmanager
async def pool_with(url: str, tables: str) -> AsyncIterator[asyncpg.Pool]:
    """Create ``tables`` in the database at ``url``, and yield a connection pool."""
    async with asyncpg.create_pool(url.replace("+asyncpg", ""), min_size=2, max_size=2) as pool:
        await pool.execute(tables)
        yield pool


async def next_batch[T](queue: asyncio.Queue[T]) -> list[T]:
    """Wait for an item, and return it with all others that are waiting."""
    return [await queue.get(), *(queue.get_nowait() for _ in range(queue.qsize()))]
