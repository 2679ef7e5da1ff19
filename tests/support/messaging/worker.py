"""Run an outbox relay or event consumer as a process that tests can kill.

Usage: ``python -m tests.support.messaging.worker PART OPTIONS``. ``--broken dedupe`` and ``--broken order`` run deliberately
wrong code, whose errors ``tests.support.messaging.event_effects`` must detect.
"""

import argparse
import asyncio
import itertools
import os
import random
import signal
from collections.abc import Callable, Sequence
from functools import partial
from zoneinfo import ZoneInfo

from sqlalchemy import text

from services.membership.imports.usecases.imports import run_imports
from shared import logs
from shared.contracts.base import Envelope
from shared.contracts.membership import BulletinPublished
from shared.db import wakeups
from shared.db.database import Database
from shared.db.transaction import Transaction
from shared.messaging import relay as relay_module
from shared.messaging.handler import EventDispatcher, EventHandlers, each
from shared.messaging.ingestor import Ingestor
from shared.messaging.memory import MemoryBus
from shared.messaging.rabbit import RabbitBus
from shared.messaging.relay import Relay
from shared.workers import Run
from tests.support.messaging.supervised import supervised

LISTENER = "notifications"
BINDINGS = ("membership.bulletin.#",)
UNORDERED_CLAIM = """
    SELECT event_id, aggregate_id, sequence, type, body, attempts, false AS replays_wait
    FROM outgoing_events
    WHERE published_at IS NULL AND next_attempt_at <= clock_timestamp()
    ORDER BY random() LIMIT :heads + 0 * :followers FOR UPDATE SKIP LOCKED
"""
EFFECT = text("INSERT INTO effects (aggregate_id, number) VALUES (:aggregate_id, :number)")


class _DirectIngestor(Ingestor):
    """A deliberately broken ingestor that handles messages on arrival, without deduplication or ordering."""

    async def store_and_handle(self, bodies: Sequence[bytes]) -> None:
        async with self._database.begin() as tx:
            for body in bodies:
                data = Envelope.model_validate_json(body).data
                await _handle(tx, BulletinPublished.model_validate(data))


class _CrashingIngestor(Ingestor):
    """An ingestor that kills its own process when a message contains the string ``dies_of``."""

    def __init__(self, database: Database, handler: EventDispatcher, dies_of: str) -> None:
        super().__init__(database, handler)
        self._dies_of = dies_of.encode()

    async def store_and_handle(self, bodies: Sequence[bytes]) -> None:
        self._crash_if_matched(bodies)
        await super().store_and_handle(bodies)

    async def ingest(self, bodies: Sequence[bytes]) -> None:
        self._crash_if_matched(bodies)
        await super().ingest(bodies)

    def _crash_if_matched(self, bodies: Sequence[bytes]) -> None:
        if any(self._dies_of in body for body in bodies):
            os.kill(os.getpid(), signal.SIGKILL)


async def _handle(tx: Transaction, event: BulletinPublished) -> None:
    await tx.run(EFFECT, aggregate_id=event.bulletin_id, number=event.number)


EVENT_HANDLERS: EventHandlers = {BulletinPublished: [each(_handle)]}


def _database(url: str) -> Database:
    return Database(url, zone=ZoneInfo("Asia/Shanghai"), pool_size=4)


async def _run_forever(*parts: Run) -> None:
    """Run the background tasks ``parts`` until the process is killed."""
    async with supervised(*parts):
        await asyncio.Event().wait()


def _crash_hook(within: int) -> Callable[[str], None]:
    """Return a relay hook that kills the process at a random one of its first ``within`` batches, or never if it is 0."""
    batches = itertools.count(1)
    fatal_batch = random.randint(1, within) if within else None

    def reached(_point: str) -> None:
        if next(batches) == fatal_batch:
            os.kill(os.getpid(), signal.SIGKILL)

    return reached


async def relay(options: argparse.Namespace) -> None:
    """Relay the publisher's events to RabbitMQ, crashing at random between the broker's confirmation and the commit."""
    relay_module.MAX_BATCH_AGGREGATES, relay_module.MAX_EVENTS_PER_AGGREGATE = 10, 5
    if options.broken == "order":
        relay_module._CLAIM = text(UNORDERED_CLAIM)

    reached = _crash_hook(options.crash_within)
    bus = RabbitBus(options.broker)
    database = _database(options.publisher)
    await _run_forever(Relay(database, bus, has_consumer=lambda _type: True, reached=reached).run)


async def consumer(options: argparse.Namespace) -> None:
    """Store and handle events from RabbitMQ."""
    database = _database(options.listener)
    bus = RabbitBus(options.broker, prefetch=options.prefetch)
    handler = EventDispatcher(database, EVENT_HANDLERS)
    if options.broken:
        await _run_forever(
            partial(bus.consume, LISTENER, BINDINGS, _DirectIngestor(database, handler)),
        )
    ingestor = (
        _CrashingIngestor(database, handler, options.dies_of)
        if options.dies_of
        else Ingestor(database, handler)
    )
    await _run_forever(handler.run, partial(bus.consume, LISTENER, BINDINGS, ingestor))


async def embedded(options: argparse.Namespace) -> None:
    """Run relay and consumer in one process, with the in-memory bus."""
    listener, bus = _database(options.listener), MemoryBus()
    handler = EventDispatcher(listener, EVENT_HANDLERS)
    ingestor = Ingestor(listener, handler)

    reached = _crash_hook(options.crash_within)
    relays = [
        Relay(_database(options.publisher), bus, has_consumer=lambda _type: True, reached=reached)
        for _ in range(options.relays)
    ]
    await _run_forever(
        partial(bus.consume, LISTENER, BINDINGS, ingestor),
        handler.run,
        *(one.run for one in relays),
    )


async def importer(options: argparse.Namespace) -> None:
    """Process member imports forever. ``--publisher`` must be the URL of the membership database."""
    database = _database(options.publisher)
    while True:
        if not await run_imports(database, None):
            await asyncio.sleep(0.05)


def main() -> None:
    """Run the component named on the command line until the process is killed."""
    parser = argparse.ArgumentParser()
    parser.add_argument("part", choices=["relay", "consumer", "embedded", "importer"])
    parser.add_argument("--publisher")
    parser.add_argument("--listener")
    parser.add_argument("--broker")
    parser.add_argument("--broken", choices=["dedupe", "order"])
    parser.add_argument("--crash-within", type=int, default=0)
    parser.add_argument("--relays", type=int, default=1)
    parser.add_argument("--prefetch", type=int, default=50)
    parser.add_argument("--dies-of")
    options = parser.parse_args()
    logs.configure(json=False, level="ERROR")
    wakeups.FALLBACK_POLL_SECONDS = 1.0  # tests write to the databases without waking this process
    parts = {"relay": relay, "consumer": consumer, "embedded": embedded, "importer": importer}
    asyncio.run(parts[options.part](options))


if __name__ == "__main__":
    main()
