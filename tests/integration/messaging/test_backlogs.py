"""The cost of one batch in a backlog, while PostgreSQL's statistics still say that no event is waiting."""

from contextlib import asynccontextmanager

import pytest

from shared.contracts.amendments import RollRequested
from shared.contracts.base import envelope
from shared.contracts.notifications import NotificationsReplayRequested
from shared.kernel.ids import new_id
from shared.messaging.handler import MAX_BATCH_AGGREGATES, EventDispatcher, EventHandler
from shared.messaging.ingestor import Ingestor
from shared.messaging.memory import MemoryBus
from shared.messaging.relay import MAX_BATCH_AGGREGATES as RELAYED_AT_ONCE
from shared.messaging.relay import Relay
from shared.messaging.replay import request_missing_events
from tests.support.messaging.events import an_event
from tests.support.messaging.fake_service import SOME_DAY

BACKLOG = 1000


def many_events():
    return [an_event() for _ in range(BACKLOG)]


def many_messages():
    return [
        envelope(event, id=new_id("evt"), sequence=1, time=SOME_DAY).to_json()
        for event in many_events()
    ]


async def freeze_statistics(database, table):
    async with database.begin() as tx:
        await tx.run(f"ALTER TABLE {table} SET (autovacuum_enabled = off)")
        await tx.run(f"ANALYZE {table}")


@asynccontextmanager
async def a_few_passes_over(database, table):
    """Assert that the block reads each row a few times at most, and not once for each aggregate."""

    async def rows_read():
        async with database.begin() as tx:  # nothing runs concurrently, so there is one connection
            await tx.run("SELECT pg_stat_force_next_flush()")
        async with database.begin() as tx:
            return await tx.value(
                "SELECT seq_tup_read + idx_tup_fetch FROM pg_stat_user_tables WHERE relname = :table",
                table=table,
            )

    before = await rows_read()
    yield
    assert 0 < await rows_read() - before < 10 * BACKLOG


async def test_relay_does_not_read_the_backlog_for_each_aggregate(new_database):
    database = await new_database()
    async with database.begin() as tx:
        await tx.publish(*many_events())
        await tx.run("UPDATE outgoing_events SET published_at = now()")
    await freeze_statistics(database, "outgoing_events")
    async with database.begin() as tx:
        await tx.publish(*many_events())
    relay = Relay(database, MemoryBus(), has_consumer=lambda _type: False)

    async with a_few_passes_over(database, "outgoing_events"):
        assert await relay.publish_waiting() == RELAYED_AT_ONCE


@pytest.mark.parametrize("step", ["dispatch", "find gaps"])
@pytest.mark.slow
async def test_consumer_does_not_read_the_backlog_for_each_aggregate(new_database, step):
    database = await new_database()

    async def handle(_tx, _events):
        pass

    dispatcher = EventDispatcher(database, {RollRequested: [EventHandler(handle, at_once=True)]})
    ingestor = Ingestor(database, dispatcher)
    await ingestor.ingest(many_messages())
    while await dispatcher.handle_waiting():
        pass
    await freeze_statistics(database, "incoming_events")

    # The backlog is old enough for the search for gaps, but has none.
    await ingestor.ingest(many_messages())
    async with database.begin() as tx:
        await tx.run("UPDATE incoming_events SET received_at = now() - interval '1 hour'")

    async with a_few_passes_over(database, "incoming_events"):
        if step == "dispatch":
            assert await dispatcher.handle_waiting() == MAX_BATCH_AGGREGATES
        else:
            async with database.begin() as tx:
                assert not await request_missing_events(tx, "cases", NotificationsReplayRequested)


@pytest.mark.slow
async def test_handlers_run_with_sorting_on_although_the_dispatcher_turns_it_off(new_database):
    """The dispatcher sets ``enable_sort = off``, so that its own queries use their indexes."""
    database, sorting = await new_database(), set()

    async def handle(tx, _events):
        sorting.add(await tx.value("SHOW enable_sort"))

    dispatcher = EventDispatcher(database, {RollRequested: [EventHandler(handle, at_once=True)]})
    await Ingestor(database, dispatcher).ingest(many_messages())

    while await dispatcher.handle_waiting():
        pass

    assert sorting == {"on"}
