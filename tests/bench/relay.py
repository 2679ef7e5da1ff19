"""Relaying events from the outbox to RabbitMQ, compared with a relay that publishes in batches."""

from collections.abc import Iterator
from contextlib import AsyncExitStack

import aio_pika
import asyncpg

from shared.contracts.base import envelope
from shared.contracts.membership import BulletinPublished
from shared.db.database import Database
from shared.kernel.ids import new_id
from shared.messaging.rabbit import EVENTS_EXCHANGE, RabbitBus
from shared.messaging.relay import Relay
from tests.bench.cpu import PER_CPU_SECOND, CpuTime
from tests.bench.goal import Count, Measured, Ratio, interleaved, size
from tests.bench.peers import relay as peer_relay
from tests.bench.peers.database import pool_with
from tests.bench.servers import Servers, open_database
from tests.support.messaging.events import a_numbered_event
from tests.support.messaging.fake_service import SOME_DAY

LISTENER = "notifications"
EVENTS = size(4_000, 100)
EVENTS_OF_AN_AGGREGATE = 4
PUBLISH_BATCH_SIZE = 500


async def measure(servers: Servers) -> Measured:
    """Events published per CPU second, with publisher confirms. Counts the events in the queue afterwards."""
    queue = await servers.listening_queue(LISTENER)
    counts: list[Count] = []

    async def count(whose: str, expected: int) -> None:
        ids = await servers.drain(queue, expected)
        counts.append(Count(f"{whose}: events in the queue", expected, len(set(ids))))

    async with AsyncExitStack() as stack:
        database = open_database(await servers.new_database())
        stack.push_async_callback(database.close)
        bus = RabbitBus(servers.broker)
        stack.push_async_callback(bus.close)
        pool = await stack.enter_async_context(
            pool_with(await servers.new_database(), peer_relay.TABLES)
        )
        connection = await stack.enter_async_context(await aio_pika.connect(servers.broker))
        exchange = await (await connection.channel()).get_exchange(EVENTS_EXCHANGE)
        relay = Relay(database, bus, has_consumer=lambda _type: True)

        async def ours() -> float:
            await _publish(database, EVENTS)
            await bus.ready()
            with CpuTime() as used:
                while await relay.publish_waiting():
                    pass
            await count("relay", EVENTS)
            return EVENTS / used.seconds

        async def peer() -> float:
            await _fill_outbox(pool, EVENTS)
            with CpuTime() as used:
                await peer_relay.relay(pool, exchange)
            await count("peer's relay", EVENTS)
            return EVENTS / used.seconds

        our_figures, peers = await interleaved(ours, peer)
    ratio = Ratio(
        what="events published",
        unit=PER_CPU_SECOND,
        ours=our_figures,
        peer="batches with confirms",
        peers=peers,
        at_least=0.8,
    )
    return Measured([ratio], counts)


async def _publish(database: Database, count: int) -> None:
    events = list(_events(count))
    for start in range(0, count, PUBLISH_BATCH_SIZE):
        async with database.begin() as tx:
            await tx.publish(*events[start : start + PUBLISH_BATCH_SIZE])


async def _fill_outbox(pool: asyncpg.Pool, count: int) -> None:
    sent = (envelope(e, id=new_id("evt"), sequence=e.number, time=SOME_DAY) for e in _events(count))
    rows = [(one.id, one.type, one.to_json()) for one in sent]
    await pool.copy_records_to_table("outbox", records=rows, columns=["id", "routing_key", "body"])


def _events(count: int) -> Iterator[BulletinPublished]:
    for _ in range(count // EVENTS_OF_AN_AGGREGATE):
        aggregate_id = new_id("bul")
        for number in range(1, EVENTS_OF_AN_AGGREGATE + 1):
            yield a_numbered_event(aggregate_id, number)
