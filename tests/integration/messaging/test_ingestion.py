"""When incoming events are handled in the transaction that stores them, and when afterwards."""

import asyncio
import logging
from collections.abc import Awaitable, Callable, Sequence
from datetime import UTC, datetime

import pytest
from sqlalchemy import delete, select, text, update

from deploy.trial.clock import ClockedService, TestClock
from services.notifications.service import notifications
from shared.contracts.base import Envelope, envelope
from shared.contracts.membership import BulletinPublished
from shared.db.database import Database
from shared.db.event_tables import (
    incoming_aggregates,
    incoming_events,
    outgoing_events,
    poison_messages,
)
from shared.db.transaction import Transaction
from shared.db.wakeups import Topic
from shared.kernel.errors import Conflict
from shared.kernel.ids import new_id
from shared.messaging import handler, ingestor
from shared.messaging.handler import EventDispatcher, each
from shared.messaging.ingestor import MAX_IMMEDIATE_BATCH, Ingestor
from tests.support.eventually import eventually
from tests.support.messaging.events import a_numbered_event, an_event
from tests.support.suite import SUITE

NEVER = 3600.0
SOME_DAY = datetime(2026, 3, 10, 4, 0, tzinfo=UTC)


class Subscriber:
    """A test service that consumes fake bulletin events. It rejects the event whose number is ``refused``."""

    def __init__(self, database: Database) -> None:
        self.database = database
        self.refused: int | None = None
        self.reacts, self.may_go_on = asyncio.Event(), asyncio.Event()
        self.may_go_on.set()
        self.duplicates = 0
        self.handled_at: list[datetime] = []
        self.handler = EventDispatcher(database, {BulletinPublished: [each(self._handle)]})
        self.ingestor = Ingestor(database, self.handler, self._note_duplicates)

    async def _handle(self, tx: Transaction, event: BulletinPublished) -> None:
        if event.number == self.refused:
            raise Conflict
        await tx.run(text("INSERT INTO effects VALUES (:n)"), n=event.number)
        self.reacts.set()
        await self.may_go_on.wait()
        await tx.publish(an_event())
        self.handled_at.append(tx.now)

    def _note_duplicates(self, count: int) -> None:
        self.duplicates += count

    async def store_and_handle(self, *announced: Envelope) -> None:
        await self.ingestor.store_and_handle([event.to_json() for event in announced])

    async def effects(self) -> Sequence[int]:
        async with self.database.begin() as tx:
            rows = await tx.rows(text("SELECT number FROM effects ORDER BY n"))
            return [row.number for row in rows]

    async def until(self, *effects: int) -> None:
        async def are_there() -> bool:
            return await self.effects() == [*effects]

        await eventually(are_there)

    async def statuses(self) -> dict[str, str]:
        async with self.database.begin() as tx:
            rows = await tx.rows(select(incoming_events))
            return {row.event_id: row.status for row in rows}


@pytest.fixture
async def subscriber(new_database: Callable[[], Awaitable[Database]]) -> Subscriber:
    listening = Subscriber(await new_database())
    async with listening.database.begin() as tx:
        await tx.run(text("CREATE TABLE effects (number integer, n serial)"))
    return listening


def bulletin_event(
    aggregate: str, number: int, *, sequence: int = 1, follows: int | None = None
) -> Envelope:
    event = envelope(
        a_numbered_event(aggregate, number), id=new_id("evt"), sequence=sequence, time=SOME_DAY
    )
    return event if follows is None else event.model_copy(update={"follows": f"{follows:012}"})


def ingestor_warnings(caplog: pytest.LogCaptureFixture) -> list[str]:
    """Return the messages that the ingestor logged."""
    return [r.getMessage() for r in caplog.records if r.name == ingestor.__name__]


async def receive_four_events_in_two_small_batches(subscriber: Subscriber) -> None:
    """Events 1, 2 and 3 belong to one aggregate, and event 7 to another."""
    aggregate = new_id("bul")
    await subscriber.store_and_handle(
        bulletin_event(aggregate, 1),
        bulletin_event(new_id("bul"), 7),
        bulletin_event(aggregate, 2, sequence=2),
    )
    await subscriber.store_and_handle(bulletin_event(aggregate, 3, sequence=3))


async def count_events_not_marked_as_handled(subscriber: Subscriber) -> int:
    async with subscriber.database.begin() as tx:
        count: int = await tx.value(
            text("SELECT count(*) FROM incoming_events WHERE handled_at IS NULL")
        )
    return count


