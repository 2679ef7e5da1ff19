"""The outbox relay, which publishes stored events at least once and in order within each aggregate.

Several relays can run concurrently.
"""

from collections.abc import Callable, Sequence
from typing import Any

from sqlalchemy import Row, text

from shared.contracts.outbox import addressee_of
from shared.db.database import Database
from shared.db.planner import in_index_order
from shared.db.stored_times import next_attempt_sql
from shared.db.transaction import Transaction
from shared.db.wakeups import IDLE_DELAY_SECONDS, Topic
from shared.messaging.bus import Bus, BusUnavailable, Message, PublishResult
from shared.workers import part_failed

MAX_BATCH_AGGREGATES = 200
MAX_EVENTS_PER_AGGREGATE = 50
REJECTED_PAUSE = 1
MAX_REJECTED_PAUSE = 60
UNROUTABLE_PAUSE = 5
MAX_UNROUTABLE_PAUSE = 300

_UNCONFIRMED = frozenset({PublishResult.REJECTED, PublishResult.UNKNOWN})


_DUE_AT = next_attempt_sql(MAX_UNROUTABLE_PAUSE)

_CLAIM = text(
    f"""
    WITH heads AS (
        SELECT aggregate_id, sequence FROM outgoing_events AS head
        WHERE published_at IS NULL AND {_DUE_AT} <= clock_timestamp()
          AND sequence = (
            SELECT sequence FROM outgoing_events
            WHERE aggregate_id = head.aggregate_id AND published_at IS NULL ORDER BY sequence LIMIT 1)
        ORDER BY position LIMIT :heads FOR UPDATE SKIP LOCKED
    )
    SELECT o.event_id, o.aggregate_id, o.sequence, o.type, o.body, o.attempts,
           (SELECT EXISTS (SELECT FROM outgoing_replays)) AS replays_wait
    FROM heads CROSS JOIN LATERAL (
        SELECT * FROM outgoing_events
        WHERE aggregate_id = heads.aggregate_id AND published_at IS NULL
          AND sequence >= heads.sequence AND sequence < heads.sequence + :followers
        ORDER BY sequence LIMIT :followers
    ) AS o
    ORDER BY o.position
    """  # noqa: S608 - no user input
)

_SECONDS_UNTIL_DUE = text(
    f"""
    SELECT CASE WHEN EXISTS (SELECT FROM outgoing_replays) THEN 0
           ELSE CAST(extract(epoch FROM min({_DUE_AT}) - clock_timestamp()) AS float) END
    FROM outgoing_events WHERE published_at IS NULL
    """  # noqa: S608 - no user input
)


