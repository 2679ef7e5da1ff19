"""A broker that is out of memory accepts connections but blocks publishing."""

import asyncio
from collections import Counter
from collections.abc import Awaitable, Callable

import pytest
from sqlalchemy import text

from deploy.trial.broker import RabbitNode
from shared.db.database import Database
from shared.messaging import rabbit as rabbit_module
from shared.messaging.bus import BusMessage, PublishResult
from shared.messaging.rabbit import RabbitBus
from shared.messaging.relay import Relay
from shared.workers import Supervisor
from tests.support.eventually import eventually
from tests.support.messaging.broker_topology import fresh_topology
from tests.support.messaging.events import an_event
from tests.support.postgres import read_value

pytestmark = [pytest.mark.deploy, pytest.mark.rabbit]

PUBLISHED = text("SELECT published_at IS NOT NULL FROM outgoing_events")
TOO_LITTLE, ENOUGH = "0.00001", "0.4"


async def limit_memory(node: RabbitNode, share: str) -> None:
    await asyncio.to_thread(node.control, "rabbitmqctl", "set_vm_memory_high_watermark", share)


async def test_relay_counts_failures_until_the_broker_takes_events_again(
    new_database: Callable[[], Awaitable[Database]],
    breakable_rabbit: RabbitNode,
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(rabbit_module, "BATCH_SECONDS", 0.5)
    database, failures = await new_database(), Counter[str]()

    async def has_failed() -> bool:
        return failures["relay"] > 1

    await fresh_topology(breakable_rabbit.url, ["cases"])
    await limit_memory(breakable_rabbit, TOO_LITTLE)
    bus = RabbitBus(breakable_rabbit.url)
    supervisor = Supervisor(lambda part, count: failures.update({part: count}))
    supervisor.start("relay", Relay(database, bus, has_consumer=lambda _type: False).run)

    async with database.begin() as tx:
        await tx.publish(an_event())
    await eventually(has_failed)
    assert not await read_value(database, PUBLISHED)

    await limit_memory(breakable_rabbit, ENOUGH)
    await eventually(lambda: read_value(database, PUBLISHED))
    await supervisor.close()
    await bus.close()


async def test_batch_that_does_not_fit_into_the_socket_is_given_up(
    breakable_rabbit: RabbitNode, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(rabbit_module, "BATCH_SECONDS", 2)
    await fresh_topology(breakable_rabbit.url, ["cases"])
    await limit_memory(breakable_rabbit, TOO_LITTLE)
    batch = [BusMessage(str(number), "any", bytes(10_000_000), to="cases") for number in range(3)]

    publishing = asyncio.create_task(RabbitBus(breakable_rabbit.url).publish(batch))
    has_ended, _ = await asyncio.wait([publishing], timeout=30)
    await limit_memory(breakable_rabbit, ENOUGH)

    assert has_ended
    assert set(await publishing) == {PublishResult.UNKNOWN}
