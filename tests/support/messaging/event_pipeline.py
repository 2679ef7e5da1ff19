"""Runs a service's relay and consumer in the test's event loop."""

from collections.abc import AsyncIterator, Sequence
from contextlib import asynccontextmanager
from functools import partial

from shared.contracts.base import Envelope
from shared.db.database import Database
from shared.messaging.bus import Bus
from shared.messaging.handler import EventDispatcher, EventHandlers
from shared.messaging.ingestor import Ingestor
from shared.messaging.relay import Relay
from tests.support.messaging.supervised import supervised


@asynccontextmanager
async def running_event_pipeline(
    name: str,
    database: Database,
    bus: Bus,
    *,
    listens: Sequence[str] = (),
    handlers: EventHandlers | None = None,
) -> AsyncIterator[Ingestor]:
    """Run the outbox relay, event consumer and event handlers of the service ``name`` for the duration of the block."""
    handler = EventDispatcher(database, handlers or {})
    ingestor = Ingestor(database, handler)
    relay = Relay(database, bus, has_consumer=lambda _type: True)
    consume = partial(bus.consume, name, listens, ingestor)
    try:
        async with supervised(relay.run, handler.run, consume):
            yield ingestor
    finally:
        await bus.close()


async def consume_events(
    database: Database, handlers: EventHandlers, events: Sequence[Envelope]
) -> None:
    """Store ``events`` in the event inbox in this order, then run the handlers until nothing more can be handled."""
    handler = EventDispatcher(database, handlers)
    await Ingestor(database, handler).ingest([event.to_json() for event in events])
    while await handler.handle_waiting():
        pass
