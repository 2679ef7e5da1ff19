"""The running services that the HTTP and gateway tests share."""

from collections.abc import AsyncIterator

import pytest_asyncio

from tests.support.postgres import TestPostgres
from tests.support.requests.world import World, populated_world


@pytest_asyncio.fixture(loop_scope="session", scope="session")
async def world(postgres: TestPostgres) -> AsyncIterator[World]:
    """The running services with test data, shared by all tests that do not break them."""
    async with populated_world(postgres) as world:
        yield world
