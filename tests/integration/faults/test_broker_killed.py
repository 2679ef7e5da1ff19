"""Crashes of the broker lose no confirmed message. A message that crashes its consumer does not block others."""

import asyncio
from collections.abc import Awaitable, Callable, Sequence
from functools import partial

import aio_pika
import pytest
from sqlalchemy import text

from deploy.trial.broker import RabbitNode
from shared.db.database import Database
from shared.messaging.bus import BusMessage, BusUnavailable, Consumer, PublishResult
from shared.messaging.rabbit import RabbitBus, dead_letter_queue_name
from tests.support.eventually import eventually
from tests.support.messaging.broker_topology import fresh_topology
from tests.support.messaging.event_workload import EFFECTS, recorded_effects
from tests.support.messaging.events import a_numbered_event
from tests.support.messaging.processes import running_workers
from tests.support.messaging.supervised import supervised

pytestmark = [pytest.mark.slow, pytest.mark.rabbit]

MESSAGES, BATCH, KILLS = 4_000, 100, 2
GOOD = 499
NewDatabase = Callable[[], Awaitable[Database]]


class Reader(Consumer):
    """Collects the messages that a bus delivers."""

    def __init__(self) -> None:
        self.bodies: set[bytes] = set()

    async def ingest(self, bodies: Sequence[bytes]) -> None:
        self.bodies.update(bodies)


@pytest.mark.soak  # test_crashes kills the broker too
async def test_confirmed_messages_survive_crashes_of_the_broker(
    breakable_rabbit: RabbitNode,
) -> None:
    await fresh_topology(breakable_rabbit.url, ["notifications"])
    await _bind_by_consuming_once(breakable_rabbit)
    bus = RabbitBus(breakable_rabbit.url)
    confirmed: set[bytes] = set()
    waiting = [
        [_message(n) for n in range(start, start + BATCH)] for start in range(0, MESSAGES, BATCH)
    ]
    kill_at = {len(waiting) // 3 * k for k in range(1, KILLS + 1)}

    for number, batch in enumerate(waiting):
        killing = (
            asyncio.create_task(asyncio.to_thread(_kill_and_start, breakable_rabbit))
            if number in kill_at
            else None
        )
        confirmed |= await _publish_until_confirmed(bus, batch)
        if killing is not None:
            await killing
    await bus.close()

    reader = Reader()
    consumed = reader.bodies
    bus = RabbitBus(breakable_rabbit.url)
    async with supervised(partial(bus.consume, "notifications", ["a.thing.#"], reader)):
        await eventually(lambda: _all_consumed(consumed, confirmed), within=60)

    assert len(confirmed) == MESSAGES
    assert confirmed <= consumed


@pytest.mark.deploy
async def test_message_that_crashes_its_consumer_is_moved_to_the_database_and_blocks_no_others(
    new_database: NewDatabase, breakable_rabbit: RabbitNode
) -> None:
    """One poison message is among 499 good ones. The consumer crashes each time it gets the poison message."""
    listener = await new_database()
    async with listener.begin() as tx:
        await tx.run(text(EFFECTS))
    await fresh_topology(breakable_rabbit.url, ["notifications"], delivery_limit=3)
    await _bind_by_consuming_once(breakable_rabbit, "membership.bulletin.#")

    publisher = await new_database()
    async with publisher.begin() as tx:
        envelopes = await tx.publish(
            *(a_numbered_event(f"thing-{n}", 1) for n in range(GOOD)),
        )
    bus = RabbitBus(breakable_rabbit.url)
    good = [BusMessage(e.id, e.type, e.to_json()) for e in envelopes]
    poison = BusMessage("poison", "membership.bulletin.published.v1", b"this one kills its reader")
    outcomes = await bus.publish([*good[:200], poison, *good[200:]])
    assert set(outcomes) == {PublishResult.ACCEPTED}

    url = listener.engine.url.render_as_string(hide_password=False)
    where = ["--listener", url, "--broker", breakable_rabbit.url, "--prefetch", "50"]
    async with running_workers(["consumer", *where, "--dies-of", "kills its reader"]) as [worker]:
        await eventually(lambda: _has_effects(listener, GOOD), within=120)
        assert worker.starts > 1, "the consumer never crashed, so the test proves nothing"
        await eventually(lambda: _has_poison_message(listener), within=60)
        await bus.close()

    assert len(await recorded_effects(listener)) == GOOD
    # The poison message was stored in the database, so nothing is left in the dead letter queue.
    assert await _queue_depth(breakable_rabbit, dead_letter_queue_name("notifications")) == 0


def _message(number: int) -> BusMessage:
    return BusMessage(f"message-{number}", "a.thing.happened.v1", f"{number}".encode())


def _kill_and_start(node: RabbitNode) -> None:
    node.kill()
    node.start()


async def _publish_until_confirmed(bus: RabbitBus, batch: list[BusMessage]) -> set[bytes]:
    confirmed: set[bytes] = set()
    while batch:
        try:
            outcomes = await bus.publish(batch)
        except BusUnavailable:
            await asyncio.sleep(0.1)
            continue
        pairs = list(zip(batch, outcomes, strict=True))
        confirmed |= {m.body for m, outcome in pairs if outcome is PublishResult.ACCEPTED}
        batch = [m for m, outcome in pairs if outcome is not PublishResult.ACCEPTED]
    return confirmed


async def _bind_by_consuming_once(node: RabbitNode, key: str = "a.thing.#") -> None:
    """Connect a consumer once to create the queue's bindings, which persist after it disconnects."""
    reader = Reader()
    bus = RabbitBus(node.url)

    async def bound() -> bool:
        await bus.publish([BusMessage("probe", "probe", b"probe", to="notifications")])
        return bool(reader.bodies)

    async with supervised(partial(bus.consume, "notifications", [key], reader)):
        await eventually(bound)
    await bus.close()


async def _all_consumed(consumed: set[bytes], confirmed: set[bytes]) -> bool:
    return confirmed <= consumed


async def _has_effects(listener: Database, count: int) -> bool:
    return len(await recorded_effects(listener)) >= count


async def _has_poison_message(listener: Database) -> bool:
    async with listener.begin() as tx:
        return bool(await tx.value(text("SELECT count(*) FROM poison_messages")))


async def _queue_depth(node: RabbitNode, queue: str) -> int:
    connection = await aio_pika.connect(node.url)
    async with connection:
        channel = await connection.channel()
        declared = await channel.declare_queue(queue, passive=True)
        return declared.declaration_result.message_count or 0
