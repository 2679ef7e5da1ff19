"""Events from RabbitMQ. Small batches are handled in the transaction that stores them, large ones afterwards."""

import asyncio
import logging
from collections.abc import Awaitable, Callable, Sequence
from datetime import UTC, datetime

import pytest
from sqlalchemy import delete, select, text, update

from deploy.clock import TestClock, Timed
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
from shared.messaging.ingestor import PROMPT, Ingestor
from tests.support.events import a_numbered_event, an_event
from tests.support.eventually import eventually
from tests.support.suite import SUITE

NEVER = 3600.0
SOME_DAY = datetime(2026, 3, 10, 4, 0, tzinfo=UTC)


class Listening:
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
async def listening(new_database: Callable[[], Awaitable[Database]]) -> Listening:
    listening = Listening(await new_database())
    async with listening.database.begin() as tx:
        await tx.run(text("CREATE TABLE effects (number integer, n serial)"))
    return listening


def announced(
    aggregate: str, number: int, *, sequence: int = 1, follows: int | None = None
) -> Envelope:
    event = envelope(
        a_numbered_event(aggregate, number), id=new_id("evt"), sequence=sequence, time=SOME_DAY
    )
    return event if follows is None else event.model_copy(update={"follows": f"{follows:012}"})


def faults(caplog: pytest.LogCaptureFixture) -> list[str]:
    """Return the messages that the ingestor logged."""
    return [r.getMessage() for r in caplog.records if r.name == ingestor.__name__]


async def test_small_batch_is_handled_before_it_is_acknowledged(
    listening: Listening,
) -> None:
    aggregate = new_id("bul")
    alarm = listening.database.wakeups.alarm(Topic.OUTGOING_EVENTS)
    await listening.store_and_handle(
        announced(aggregate, 1), announced(new_id("bul"), 7), announced(aggregate, 2, sequence=2)
    )
    await listening.store_and_handle(announced(aggregate, 3, sequence=3))
    assert await listening.effects() == [1, 7, 2, 3]
    assert set((await listening.statuses()).values()) == {"done"}
    assert await listening.handler.handle_waiting() == 0
    async with listening.database.begin() as tx:
        unhandled = await tx.value(
            text("SELECT count(*) FROM incoming_events WHERE handled_at IS NULL")
        )
        published = await tx.value(text("SELECT count(*) FROM outgoing_events"))
    assert (unhandled, published) == (0, 4)
    assert await alarm.rest(listening.handler.handle_waiting)


async def test_reaction_gets_procedure_time(listening: Listening) -> None:
    async with listening.database.begin() as tx:
        await tx.run(text("INSERT INTO test_clock (advance) VALUES (interval '1 year')"))
    async with listening.database.begin() as tx:
        before = tx.now
    await listening.store_and_handle(announced(new_id("bul"), 1))
    async with listening.database.begin() as tx:
        assert before < listening.handled_at[0] < tx.now


async def test_refused_event_does_not_affect_others_in_its_batch(
    listening: Listening,
) -> None:
    listening.refused = 2
    events = [announced(new_id("bul"), number) for number in (1, 2, 3)]
    await listening.store_and_handle(events[0], *events)
    assert await listening.effects() == []
    assert await listening.statuses() == {event.id: "pending" for event in events}
    assert await listening.handler.handle_waiting() == 3
    assert sorted(await listening.effects()) == [1, 3]
    assert (await listening.statuses())[events[1].id] == "refused"
    assert listening.duplicates == 1


async def test_large_batch_is_stored_first_and_handled_later(listening: Listening) -> None:
    events = [announced(new_id("bul"), number) for number in range(1, PROMPT + 2)]
    await listening.store_and_handle(*events)
    assert await listening.effects() == []
    assert set((await listening.statuses()).values()) == {"pending"}
    assert await listening.handler.handle_waiting() == PROMPT + 1


async def test_event_waits_for_the_previous_one_of_its_aggregate(listening: Listening) -> None:
    aggregate = new_id("bul")
    await listening.store_and_handle(announced(aggregate, 2, sequence=2))
    assert await listening.handler.handle_waiting() == 0
    await listening.store_and_handle(announced(aggregate, 1))
    assert await listening.effects() == []
    assert await listening.handler.handle_waiting() == 2
    assert await listening.effects() == [1, 2]


