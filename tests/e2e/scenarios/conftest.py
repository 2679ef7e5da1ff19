"""Fixture that starts the services once per test module."""

from collections.abc import AsyncIterator

import pytest_asyncio

from tests.support.deployment.topologies import Suite, embedded
from tests.support.postgres import TestPostgres
from tests.support.scenario import ensure_convention


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def suite(postgres: TestPostgres) -> AsyncIterator[Suite]:
    """All services in one process, with an imported convention."""
    async with embedded(postgres) as suite:
        await ensure_convention(suite)
        yield suite
