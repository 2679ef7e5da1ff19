"""Fixtures for the tests of the documentation pages."""

from collections.abc import AsyncIterator

import httpx
import pytest
from starlette.applications import Starlette

from shared.http.docs.site import docs_routes
from tests.contract.site import CASES, MEMBERSHIP


@pytest.fixture(scope="session")
def site() -> Starlette:
    """The documentation of two services. It is shared, so that its templates are compiled once."""
    return Starlette(routes=docs_routes([MEMBERSHIP, CASES]))


@pytest.fixture
async def host(site: Starlette) -> AsyncIterator[httpx.AsyncClient]:
    """A client of that site."""
    transport = httpx.ASGITransport(site)
    async with httpx.AsyncClient(transport=transport, base_url="http://host") as client:
        yield client
