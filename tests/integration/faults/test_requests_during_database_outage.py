"""While PostgreSQL is stopped, starting or crashed, requests get 503 with a ``Retry-After`` header."""

import asyncio
import shutil
from collections import Counter
from contextlib import asynccontextmanager

import pytest
from pydantic import SecretStr

from deploy.postgres.server import EmbeddedPostgres
from services.membership.service import membership
from services.membership.settings import MembershipSettings
from shared.db.migration_runner import upgrade
from shared.http.server.health import readiness
from shared.messaging.memory import MemoryBus
from tests.support.eventually import eventually
from tests.support.suite import SUITE, running

pytestmark = pytest.mark.slow

UNKNOWN = "/v1/members/mem_01a29698acb0755187a025916ad46466/withdrawal"
CONCURRENT_CALLERS = 4
WORKING = {"GET 200", "POST 403"}
UNAVAILABLE = {"GET 503", "POST 503"}


@pytest.fixture
def server(tmp_path):
    with EmbeddedPostgres(tmp_path / "data", durable=False) as server:
        server.create_database("membership", owner="membership")
        yield server
    # The data is in another directory if the test runs as root.
    shutil.rmtree((tmp_path / "data").resolve())


@pytest.fixture
def service(server):
    """The membership service with its tables, on a server that listens on a Unix socket only."""
    url = server.url("membership", "membership")
    service = membership(MembershipSettings(database_url=SecretStr(url)), SUITE)
    upgrade(url, service.migrations)
    return service


class Callers:
    """Concurrent clients that send read and write requests continuously."""

    def __init__(self, suite):
        self._suite = suite
        self._answers = Counter()
        self._is_over = False

    @asynccontextmanager
    async def sending_requests(self):
        tasks = [asyncio.create_task(self._ask()) for _ in range(CONCURRENT_CALLERS)]
        try:
            yield
        finally:
            self._is_over = True
            outcomes = await asyncio.gather(*tasks, return_exceptions=True)
        assert outcomes == [None] * CONCURRENT_CALLERS

    async def get(self, expected):
        """Reset the response counts, then wait until each ``expected`` response (such as "GET 200") has been
        received.
        """
        self._answers.clear()
        await eventually(lambda: self._have(expected))

    async def _have(self, expected):
        assert self._answers.keys() <= WORKING | UNAVAILABLE
        return self._answers.keys() >= expected

    async def _ask(self):
        caller = self._suite.as_("zhang.lei")
        while not self._is_over:
            for method, body in (("GET", None), ("POST", {})):
                path = "/v1/members" if method == "GET" else UNKNOWN
                answer = await caller.request(method, path, body)
                assert answer.status_code != 503 or answer.headers["retry-after"] == "5"
                self._answers[f"{method} {answer.status_code}"] += 1
                # Yield to other tasks, which an immediate error response would not do.
                await asyncio.sleep(0)


async def test_requests_get_503_until_the_database_is_back(server, service):
    async with running(service, MemoryBus()) as suite:
        callers = Callers(suite)
        async with callers.sending_requests():
            for end in (server.kill, server.stop):
                await callers.get(WORKING)
                await asyncio.to_thread(end)
                await callers.get(UNAVAILABLE)
                assert (await readiness(suite.app))["database"] == "unavailable"
                await asyncio.to_thread(server.start)
                await callers.get(WORKING)
        assert set((await readiness(suite.app)).values()) == {"ok"}
