"""A fake service for tests, which publishes a real service's events and consumes the events it subscribes to."""

import asyncio
from collections import Counter
from collections.abc import AsyncIterator, Sequence
from contextlib import asynccontextmanager
from datetime import UTC, datetime

from shared.contracts.base import Envelope, Event, envelope
from shared.contracts.catalog import bindings_of
from shared.kernel.ids import new_id
from shared.messaging.bus import Bus, BusMessage, Consumer, PublishResult

SOME_DAY = datetime(2026, 3, 10, 4, 0, tzinfo=UTC)


class FakeService(Consumer):
    """A fake of the service ``name`` on the message bus. Its events get consecutive sequence numbers per aggregate."""

    def __init__(self, bus: Bus, name: str) -> None:
        self.name = name
        self.heard: list[Envelope] = []
        self._bus = bus
        self._announced: Counter[str] = Counter()

    async def publish_events(self, *events: Event) -> list[Envelope]:
        """Publish ``events`` in order and return their envelopes. Fail unless each one reaches a consumer."""
        envelopes = [self._envelope(event) for event in events]
        await self.publish(envelopes)
        return envelopes

    async def publish(self, envelopes: Sequence[Envelope]) -> None:
        """Publish ``envelopes`` unchanged, for example to send an event twice."""
        outcomes = await self._bus.publish(
            [BusMessage(e.id, e.type, e.to_json()) for e in envelopes]
        )
        assert set(outcomes) == {PublishResult.ACCEPTED}, outcomes

    @asynccontextmanager
    async def listening(self) -> AsyncIterator[None]:
        """Collect the events that this service subscribes to in ``heard`` for the duration of the block."""
        listening = asyncio.create_task(self._bus.consume(self.name, bindings_of(self.name), self))
        await asyncio.sleep(0)
        yield
        listening.cancel()
        await asyncio.wait([listening])

    async def ingest(self, bodies: Sequence[bytes]) -> None:
        """Append a batch of messages from the bus to ``heard``."""
        self.heard += [Envelope.model_validate_json(body) for body in bodies]

    def _envelope(self, event: Event) -> Envelope:
        assert event.type.startswith(f"{self.name}."), f"{self.name} does not publish {event.type}"
        self._announced[event.aggregate_id] += 1
        sequence = self._announced[event.aggregate_id]
        return envelope(event, id=new_id("evt"), sequence=sequence, time=SOME_DAY)