async def test_small_batch_is_handled_at_once_and_leaves_nothing_for_the_background_handler(
    subscriber: Subscriber,
) -> None:
    await receive_four_events_in_two_small_batches(subscriber)

    assert await subscriber.effects() == [1, 7, 2, 3]
    assert set((await subscriber.statuses()).values()) == {"done"}
    assert await subscriber.handler.handle_waiting() == 0
    assert await count_events_not_marked_as_handled(subscriber) == 0


@pytest.mark.slow
async def test_events_published_while_handling_a_small_batch_wake_the_relay(
    subscriber: Subscriber,
) -> None:
    relays_alarm = subscriber.database.wakeups.alarm(Topic.OUTGOING_EVENTS)

    await receive_four_events_in_two_small_batches(subscriber)

    async with subscriber.database.begin() as tx:
        published = await tx.value(text("SELECT count(*) FROM outgoing_events"))
    assert published == 4, "the handler publishes one event for each that it receives"
    was_woken = await relays_alarm.sleep(subscriber.handler.handle_waiting)
    assert was_woken


async def test_handler_sees_the_test_clock_time(subscriber: Subscriber) -> None:
    async with subscriber.database.begin() as tx:
        await tx.run(text("UPDATE test_clock SET advance = advance + interval '1 year'"))
    async with subscriber.database.begin() as tx:
        before = tx.now
    await subscriber.store_and_handle(bulletin_event(new_id("bul"), 1))
    async with subscriber.database.begin() as tx:
        assert before < subscriber.handled_at[0] < tx.now


async def test_refused_event_does_not_affect_others_in_its_batch(
    subscriber: Subscriber,
) -> None:
    subscriber.refused = 2
    events = [bulletin_event(new_id("bul"), number) for number in (1, 2, 3)]
    await subscriber.store_and_handle(events[0], *events)
    assert await subscriber.effects() == []
    assert await subscriber.statuses() == {event.id: "pending" for event in events}
    assert await subscriber.handler.handle_waiting() == 3
    assert sorted(await subscriber.effects()) == [1, 3]
    assert (await subscriber.statuses())[events[1].id] == "refused"
    assert subscriber.duplicates == 1


async def test_large_batch_is_stored_first_and_handled_later(subscriber: Subscriber) -> None:
    events = [bulletin_event(new_id("bul"), number) for number in range(1, MAX_IMMEDIATE_BATCH + 2)]
    await subscriber.store_and_handle(*events)
    assert await subscriber.effects() == []
    assert set((await subscriber.statuses()).values()) == {"pending"}
    assert await subscriber.handler.handle_waiting() == MAX_IMMEDIATE_BATCH + 1


