"""Until an upgrade opens the site, ``gongyue serve`` stores and sends nothing."""

import asyncio
from dataclasses import dataclass
from pathlib import Path

import httpx
import pytest

from deploy.whole import closed_site
from deploy.whole.closed_site import ClosedSite
from services.amendments.service import amendments
from shared.messaging.memory import MemoryBus
from shared.service.app import create_app
from tests.support.conversions import OldDatabase, database_of_0_7_0
from tests.support.eventually import eventually

VISITOR = {"X-Forwarded-For": "198.18.0.1"}


@dataclass
class Site:
    http: httpx.AsyncClient
    marker: Path
    database: OldDatabase

    async def heartbeats(self):
        return await self.database.rows("SELECT part FROM heartbeats")


@pytest.fixture
async def closed(postgres, tmp_path):
    database = await database_of_0_7_0(postgres, amendments())
    await database.upgrade()
    marker = tmp_path / "closed"
    marker.touch()

    app = create_app(database.service, MemoryBus({"amendments": []}))
    transport = httpx.ASGITransport(ClosedSite(app, [app], marker))
    async with (
        app.router.lifespan_context(app),
        httpx.AsyncClient(transport=transport, base_url="http://site.test") as http,
    ):
        yield Site(http, marker, database)


async def test_a_closed_site_rejects_a_visitor(closed, monkeypatch):
    monkeypatch.setattr(closed_site, "VISITOR_SECONDS", 0.01)

    response = await closed.http.get("/livez", headers=VISITOR)

    assert (response.status_code, response.json()["code"]) == (503, "unavailable")


async def test_a_closed_site_tells_the_upgrade_that_it_is_ready(closed):
    assert (await closed.http.get("/readyz")).status_code == 200


async def test_a_waiting_visitor_is_served_when_the_site_opens(closed):
    visit = asyncio.create_task(closed.http.get("/livez", headers=VISITOR))
    await closed.http.get("/readyz")

    closed.marker.unlink()

    assert (await visit).status_code == 200


async def test_background_tasks_start_only_when_the_site_opens(closed):
    await asyncio.sleep(0.5)
    assert await closed.heartbeats() == []

    closed.marker.unlink()

    await eventually(closed.heartbeats)