async def test_replay_may_skip_sequence_numbers(listening: Listening) -> None:
    aggregate = new_id("bul")
    await listening.store_and_handle(announced(aggregate, 5, sequence=5, follows=0))
    await listening.store_and_handle(announced(aggregate, 6, sequence=6))
    assert await listening.effects() == [5, 6]


async def test_duplicate_event_has_no_second_effect(listening: Listening) -> None:
    known, new = announced(new_id("bul"), 1), announced(new_id("bul"), 2)
    await listening.store_and_handle(known)
    await listening.store_and_handle(known)
    await listening.store_and_handle(known, new, new)
    assert await listening.handler.handle_waiting() == 1
    assert await listening.effects() == [1, 2]
    assert listening.duplicates == 3


async def test_malformed_message_is_kept_and_does_not_block_others(listening: Listening) -> None:
    await listening.ingestor.store_and_handle([b"no event", announced(new_id("bul"), 1).to_json()])
    assert await listening.handler.handle_waiting() == 1
    async with listening.database.begin() as tx:
        kept = await tx.rows(select(poison_messages))
    assert [row.body for row in kept] == [b"no event"]


async def test_an_event_that_no_table_can_hold_is_kept_and_does_not_block_others(
    listening: Listening,
) -> None:
    good = announced(new_id("bul"), 1)
    last = good.model_copy(update={"id": new_id("evt"), "sequence": "9" * 12})
    zero = good.model_copy(update={"id": new_id("evt"), "partitionkey": "a\0b"})
    await listening.store_and_handle(last, good, zero)
    assert await listening.handler.handle_waiting() == 1
    async with listening.database.begin() as tx:
        kept = await tx.rows(select(poison_messages))
    assert {row.body for row in kept} == {last.to_json(), zero.to_json()}


async def test_dead_event_stays_dead_when_it_arrives_again(
    listening: Listening,
) -> None:
    aggregate = new_id("bul")
    event, next_event = announced(aggregate, 1), announced(aggregate, 2, sequence=2)
    await listening.ingestor.ingest([event.to_json()])
    async with listening.database.begin() as tx:
        await tx.run(update(incoming_events).values(status="dead"))
    await listening.store_and_handle(event)
    await listening.store_and_handle(event, next_event)
    assert await listening.handler.handle_waiting() == 0
    assert await listening.statuses() == {event.id: "dead", next_event.id: "pending"}
    assert await listening.effects() == []


async def test_different_event_with_a_known_sequence_number_is_a_poison_message(
    listening: Listening,
) -> None:
    aggregate = new_id("bul")
    await listening.store_and_handle(announced(aggregate, 1))
    await listening.store_and_handle(announced(aggregate, 2), announced(new_id("bul"), 3))
    assert await listening.handler.handle_waiting() == 1
    assert await listening.effects() == [1, 3]
    async with listening.database.begin() as tx:
        poison = await tx.rows(select(poison_messages))
    assert [row.reason for row in poison] == ["its sequence belongs to another event"]


async def test_late_event_does_not_reset_the_position_in_its_aggregate(
    listening: Listening,
) -> None:
    aggregate = new_id("bul")
    await listening.store_and_handle(announced(aggregate, 5, sequence=5, follows=0))
    await listening.store_and_handle(announced(aggregate, 2, sequence=2, follows=0))
    assert await listening.handler.handle_waiting() == 1
    await listening.store_and_handle(announced(aggregate, 6, sequence=6))
    assert await listening.effects() == [5, 2, 6]


