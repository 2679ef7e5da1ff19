"""Services and consumers stop and close their connections to RabbitMQ, even while they are connecting."""

import asyncio
from collections.abc import Coroutine, Sequence
from itertools import count

import pytest

from deploy.trial.broker import RabbitNode
from deploy.trial.suite import build_services
from shared.messaging.rabbit import RabbitBus
from tests.support.deployment.topologies import clone_databases
from tests.support.messaging.broker_topology import fresh_topology
from tests.support.postgres import TestPostgres
from tests.support.suite import SUITE, running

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


async def tasks_that_do_not_end() -> set[asyncio.Task[None]]:
    """Wait for all other tasks, in which aio-pika closes its channels. Those of an open connection never end."""
    while others := asyncio.all_tasks() - {asyncio.current_task()}:
        _, pending = await asyncio.wait(others, timeout=30)
        if pending:
            return pending
    return set()


async def test_consumer_stops_when_cancelled_at_any_point_of_startup(rabbit: RabbitNode) -> None:
    await fresh_topology(rabbit.url, ["cases"])
    total = AT_ONCE * ROUNDS
    moments = [MAX_STARTUP_SECONDS * number / total for number in range(total)]
    for first in range(ROUNDS):
        consumers = (
            RabbitBus(rabbit.url).consume("cases", ["membership.#"], Idle()) for _ in range(AT_ONCE)
        )
        ended = map(ends_when_cancelled, consumers, moments[first::ROUNDS], strict=False)
        assert all(await asyncio.gather(*ended))
    assert not await tasks_that_do_not_end()


async def test_consumer_that_is_cancelled_during_startup_leaves_no_connection_open(
    rabbit: RabbitNode,
) -> None:
    """Cancel as soon as one task has started, then two, and so on. A timer would rarely hit the handshake's end."""
    await fresh_topology(rabbit.url, ["cases"])
    for steps in count(1):
        bus, started = RabbitBus(rabbit.url), set()
        consumer = asyncio.create_task(bus.consume("cases", ["membership.#"], Idle()))
        while len(started) <= steps and not bus.is_consuming("cases") and not consumer.done():
            await asyncio.sleep(0)
            started |= asyncio.all_tasks()
        was_connected = bus.is_consuming("cases")

        assert consumer.cancel()
        assert not await tasks_that_do_not_end(), f"cancelled after {steps} tasks"
        if was_connected:
            return


async def test_service_that_has_stopped_leaves_no_connection_open(
    postgres: TestPostgres, rabbit: RabbitNode
) -> None:
    await asyncio.to_thread(clone_databases, postgres)
    service, *_ = build_services(postgres.server, SUITE, None)
    await fresh_topology(rabbit.url, [service.name])
    bus = RabbitBus(rabbit.url)

    async with running(service, bus):
        await bus.ready()

    assert not await tasks_that_do_not_end()
