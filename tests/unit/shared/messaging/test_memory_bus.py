"""The in-process message bus while services start and stop one at a time."""

import asyncio
from collections.abc import Sequence

from shared.messaging.bus import BusMessage, Consumer, PublishResult
from shared.messaging.memory import MemoryBus

KEY = "membership.member.admitted.v1"


class StubConsumer(Consumer):
    async def ingest(self, _bodies: Sequence[bytes]) -> None:
        pass


async def test_publish_is_unconfirmed_while_an_expected_consumer_is_missing() -> None:
    bus = MemoryBus({"cases": [KEY], "notifications": [KEY]})

    async def published() -> PublishResult:
        await asyncio.sleep(0)
        (result,) = await bus.publish([BusMessage("evt_1", KEY, b"{}")])
        return result

    first = asyncio.create_task(bus.consume("cases", [KEY], StubConsumer()))
    assert await published() is PublishResult.UNKNOWN
    second = asyncio.create_task(bus.consume("notifications", [KEY], StubConsumer()))
    assert await published() is PublishResult.ACCEPTED
    second.cancel()
    assert await published() is PublishResult.UNKNOWN
    first.cancel()


async def stop_during_a_delivery(steps: list[str]) -> asyncio.Task[Sequence[PublishResult]]:
    """Stop a consumer while it handles a message, and record its cleanup in ``steps``. Return the publisher's task."""
    bus, has_begun = MemoryBus(), asyncio.Event()

    class SlowConsumer(Consumer):
        async def ingest(self, _bodies: Sequence[bytes]) -> None:
            has_begun.set()
            try:
                await asyncio.Event().wait()
            finally:
                await asyncio.sleep(0)
                steps.append("rolled back")

    consuming = asyncio.create_task(bus.consume("cases", [KEY], SlowConsumer()))
    publishing = asyncio.create_task(bus.publish([BusMessage("evt_1", KEY, b"{}")]))
    await has_begun.wait()
    consuming.cancel()
    await asyncio.wait([consuming])
    return publishing


async def test_a_consumer_that_stops_ends_its_running_delivery() -> None:
    """Otherwise the delivery could open a connection after the service has closed its database."""
    steps: list[str] = []

    publishing = await stop_during_a_delivery(steps)

    assert steps == ["rolled back"]
    await publishing


async def test_an_interrupted_delivery_is_not_confirmed() -> None:
    publishing = await stop_during_a_delivery([])

    assert await publishing == [PublishResult.UNKNOWN]
