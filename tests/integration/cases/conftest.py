"""Fixtures: the cases service on an empty database, with a made-up register and convention."""

from collections.abc import AsyncIterator

import pytest_asyncio

from tests.support.cases.fixtures import office, service
from tests.support.cases.office import CaseOffice
from tests.support.cases.pages import CasePages, pages_of

__all__ = ["office", "service"]


@pytest_asyncio.fixture(loop_scope="session")
async def pages(office: CaseOffice) -> AsyncIterator[CasePages]:
    """A client for the portal pages, backed by this API."""
    async with pages_of(office) as found:
        yield found
