"""Failing background tasks are restarted and reported in ``/metrics`` and ``/readyz``."""

import asyncio
import re
from collections import Counter
from collections.abc import AsyncIterator
from contextlib import AsyncExitStack, asynccontextmanager
from dataclasses import replace

import pytest
from sqlalchemy import text

from deploy.trial.broker import RabbitNode
from shared import workers
from shared.db.database import Database
from shared.db.wakeups import Topic
from shared.messaging import unknown_events
from shared.messaging.bus import BusMessage, PublishResult
from shared.messaging.memory import MemoryBus
from shared.messaging.rabbit import RabbitBus
from shared.service.background import ALL_PARTS, ServicePart
from shared.service.declaration import Service
from shared.workers import Worker
from tests.support.eventually import eventually
from tests.support.messaging.broker_topology import fresh_topology
from tests.support.postgres import ZONE, TestPostgres, read_value
from tests.support.suite import RunningApp, running

pytestmark = [pytest.mark.own_database, pytest.mark.slow]

WORKER = ALL_PARTS - {ServicePart.API}
END_ALL = "SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity WHERE datname = :name"


class FailingWorker:
    """A worker that raises an error until ``is_open`` is set."""

    def __init__(self) -> None:
        self.is_open, self.is_working, self.has_finished = False, False, False

    async def run(self, _database: Database) -> None:
        if not self.is_open:
            raise LookupError("the letterbox is closed")
        self.is_working = True
        try:
            await asyncio.Event().wait()
        finally:
            self.has_finished = True


@pytest.fixture(autouse=True)
def _short_pauses(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(workers, "FIRST_PAUSE_SECONDS", 0.05)
    monkeypatch.setattr(workers, "MAX_PAUSE_SECONDS", 0.2)
    monkeypatch.setattr(workers, "FAILING_AFTER_SECONDS", 1.0)
    monkeypatch.setattr(unknown_events, "REQUEUE_INTERVAL_SECONDS", 0.2)


async def failures(app: RunningApp) -> Counter[str]:
    """Return the failure count of each background task, from ``/metrics``."""
    exposition = (await app.http.get("/metrics")).text
    found = re.findall(r'^part_failures_total{part="(.+)",service=.+} (.+)$', exposition, re.M)
    return Counter({part: int(float(count)) for part, count in found})


async def readiness(app: RunningApp) -> tuple[int, str]:
    """Return the status code of ``/readyz`` and the reported state of the background tasks."""
    answer = await app.http.get("/readyz")
    return answer.status_code, answer.json()["services"]["notifications"]["parts"]


async def assert_readiness_reports_the_stopped_task(app: RunningApp, status: int) -> None:
    async def is_failing() -> bool:
        return await readiness(app) == (status, "stopped")

    await eventually(is_failing)


async def assert_the_failures_are_counted_and_logged(
    app: RunningApp, caplog: pytest.LogCaptureFixture
) -> None:
    assert (await failures(app))["postman"] > 2, "it is restarted after each failure"
    assert "the letterbox is closed" in caplog.text


async def assert_the_task_recovers_once_the_cause_is_fixed(
    app: RunningApp, failing_worker: FailingWorker
) -> None:
    async def is_fixed() -> bool:
        return failing_worker.is_working and await readiness(app) == (200, "ok")

    failing_worker.is_open = True
    await eventually(is_fixed)


@pytest.mark.parametrize(
    ("parts", "status"),
    [
        pytest.param(ALL_PARTS, 200, id="a process with the API stays ready"),
        pytest.param(WORKER, 503, id="a process without the API is not ready"),
    ],
)
async def test_a_failing_task_is_reported_and_restarted_until_it_recovers(
    service: Service, parts: frozenset[ServicePart], status: int, caplog: pytest.LogCaptureFixture
) -> None:
    failing_worker = FailingWorker()
    service = replace(service, workers=[Worker("postman", failing_worker.run)])

    async with running(service, MemoryBus(), parts=parts) as app:
        await assert_readiness_reports_the_stopped_task(app, status)
        await assert_the_failures_are_counted_and_logged(app, caplog)
        await assert_the_task_recovers_once_the_cause_is_fixed(app, failing_worker)

    assert failing_worker.has_finished, "the restarted task stops with the service"


async def test_brief_task_failure_does_not_affect_readiness(service: Service) -> None:
    """Brief failures are normal when the broker or the database restarts."""
    failing_worker = FailingWorker()
    service = replace(service, workers=[Worker("postman", failing_worker.run)])
    async with running(service, MemoryBus(), parts=WORKER) as app:

        async def has_failed() -> bool:
            return (await failures(app))["postman"] > 2

        await eventually(has_failed)
        assert await readiness(app) == (200, "ok")


@asynccontextmanager
async def database_outage(server: Database, app: RunningApp) -> AsyncIterator[None]:
    """Close the service's database connections, and refuse new ones during the block."""
    name = app.database.engine.url.database
    await read_value(server, text(f"ALTER DATABASE {name} ALLOW_CONNECTIONS false"))
    await read_value(server, text(END_ALL), name=name)
    yield
    await read_value(server, text(f"ALTER DATABASE {name} ALLOW_CONNECTIONS true"))


@pytest.mark.rabbit
async def test_every_task_counts_its_failures_during_a_database_outage(
    service: Service, postgres: TestPostgres, rabbit: RabbitNode
) -> None:
    """This includes tasks that catch their own errors to preserve work in progress."""
    await fresh_topology(rabbit.url, ["notifications"])
    bus, server = RabbitBus(rabbit.url), Database(postgres.server.url(), zone=ZONE)
    async with running(service, bus, parts=WORKER) as app, AsyncExitStack() as stack:
        stack.push_async_callback(server.close)

        async def arrives() -> bool:
            message = BusMessage("one", "any", b"no event", to="notifications")
            return await bus.publish([message]) == [PublishResult.ACCEPTED]

        async def all_have_failed() -> bool:
            app.database.wakeups.wake(list(Topic))
            counted = await failures(app)
            is_seen = await readiness(app) == (503, "stopped")
            return is_seen and all(counted[part] > 1 for part in parts)

        async def is_fixed() -> bool:
            return await readiness(app) == (200, "ok")

        await eventually(arrives)
        # Timers that run only once a minute would not fail in time.
        each_minute = {f"timer {t.name}" for t in service.all_timers() if t.next_due is None}
        parts = (await failures(app)).keys() - each_minute - {"watch the clock"}
        assert {"handler", "consumer", "relay", "deliver_webhooks", "receive wake-ups"} <= parts

        async with database_outage(server, app):
            assert await arrives()  # gives the consumer a message to fail on
            await eventually(all_have_failed)

        await eventually(is_fixed)