class Relay:
    """Publishes the events in a service's outbox to the message bus.

    ``has_consumer(type)`` returns whether any service in this deployment consumes the event type. If so, an event that
    reaches no queue is retried. ``reached`` is a hook called between publishing and committing, so that tests can
    simulate a crash there.
    """

    def __init__(
        self,
        database: Database,
        bus: Bus,
        *,
        has_consumer: Callable[[str], bool],
        reached: Callable[[str], None] = lambda _point: None,
    ) -> None:
        self._database = database
        self._bus = bus
        self._is_heard = has_consumer
        self._reached = reached
        self._alarm = database.wakeups.alarm(Topic.OUTGOING_EVENTS)

    async def run(self) -> None:
        """Publish outbox events until cancelled, after each wake-up and whenever a retry is due.

        If the broker or the database is unavailable, the exception propagates and the events stay in the outbox.
        """
        while True:
            moved = await self.publish_waiting()
            if moved < min(
                MAX_BATCH_AGGREGATES, MAX_EVENTS_PER_AGGREGATE
            ):  # otherwise more may be pending
                await self._alarm.sleep(self._seconds_until_due, IDLE_DELAY_SECONDS)

    async def _seconds_until_due(self) -> float | None:
        async with self._database.read() as db:
            seconds: float | None = await db.value(_SECONDS_UNTIL_DUE)
        return seconds

    async def publish_waiting(self) -> int:
        """Publish one batch of outbox events and one batch of replayed events. Return the number that the bus
        accepted.
        """
        moved, replays_wait = await self._publish_events()
        return moved + (await self._publish_replays() if replays_wait else 0)

    async def _publish_events(self) -> tuple[int, bool]:
        """Publish one batch of outbox events. Return the number accepted, and whether replays may be pending."""
        await self._bus.ready()
        async with self._database.begin_untimed() as tx:
            async with in_index_order(tx):
                rows = await tx.rows(
                    _CLAIM, heads=MAX_BATCH_AGGREGATES, followers=MAX_EVENTS_PER_AGGREGATE
                )
            if not rows:
                return 0, True
            outcomes = await self._bus.publish([self._message(row) for row in rows])
            self._reached("after_confirm")
            if not _UNCONFIRMED.isdisjoint(outcomes):  # the broker may be out of memory
                part_failed(BusUnavailable("the broker does not confirm events"))
            return await _record_outcomes(tx, rows, outcomes), rows[0].replays_wait

    def _message(self, row: Row[Any]) -> Message:
        addressee = addressee_of(row.aggregate_id)  # a restore puts lists back into the outbox
        is_needed = addressee is None and self._is_heard(row.type)
        return Message(row.event_id, row.type, row.body.encode(), mandatory=is_needed, to=addressee)

    async def _publish_replays(self) -> int:
        async with self._database.begin_untimed() as tx:
            is_locked = await tx.value(
                "SELECT pg_try_advisory_xact_lock(hashtext('outgoing_replays'))"
            )
            if not is_locked:
                return 0
            rows = await tx.rows(
                """
                SELECT position, asker, event_id, type, body FROM outgoing_replays ORDER BY position LIMIT :heads
                """,
                heads=MAX_BATCH_AGGREGATES,
            )
            batch = _without_repeated_ids(rows)
            if not batch:
                return 0
            outcomes = await self._bus.publish(
                [Message(r.event_id, r.type, r.body.encode(), to=r.asker) for r in batch]
            )
            finished = []
            for row, outcome in zip(batch, outcomes, strict=True):
                # Drop unroutable replays: a service without a queue requests the replay again once it has one.
                if outcome not in (PublishResult.ACCEPTED, PublishResult.UNROUTABLE):
                    break
                finished.append(row.position)
            await tx.run(
                "DELETE FROM outgoing_replays WHERE position = ANY (:positions)", positions=finished
            )
            return len(finished)


def _without_repeated_ids(rows: Sequence[Row[Any]]) -> list[Row[Any]]:
    seen: set[str] = set()
    batch = []
    for row in rows:
        if row.event_id in seen:
            break
        seen.add(row.event_id)
        batch.append(row)
    return batch


async def _record_outcomes(
    tx: Transaction, rows: Sequence[Row[Any]], outcomes: Sequence[PublishResult]
) -> int:
    stopped: set[str] = set()
    published = []
    for row, outcome in zip(rows, outcomes, strict=True):
        if row.aggregate_id in stopped:
            continue
        if outcome is PublishResult.ACCEPTED:
            published.append(row.event_id)
            continue
        stopped.add(row.aggregate_id)
        await tx.run(
            """
            UPDATE outgoing_events SET attempts = attempts + :counted, last_error = :error,
                next_attempt_at = clock_timestamp() + make_interval(secs => :pause)
            WHERE event_id = :id
            """,
            id=row.event_id,
            counted=outcome is not PublishResult.UNKNOWN,
            pause=_retry_delay(outcome, row.attempts),
            error=outcome.value,
        )
    if published:
        # Commit asynchronously. If a database crash loses the commit, the events are simply published again.
        await tx.run(
            """
            UPDATE outgoing_events SET published_at = clock_timestamp(), last_error = NULL
            FROM set_config('synchronous_commit', 'off', true)
            WHERE event_id = ANY (CAST(:ids AS text[]))
            """,
            ids=published,
        )
    return len(published)


def _retry_delay(outcome: PublishResult, attempts: int) -> float:
    first, longest = (
        (UNROUTABLE_PAUSE, MAX_UNROUTABLE_PAUSE)
        if outcome is PublishResult.UNROUTABLE
        else (REJECTED_PAUSE, MAX_REJECTED_PAUSE)
    )
    return min(first * 2.0 ** min(attempts, 20), longest)
