"""A browser and an association for each test module."""

from collections.abc import AsyncIterator
from pathlib import Path

import pytest
import pytest_asyncio
from playwright.async_api import Browser

from shared.kernel.actor import Role
from tests.support.deployment.topologies import Suite, embedded
from tests.support.pages.browser import chromium
from tests.support.postgres import TestPostgres
from tests.support.scenario import Scenario, association, ensure_convention

MEMBERS = 6


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def browser() -> AsyncIterator[Browser]:
    async with chromium() as running:
        yield running


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def suite(postgres: TestPostgres) -> AsyncIterator[Suite]:
    """All services, without data."""
    async with embedded(postgres) as running:
        yield running


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def office(suite: Suite) -> AsyncIterator[Scenario]:
    """A named association with a convention in force and six members."""
    await ensure_convention(suite)
    async with association(suite, MEMBERS) as scenario:
        names = {"name_zh": "云川市互联网行业协会", "name_en": "Yunchuan Internet Association"}
        await scenario.with_role(Role.SECRETARY).put("/v1/association", names)
        yield scenario


@pytest.fixture(scope="session")
def screenshots(pytestconfig: pytest.Config) -> Path | None:
    return pytestconfig.getoption("screenshots")
