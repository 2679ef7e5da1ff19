"""What the relay of a single process, which has no broker, logs when a service does not take its events."""

import asyncio
import logging
from collections.abc import Sequence

import pytest

from shared.messaging.bus import Consumer
from shared.messaging.memory import MemoryBus
from shared.messaging.relay import Relay
from tests.support.messaging.events import an_event

BINDINGS = ["amendments.roll.#"]


class BrokenConsumer(Consumer):
    async def ingest(self, _bodies: Sequence[bytes]) -> None:
        raise LookupError("the disk is full")


@pytest.fixture
def bus():
    return MemoryBus({"listener": BINDINGS})


@pytest.fixture
async def relay(new_database, bus):
    """A relay with one event in its outbox."""
    database = await new_database()
    async with database.begin() as tx:
        await tx.publish(an_event())
    return Relay(database, bus, has_consumer=lambda _type: True)


def errors_in(caplog):
    return [record.getMessage() for record in caplog.records if record.levelno >= logging.ERROR]


async def test_a_service_that_is_starting_or_stopping_is_no_error(relay, caplog):
    published = await relay.publish_waiting()

    assert published == 0
    assert errors_in(caplog) == []


async def test_a_service_that_cannot_store_an_event_is_logged_with_its_reason(relay, bus, caplog):
    consuming = asyncio.create_task(bus.consume("listener", BINDINGS, BrokenConsumer()))

    await relay.publish_waiting()
    consuming.cancel()

    (error,) = errors_in(caplog)
    assert "part_failed" in error
    assert "the disk is full" in error
