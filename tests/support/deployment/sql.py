"""Runs SQL on the database at a URL, outside any service."""

import asyncio

from tests.support.postgres import raw_connection


def query_int(url: str, query: str) -> int:
    """Run ``query`` and return its single integer result."""

    async def read() -> int:
        async with raw_connection(url) as db:
            return int(await db.fetchval(query))

    return asyncio.run(read())


def execute_blocking(url: str, *statements: str) -> None:
    """Run each statement in a separate transaction."""

    async def connect() -> None:
        async with raw_connection(url) as db:
            for statement in statements:
                await db.execute(statement)

    asyncio.run(connect())


async def execute(url: str, statement: str) -> None:
    """Run ``statement`` in the database at ``url``."""
    async with raw_connection(url) as db:
        await db.execute(statement)
