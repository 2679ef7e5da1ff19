"""RabbitMQ consumers stop when canceled, even while they are connecting."""

import asyncio
from collections.abc import Coroutine, Sequence

import pytest

from deploy.trial.broker import RabbitNode
from shared.messaging.rabbit import RabbitBus
from tests.support.messaging.broker_topology import fresh_topology

pytestmark = [pytest.mark.slow, pytest.mark.rabbit]

AT_ONCE, ROUNDS = 10, 12
MAX_STARTUP_SECONDS = 0.35  # until the consumer is connected


class Idle:
    """A consumer stub that never receives a message."""

    async def ingest(self, bodies: Sequence[bytes]) -> None:
        raise NotImplementedError

    store_and_handle = ingest_redelivered = ingest


async def ends_when_cancelled(work: Coroutine[None, None, None], after: float) -> bool:
    """Cancel ``work`` after ``after`` seconds, and return whether it stopped."""
    task = asyncio.create_task(work)
    await asyncio.sleep(after)
    task.cancel()
    ended, _ = await asyncio.wait([task], timeout=30)
    return bool(ended)


async def test_consumer_stops_when_cancelled_at_any_point_of_startup(rabbit: RabbitNode) -> None:
    await fresh_topology(rabbit.url, ["cases"])
    count = AT_ONCE * ROUNDS
    moments = [MAX_STARTUP_SECONDS * number / count for number in range(count)]
    for first in range(ROUNDS):
        consumers = (
            RabbitBus(rabbit.url).consume("cases", ["membership.#"], Idle()) for _ in range(AT_ONCE)
        )
        ended = map(ends_when_cancelled, consumers, moments[first::ROUNDS], strict=False)
        assert all(await asyncio.gather(*ended))
    others = asyncio.all_tasks() - {asyncio.current_task()}
    await asyncio.gather(
        *others, return_exceptions=True
    )  # aio-pika closes its channels in the background
