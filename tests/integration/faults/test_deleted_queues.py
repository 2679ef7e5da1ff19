"""A consumer recovers when one of its queues is deleted and redeclared, even if the broker does not notify it."""

from collections.abc import Callable, Sequence
from functools import partial

import aio_pika
import pytest

from deploy.trial.broker import RabbitNode
from shared.messaging.bus import Consumer
from shared.messaging.rabbit import (
    DEAD_LETTER_EXCHANGE,
    EVENTS_EXCHANGE,
    RabbitBus,
    dead_letter_queue_name,
    declare_topology,
    queue_name,
)
from tests.support.eventually import eventually
from tests.support.messaging.broker_topology import fresh_topology
from tests.support.messaging.supervised import supervised

pytestmark = [pytest.mark.slow, pytest.mark.rabbit]

SERVICE = "notifications"


class Reader(Consumer):
    """Collects the messages that a bus delivers."""

    def __init__(self) -> None:
        self.bodies: list[bytes] = []

    async def ingest(self, bodies: Sequence[bytes]) -> None:
        self.bodies += bodies


@pytest.mark.parametrize(
    ("name", "exchange"),
    [(queue_name, EVENTS_EXCHANGE), (dead_letter_queue_name, DEAD_LETTER_EXCHANGE)],
)
async def test_messages_arrive_after_a_queue_was_deleted_and_declared_again(
    rabbit: RabbitNode, name: Callable[[str], str], exchange: str
) -> None:
    await fresh_topology(rabbit.url, [SERVICE])
    reader, key = Reader(), queue_name(SERVICE)
    bus = RabbitBus(rabbit.url, subscription_seconds=1)
    async with (
        supervised(partial(bus.consume, SERVICE, [key], reader)),
        await aio_pika.connect(rabbit.url) as connection,
    ):
        channel = await connection.channel()
        to = await channel.get_exchange(exchange)

        async def arrives(body: bytes) -> bool:
            await to.publish(aio_pika.Message(body), key, mandatory=False)
            return body in reader.bodies

        await eventually(lambda: arrives(b"before"))
        await channel.queue_delete(name(SERVICE))
        await declare_topology(rabbit.url, [SERVICE])
        await eventually(lambda: arrives(b"after"))
