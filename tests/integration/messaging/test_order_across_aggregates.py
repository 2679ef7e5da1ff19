"""In a backlog, the events of different aggregates keep their order as far as one batch allows."""

from shared.contracts.amendments import RollRequested
from shared.contracts.base import envelope
from shared.contracts.membership import MemberCancellationCounted, MemberEndingRetracted
from shared.kernel.ids import new_id
from shared.messaging.handler import EventHandler, each
from shared.messaging.memory import MemoryBus
from shared.messaging.relay import MAX_BATCH_AGGREGATES, Relay
from tests.support.messaging.event_pipeline import consume_events
from tests.support.messaging.events import an_event
from tests.support.messaging.fake_service import SOME_DAY


async def test_a_batch_is_handled_in_the_order_of_publication(new_database):
    events = [an_event("rrq_2"), an_event("rrq_1"), an_event("rrq_2")]
    envelopes = [
        envelope(event, id=new_id("evt"), sequence=sequence, time=SOME_DAY)
        for event, sequence in zip(events, [1, 1, 2], strict=True)
    ]
    handled = []

    async def handle(_tx, event):
        handled.append(event)

    await consume_events(await new_database(), {RollRequested: [each(handle)]}, envelopes)

    assert handled == events


async def test_events_that_are_handled_at_once_do_not_overtake_one_of_their_aggregate(new_database):
    about = {"member_id": new_id("mem"), "effective_on": SOME_DAY.date()}
    in_batches = MemberEndingRetracted(**about)
    alone = MemberCancellationCounted(case_id=new_id("cas"), **about)
    events = [in_batches, alone, in_batches, in_batches]
    envelopes = [
        envelope(event, id=new_id("evt"), sequence=sequence, time=SOME_DAY)
        for sequence, event in enumerate(events, 1)
    ]
    calls = []

    async def handle(_tx, batch):
        calls.append(list(batch))

    handlers = {
        MemberEndingRetracted: [EventHandler(handle, at_once=True)],
        MemberCancellationCounted: [EventHandler(handle)],
    }
    await consume_events(await new_database(), handlers, envelopes)

    assert calls == [[in_batches], [alone], [in_batches, in_batches]]


async def test_the_relay_does_not_leave_behind_an_aggregate_that_accompanies_all_others(
    new_database,
):
    """Each accession comes with an event of the one aggregate that has all contact addresses."""
    database = await new_database()
    pairs = [(an_event(), an_event("rrq_1")) for _ in range(MAX_BATCH_AGGREGATES - 1)]
    async with database.begin() as tx:
        await tx.publish(*(event for pair in pairs for event in pair))
    relay = Relay(database, MemoryBus(), has_consumer=lambda _type: False)

    assert await relay.publish_waiting() == 2 * len(pairs)


async def test_a_batch_of_the_relay_is_bounded_and_has_the_oldest_events(new_database, monkeypatch):
    monkeypatch.setattr("shared.messaging.relay.MAX_BATCH_EVENTS", 3)
    database = await new_database()
    async with database.begin() as tx:
        published = await tx.publish(*map(an_event, ["rrq_1", "rrq_2"] * 2))

    await Relay(database, MemoryBus(), has_consumer=lambda _type: False).publish_waiting()

    async with database.read() as db:
        rows = await db.rows("SELECT event_id FROM outgoing_events WHERE published_at IS NULL")
    assert [row.event_id for row in rows] == [published[-1].id]