async def test_large_batch_from_the_same_process_is_handled_at_once(
    subscriber: Subscriber, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(ingestor, "MAX_DELIVERY_SECONDS", NEVER)
    numbers = list(range(1, MAX_IMMEDIATE_BATCH + 2))
    await subscriber.ingestor.deliver([bulletin_event(new_id("bul"), n).to_json() for n in numbers])
    assert await subscriber.effects() == numbers
    assert await subscriber.handler.handle_waiting() == 0


@pytest.mark.slow
async def test_blocked_handler_does_not_hold_up_a_publisher_in_the_same_process(
    subscriber: Subscriber,
) -> None:
    event = bulletin_event(new_id("bul"), 1)
    async with subscriber.database.begin() as tx:
        await tx.run("LOCK TABLE effects")
        await subscriber.ingestor.deliver([event.to_json()])
        assert await subscriber.statuses() == {event.id: "pending"}
        assert not await tx.value(
            "SELECT count(*) FROM pg_locks WHERE relation = CAST('effects' AS regclass) AND NOT granted"
        )
    assert await subscriber.handler.handle_waiting() == 1
    assert await subscriber.effects() == [1]


async def test_event_waits_for_the_previous_one_of_its_aggregate(subscriber: Subscriber) -> None:
    aggregate = new_id("bul")
    await subscriber.store_and_handle(bulletin_event(aggregate, 2, sequence=2))
    assert await subscriber.handler.handle_waiting() == 0
    await subscriber.store_and_handle(bulletin_event(aggregate, 1))
    assert await subscriber.effects() == []
    assert await subscriber.handler.handle_waiting() == 2
    assert await subscriber.effects() == [1, 2]


async def test_replay_may_skip_sequence_numbers(subscriber: Subscriber) -> None:
    aggregate = new_id("bul")
    await subscriber.store_and_handle(bulletin_event(aggregate, 5, sequence=5, follows=0))
    await subscriber.store_and_handle(bulletin_event(aggregate, 6, sequence=6))
    assert await subscriber.effects() == [5, 6]


async def test_duplicate_event_has_no_second_effect(subscriber: Subscriber) -> None:
    known, new = bulletin_event(new_id("bul"), 1), bulletin_event(new_id("bul"), 2)
    await subscriber.store_and_handle(known)
    await subscriber.store_and_handle(known)
    await subscriber.store_and_handle(known, new, new)
    assert await subscriber.handler.handle_waiting() == 1
    assert await subscriber.effects() == [1, 2]
    assert subscriber.duplicates == 3


async def test_malformed_message_is_stored_as_poison_and_does_not_block_others(
    subscriber: Subscriber,
) -> None:
    await subscriber.ingestor.store_and_handle(
        [b"no event", bulletin_event(new_id("bul"), 1).to_json()]
    )
    assert await subscriber.handler.handle_waiting() == 1
    async with subscriber.database.begin() as tx:
        poison = await tx.rows(select(poison_messages))
    assert [row.body for row in poison] == [b"no event"]


async def test_unstorable_event_becomes_a_poison_message_and_does_not_block_others(
    subscriber: Subscriber,
) -> None:
    good = bulletin_event(new_id("bul"), 1)
    last = good.model_copy(update={"id": new_id("evt"), "sequence": "9" * 12})
    zero = good.model_copy(update={"id": new_id("evt"), "partitionkey": "a\0b"})
    await subscriber.store_and_handle(last, good, zero)
    assert await subscriber.handler.handle_waiting() == 1
    async with subscriber.database.begin() as tx:
        poison = await tx.rows(select(poison_messages))
    assert {row.body for row in poison} == {last.to_json(), zero.to_json()}


async def test_dead_event_stays_dead_when_it_arrives_again(
    subscriber: Subscriber,
) -> None:
    aggregate = new_id("bul")
    event, next_event = bulletin_event(aggregate, 1), bulletin_event(aggregate, 2, sequence=2)
    await subscriber.ingestor.ingest([event.to_json()])
    async with subscriber.database.begin() as tx:
        await tx.run(update(incoming_events).values(status="dead"))
    await subscriber.store_and_handle(event)
    await subscriber.store_and_handle(event, next_event)
    assert await subscriber.handler.handle_waiting() == 0
    assert await subscriber.statuses() == {event.id: "dead", next_event.id: "pending"}
    assert await subscriber.effects() == []


async def test_different_event_with_a_known_sequence_number_is_a_poison_message(
    subscriber: Subscriber,
) -> None:
    aggregate = new_id("bul")
    await subscriber.store_and_handle(bulletin_event(aggregate, 1))
    await subscriber.store_and_handle(
        bulletin_event(aggregate, 2), bulletin_event(new_id("bul"), 3)
    )
    assert await subscriber.handler.handle_waiting() == 1
    assert await subscriber.effects() == [1, 3]
    async with subscriber.database.begin() as tx:
        poison = await tx.rows(select(poison_messages))
    assert [row.reason for row in poison] == ["its sequence belongs to another event"]


async def test_late_event_does_not_reset_the_position_in_its_aggregate(
    subscriber: Subscriber,
) -> None:
    aggregate = new_id("bul")
    await subscriber.store_and_handle(bulletin_event(aggregate, 5, sequence=5, follows=0))
    await subscriber.store_and_handle(bulletin_event(aggregate, 2, sequence=2, follows=0))
    assert await subscriber.handler.handle_waiting() == 1
    await subscriber.store_and_handle(bulletin_event(aggregate, 6, sequence=6))
    assert await subscriber.effects() == [5, 2, 6]


@pytest.mark.parametrize("is_prompt", [True, False])
async def test_batch_does_not_wait_for_a_handler_in_another_process(
    subscriber: Subscriber, monkeypatch: pytest.MonkeyPatch, *, is_prompt: bool
) -> None:
    """The blocked event is handled as soon as the other handler finishes, without waiting for the next poll."""
    monkeypatch.setattr(handler, "POLL_SECONDS", NEVER)
    first, second = new_id("bul"), new_id("bul")
    await subscriber.store_and_handle(bulletin_event(first, 1))

    other = Subscriber(subscriber.database)
    other.may_go_on.clear()
    following = bulletin_event(first, 2, sequence=2)
    if is_prompt:
        reacting = asyncio.create_task(other.store_and_handle(following))
    else:
        await other.ingestor.ingest([following.to_json()])
        reacting = asyncio.create_task(other.handler.run())
    await other.reacts.wait()

    running = asyncio.create_task(subscriber.handler.run())
    async with asyncio.timeout(10):
        await subscriber.store_and_handle(
            bulletin_event(first, 3, sequence=3), bulletin_event(second, 7)
        )
    await subscriber.until(1, 7)  # 3 waits for 2, which the other process is handling

    other.may_go_on.set()
    await subscriber.until(1, 2, 7, 3)

    for task in (running, reacting):
        task.cancel()


async def test_test_clock_waits_for_an_event_that_is_being_handled(
    subscriber: Subscriber,
) -> None:
    clock = TestClock([ClockedService(notifications(suite=SUITE), subscriber.database)])
    await clock.settle()

    subscriber.may_go_on.clear()
    handling = asyncio.create_task(subscriber.store_and_handle(bulletin_event(new_id("bul"), 1)))
    await subscriber.reacts.wait()

    settling = asyncio.create_task(clock.settle())
    await asyncio.wait([settling], timeout=0.2)
    assert not settling.done()

    subscriber.may_go_on.set()
    await handling
    async with subscriber.database.begin() as tx:
        await tx.run(delete(outgoing_events))  # no relay runs, and the clock would wait for one
    await settling


@pytest.mark.parametrize("is_prompt", [True, False])
async def test_concurrent_transactions_that_store_one_event_do_not_deadlock(
    subscriber: Subscriber, caplog: pytest.LogCaptureFixture, *, is_prompt: bool
) -> None:
    """Every transaction inserts events before aggregates."""
    event = bulletin_event(new_id("bul"), 1)
    arrive = subscriber.ingestor.store_and_handle if is_prompt else subscriber.ingestor.ingest
    aggregate = {"source": event.publisher, "aggregate_id": event.partitionkey}
    with caplog.at_level(logging.WARNING):
        async with subscriber.database.begin() as tx:
            stored = {"event_id": event.id, "type": event.type, "body": event.to_json().decode()}
            await tx.add(incoming_events, {**aggregate, **stored, "sequence": 1, "follows": 0})
            arriving = asyncio.create_task(arrive([event.to_json()]))

            async def waits() -> bool:
                return bool(await tx.value(text("SELECT count(*) FROM pg_locks WHERE NOT granted")))

            await eventually(waits)
            await tx.add(incoming_aggregates, aggregate)
        await arriving

    assert ingestor_warnings(caplog) == [], "a deadlock would be logged"
    assert await subscriber.handler.handle_waiting() == 1, "the event is stored once"


@pytest.mark.slow
async def test_concurrent_consumers_and_handlers_give_each_event_one_effect_in_order(
    subscriber: Subscriber, caplog: pytest.LogCaptureFixture
) -> None:
    """Each consumer gets all events, in batches of a different size, so that a wrong lock order would deadlock."""
    consumers = [Subscriber(subscriber.database) for _ in range(3)]
    aggregates = [[new_id("bul") for _ in range(5)] for _ in range(10)]
    # An event's number shows its aggregate (the hundreds) and its sequence.
    events = [
        bulletin_event(id, 100 * place + sequence, sequence=sequence)
        for generation, ids in enumerate(aggregates)
        for sequence in range(1, 6)
        for place, id in enumerate(ids, start=5 * generation)
    ]
    running = [asyncio.create_task(consumer.handler.run()) for consumer in consumers]

    async def take_all(consumer: Subscriber, stride: int) -> None:
        for start in range(0, len(events), stride):
            await consumer.store_and_handle(*events[start : start + stride])

    with caplog.at_level(logging.WARNING):
        await asyncio.gather(*(take_all(c, stride) for stride, c in enumerate(consumers, start=2)))

        async def are_all_done() -> bool:
            return set((await subscriber.statuses()).values()) == {"done"}

        await eventually(are_all_done)
    for task in running:
        task.cancel()

    assert ingestor_warnings(caplog) == [], "a deadlock would be logged"
    effects = await subscriber.effects()
    assert len(effects) == len(events)
    for place in range(50):
        assert [n % 100 for n in effects if n // 100 == place] == [*range(1, 6)]
