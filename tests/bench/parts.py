"""A service's relay and another service's consumer. ``python -m tests.bench.parts`` runs one of them as a process."""

import argparse
import asyncio
import time
from collections.abc import AsyncIterator, Callable, Coroutine, Sequence
from contextlib import asynccontextmanager
from typing import Any

import uvloop
from sqlalchemy import text

from shared import logs
from shared.contracts.catalog import bindings_of
from shared.contracts.membership import BulletinPublished
from shared.db.database import Database
from shared.db.transaction import Transaction
from shared.db.wakeups import Topic
from shared.messaging.bus import Bus
from shared.messaging.handler import EventDispatcher, EventHandlers, IncomingEvent, each
from shared.messaging.ingestor import Ingestor
from shared.messaging.rabbit import RabbitBus
from shared.messaging.relay import Relay
from tests.bench.servers import open_database

LISTENER = "notifications"
EFFECTS = "CREATE TABLE effects (aggregate_id text NOT NULL)"
_EFFECT = text("INSERT INTO effects (aggregate_id) VALUES (:id)")

OnCommit = Callable[[int, float], None]
"""Called after each committed batch, with the number of events and the time (``time.monotonic``, in seconds)."""


class ObservedHandler(EventDispatcher):
    """The real handler, which also calls ``on_commit`` after each commit."""

    def __init__(self, database: Database, handlers: EventHandlers, on_commit: OnCommit) -> None:
        super().__init__(database, handlers)
        self._on_commit = on_commit
        self._uncommitted = 0

    async def handle_waiting(self) -> int:
        handled = await super().handle_waiting()
        self._report(handled)
        return handled

    async def dispatch(self, tx: Transaction, events: Sequence[IncomingEvent]) -> None:
        await super().dispatch(tx, events)
        self._uncommitted = len(events)

    def reset_uncommitted(self) -> None:
        """Reset the count before a transaction of the ingestor."""
        self._uncommitted = 0

    def report_committed(self) -> None:
        """Report the events that the ingestor has handled in its committed transaction."""
        self._report(self._uncommitted)

    def _report(self, handled: int) -> None:
        if handled:
            self._on_commit(handled, time.monotonic())


class ObservedIngestor(Ingestor):
    """The real ingestor, which also makes the handler report the events handled on arrival."""

    def __init__(self, database: Database, handler: ObservedHandler) -> None:
        super().__init__(database, handler)
        self._observed = handler

    async def store_and_handle(self, bodies: Sequence[bytes]) -> None:
        self._observed.reset_uncommitted()
        await super().store_and_handle(bodies)
        self._observed.report_committed()


class Effects:
    """An event handler that inserts a row per event. Calls ``ended(id, time)`` when the row is committed."""

    def __init__(self, ended: Callable[[str, float], None]) -> None:
        self._ended = ended
        self._running: list[str] = []
        self.handlers: EventHandlers = {BulletinPublished: [each(self._handle)]}

    def on_commit(self, _count: int, instant: float) -> None:
        """Report the rows of a committed batch."""
        for aggregate_id in self._running:
            self._ended(aggregate_id, instant)
        self._running.clear()

    async def _handle(self, tx: Transaction, event: BulletinPublished) -> None:
        await tx.run(_EFFECT, id=event.bulletin_id)
        self._running.append(event.bulletin_id)


@asynccontextmanager
async def in_background(*parts: Coroutine[Any, Any, None]) -> AsyncIterator[None]:
    """Run ``parts`` until the block ends."""
    tasks = [asyncio.create_task(part) for part in parts]
    try:
        yield
    finally:
        for task in tasks:
            task.cancel()
        await asyncio.gather(*tasks, return_exceptions=True)


def consumer(
    database: Database, bus: Bus, handlers: EventHandlers, on_commit: OnCommit
) -> Sequence[Coroutine[Any, Any, None]]:
    """Return the coroutines that run the consumer."""
    handler = ObservedHandler(database, handlers, on_commit)
    ingestor = ObservedIngestor(database, handler)
    return handler.run(), bus.consume(LISTENER, bindings_of(LISTENER), ingestor)


def relay(database: Database, bus: Bus) -> Coroutine[Any, Any, None]:
    """Return the coroutine that runs the outbox relay."""
    return Relay(database, bus, has_consumer=lambda _type: True).run()


async def _run(part: str, url: str, broker: str) -> None:
    database, bus = open_database(url), RabbitBus(broker)
    if part == "relay":
        listening = database.wakeups.listen({Topic.OUTGOING_EVENTS})
        await asyncio.gather(listening, relay(database, bus))
    effects = Effects(lambda event, instant: print(event, instant, flush=True))
    await asyncio.gather(*consumer(database, bus, effects.handlers, effects.on_commit))


if __name__ == "__main__":
    parser = argparse.ArgumentParser()
    parser.add_argument("part", choices=["relay", "consumer"])
    parser.add_argument("url")
    parser.add_argument("broker")
    options = parser.parse_args()
    logs.configure(json=False, level="ERROR")
    with asyncio.Runner(loop_factory=uvloop.new_event_loop) as loop:
        loop.run(_run(options.part, options.url, options.broker))
