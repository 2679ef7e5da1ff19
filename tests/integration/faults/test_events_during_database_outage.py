"""Events that arrive during a ten-minute PostgreSQL outage are not lost, reordered or treated as poison messages.

Retry delays are 300 times shorter than in production, and the broker's delivery limit is 2.
"""

import asyncio
import shutil
from datetime import UTC, datetime
from functools import partial

import pytest
from sqlalchemy import select, text

from deploy.postgres.server import EmbeddedPostgres
from shared import workers
from shared.contracts.base import envelope
from shared.db.database import Database
from shared.db.event_tables import poison_messages
from shared.messaging import ingestor as ingestor_module
from shared.messaging import rabbit as rabbit_module
from shared.messaging.bus import BusMessage, PublishResult
from shared.messaging.handler import EventDispatcher
from shared.messaging.ingestor import Ingestor
from shared.messaging.rabbit import RabbitBus
from tests.support.eventually import eventually
from tests.support.messaging.broker_topology import fresh_topology
from tests.support.messaging.event_workload import EFFECTS, recorded_effects
from tests.support.messaging.events import a_numbered_event
from tests.support.messaging.supervised import supervised
from tests.support.messaging.worker import BINDINGS, EVENT_HANDLERS, LISTENER
from tests.support.postgres import SHARED_TABLES, ZONE, create_tables

pytestmark = [pytest.mark.slow, pytest.mark.rabbit]

SOME_DAY = datetime(2026, 3, 10, tzinfo=UTC)
BEFORE, LAST = 5, 45
ATTEMPTS = 55
"""The number of attempts that a consumer makes in ten minutes, with retry delays of up to 15 seconds."""
RECONNECTIONS = 5


class CountingIngestor(Ingestor):
    """Counts the attempts to store messages."""

    attempts = 0

    async def store_and_handle(self, bodies):
        self.attempts += 1
        await super().store_and_handle(bodies)

    async def ingest_redelivered(self, body):
        self.attempts += 1
        await super().ingest_redelivered(body)


class FaultyIngestor(CountingIngestor):
    """A deliberately faulty ingestor that treats every redelivered message as having crashed a process."""

    def __init__(self, *parts):
        super().__init__(*parts)
        self._seen = set()

    async def ingest_redelivered(self, body):
        self.attempts += 1
        if body in self._seen:
            async with self._database.begin_untimed() as tx:
                await ingestor_module._store_poison(tx, [(body, "it crashed a process")])
        else:
            self._seen.add(body)
            await self.ingest([body])


async def _store_without_retry(store):
    await store()


@pytest.fixture
async def outage(tmp_path, rabbit, monkeypatch):
    """Provide a function that simulates the outage with a given ingestor class and returns the restarted database."""
    monkeypatch.setattr(workers, "FIRST_PAUSE_SECONDS", 0.01)
    monkeypatch.setattr(workers, "MAX_PAUSE_SECONDS", 0.05)
    server, bus = EmbeddedPostgres(tmp_path / "data", durable=False), RabbitBus(rabbit.url)
    await asyncio.to_thread(server.start)
    server.create_database("listener", owner="listener")
    url = server.url("listener", "listener")
    await asyncio.to_thread(create_tables, url, SHARED_TABLES)
    database = Database(url, zone=ZONE)

    async def run(kind):
        async with database.begin() as tx:
            await tx.run(text(EFFECTS))
        await fresh_topology(rabbit.url, [LISTENER], delivery_limit=2)
        handler = EventDispatcher(database, EVENT_HANDLERS)
        ingestor = kind(database, handler)
        consume = partial(RabbitBus(rabbit.url).consume, LISTENER, BINDINGS, ingestor)
        async with supervised(handler.run):
            async with supervised(consume):
                for number in range(1, BEFORE + 1):
                    await eventually(lambda number=number: _publish(bus, number))
                await eventually(lambda: _has_effects(database, BEFORE))
                await asyncio.to_thread(server.stop)
                for number in range(BEFORE + 1, LAST + 1):
                    assert await _publish(bus, number)
            for part in range(1, RECONNECTIONS + 1):
                async with supervised(consume):
                    await eventually(
                        lambda part=part: _has_attempts(ingestor, ATTEMPTS * part // RECONNECTIONS)
                    )
            await asyncio.to_thread(server.start)
            async with supervised(consume):
                await eventually(lambda: _is_settled(database, LAST))
        return database

    yield run
    await bus.close()
    await database.close()
    await asyncio.to_thread(server.stop)
    # The data is in another directory if the test runs as root.
    shutil.rmtree((tmp_path / "data").resolve())


async def test_no_event_is_lost_or_marked_as_poison_during_database_outage(outage):
    database = await outage(CountingIngestor)
    assert [effect.number for effect in await recorded_effects(database)] == [*range(1, LAST + 1)]
    assert await _poison_reasons(database) == []


@pytest.mark.soak
async def test_consumer_that_mistakes_failures_for_crashes_marks_events_as_poison(
    outage, monkeypatch
):
    """Negative control: shows that the previous test would detect a faulty consumer."""
    monkeypatch.setattr(rabbit_module, "_retry_forever", _store_without_retry)
    assert await _poison_reasons(await outage(FaultyIngestor)) != []


async def _publish(bus, number):
    news = a_numbered_event("thing-1", number)
    event = envelope(news, id=f"evt_{number:032x}", sequence=number, time=SOME_DAY)
    return await bus.publish([BusMessage(event.id, event.type, event.to_json())]) == [
        PublishResult.ACCEPTED
    ]


async def _has_effects(database, count):
    return len(await recorded_effects(database)) == count


async def _has_attempts(ingestor, count):
    return ingestor.attempts >= count


async def _poison_reasons(database):
    async with database.begin() as tx:
        rows = await tx.rows(select(poison_messages).where(poison_messages.c.tries.is_(None)))
        return [row.reason for row in rows]


async def _is_settled(database, count):
    """Check whether all events have been applied, or any were stored as poison messages."""
    return await _has_effects(database, count) or await _poison_reasons(database)