@pytest.mark.parametrize("is_prompt", [True, False])
async def test_batch_does_not_wait_for_a_reaction_in_another_process(
    listening: Listening, monkeypatch: pytest.MonkeyPatch, *, is_prompt: bool
) -> None:
    """The blocked event is handled as soon as the other handler finishes, without waiting for the next poll."""
    monkeypatch.setattr(handler, "POLL_SECONDS", NEVER)
    first, second = new_id("bul"), new_id("bul")
    await listening.store_and_handle(announced(first, 1))
    other = Listening(listening.database)
    other.may_go_on.clear()
    following = announced(first, 2, sequence=2)
    if is_prompt:
        reacting = asyncio.create_task(other.store_and_handle(following))
    else:
        await other.ingestor.ingest([following.to_json()])
        reacting = asyncio.create_task(other.handler.run())
    await other.reacts.wait()
    running = asyncio.create_task(listening.handler.run())
    async with asyncio.timeout(10):
        await listening.store_and_handle(announced(first, 3, sequence=3), announced(second, 7))
    await listening.until(1, 7)
    other.may_go_on.set()
    await listening.until(1, 2, 7, 3)
    for task in (running, reacting):
        task.cancel()


async def test_test_clock_waits_for_an_event_that_is_being_handled(
    listening: Listening,
) -> None:
    clock = TestClock([Timed(notifications(suite=SUITE), listening.database)])
    await clock.settle()
    listening.may_go_on.clear()
    handling = asyncio.create_task(listening.store_and_handle(announced(new_id("bul"), 1)))
    await listening.reacts.wait()
    settling = asyncio.create_task(clock.settle())
    await asyncio.wait([settling], timeout=0.2)
    assert not settling.done()
    listening.may_go_on.set()
    await handling
    async with listening.database.begin() as tx:
        await tx.run(delete(outgoing_events))
    await settling


@pytest.mark.parametrize("is_prompt", [True, False])
async def test_concurrent_transactions_that_store_one_event_do_not_deadlock(
    listening: Listening, caplog: pytest.LogCaptureFixture, *, is_prompt: bool
) -> None:
    """Every transaction inserts events before aggregates."""
    event = announced(new_id("bul"), 1)
    arrive = listening.ingestor.store_and_handle if is_prompt else listening.ingestor.ingest
    aggregate = {"source": event.publisher, "aggregate_id": event.partitionkey}
    with caplog.at_level(logging.WARNING):
        async with listening.database.begin() as tx:
            stored = {"event_id": event.id, "type": event.type, "body": event.to_json().decode()}
            await tx.add(incoming_events, {**aggregate, **stored, "sequence": 1, "follows": 0})
            arriving = asyncio.create_task(arrive([event.to_json()]))

            async def waits() -> bool:
                return bool(await tx.value(text("SELECT count(*) FROM pg_locks WHERE NOT granted")))

            await eventually(waits)
            await tx.add(incoming_aggregates, aggregate)
        await arriving
    assert faults(caplog) == []
    assert await listening.handler.handle_waiting() == 1


async def test_concurrent_consumers_and_handlers_give_each_event_one_effect_in_order(
    listening: Listening, caplog: pytest.LogCaptureFixture
) -> None:
    """Each consumer gets all events, in batches of a different size, so that a wrong lock order would deadlock."""
    consumers = [Listening(listening.database) for _ in range(3)]
    aggregates = [[new_id("bul") for _ in range(5)] for _ in range(10)]
    events = [
        announced(id, 100 * place + sequence, sequence=sequence)
        for generation, ids in enumerate(aggregates)
        for sequence in range(1, 6)
        for place, id in enumerate(ids, start=5 * generation)
    ]
    running = [asyncio.create_task(consumer.handler.run()) for consumer in consumers]

    async def take_all(consumer: Listening, stride: int) -> None:
        for start in range(0, len(events), stride):
            await consumer.store_and_handle(*events[start : start + stride])

    with caplog.at_level(logging.WARNING):
        await asyncio.gather(*(take_all(c, stride) for stride, c in enumerate(consumers, start=2)))

        async def are_all_done() -> bool:
            return set((await listening.statuses()).values()) == {"done"}

        await eventually(are_all_done)
    for task in running:
        task.cancel()
    assert faults(caplog) == []
    effects = await listening.effects()
    assert len(effects) == len(events)
    for place in range(50):
        assert [n % 100 for n in effects if n // 100 == place] == [*range(1, 6)]
