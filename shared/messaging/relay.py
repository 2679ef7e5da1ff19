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
from shared.messaging.bus import Bus, BusMessage, BusUnavailable, PublishResult
from shared.workers import part_failed

MAX_BATCH_AGGREGATES = 200
MAX_EVENTS_PER_AGGREGATE = 500
"""Above the number of aggregates, so that the contact addresses, which are one, keep up with a backlog of members."""

MAX_BATCH_EVENTS = 10_000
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
    ORDER BY o.position LIMIT :events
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
        self._has_consumer = has_consumer
        self._test_hook = reached
        self._alarm = database.wakeups.alarm(Topic.OUTGOING_EVENTS)

    async def run(self) -> None:
        """Publish outbox events until cancelled, after each wake-up and whenever a retry is due.

        If the broker or the database is unavailable, the exception propagates and the events stay in the outbox.
        """
        while True:
            published = await self.publish_waiting()
            may_have_more = published >= min(MAX_BATCH_AGGREGATES, MAX_EVENTS_PER_AGGREGATE)
            if not may_have_more:
                await self._alarm.sleep(self._seconds_until_due, IDLE_DELAY_SECONDS)

    async def _seconds_until_due(self) -> float | None:
        async with self._database.read() as db:
            seconds: float | None = await db.value(_SECONDS_UNTIL_DUE)
        return seconds

    async def publish_waiting(self) -> int:
        """Publish one batch of outbox events and one batch of replayed events. Return the number that the bus
        accepted.
        """
        published, may_have_replays = await self._publish_events()
        if may_have_replays:
            published += await self._publish_replays()
        return published

    async def _publish_events(self) -> tuple[int, bool]:
        """Publish one batch of outbox events. Return the number accepted, and whether replays may be pending."""
        await self._bus.ready()
        async with self._database.begin_untimed() as tx:
            async with in_index_order(tx):
                rows = await tx.rows(
                    _CLAIM,
                    heads=MAX_BATCH_AGGREGATES,
                    followers=MAX_EVENTS_PER_AGGREGATE,
                    events=MAX_BATCH_EVENTS,
                )
            if not rows:
                # Without a row, the query has not said whether replays are waiting.
                return 0, True

            outcomes = await self._bus.publish([self._message(row) for row in rows])
            self._test_hook("after_confirm")
            if self._bus.has_queues and not _UNCONFIRMED.isdisjoint(outcomes):
                # The broker may be out of memory. This only reports it, and the outcomes are still recorded.
                part_failed(BusUnavailable("the broker does not confirm events"))

            published = await _record_outcomes(tx, rows, outcomes)
            return published, rows[0].replays_wait

    def _message(self, row: Row[Any]) -> BusMessage:
        addressee = addressee_of(row.aggregate_id)  # a restore puts lists back into the outbox
        is_needed = addressee is None and self._has_consumer(row.type)
        return BusMessage(
            row.event_id, row.type, row.body.encode(), mandatory=is_needed, to=addressee
        )

    async def _publish_replays(self) -> int:
        """Publish one batch of replayed events, each to the service that requested it.

        Delete them up to the first that the bus did not confirm, and return that number. Only one relay does this at a
        time.
        """
        async with self._database.begin_untimed() as tx:
            has_lock = await tx.value(
                "SELECT pg_try_advisory_xact_lock(hashtext('outgoing_replays'))"
            )
            if not has_lock:
                return 0

            rows = await tx.rows(
                """
                SELECT position, asker, event_id, type, body FROM outgoing_replays ORDER BY position LIMIT :heads
                """,
                heads=MAX_BATCH_AGGREGATES,
            )
            batch = _until_repeated_id(rows)
            if not batch:
                return 0

            outcomes = await self._bus.publish(
                [
                    BusMessage(row.event_id, row.type, row.body.encode(), to=row.asker)
                    for row in batch
                ]
            )

            finished_positions = []
            for row, outcome in zip(batch, outcomes, strict=True):
                # Drop unroutable replays: a service without a queue requests the replay again once it has one.
                if outcome not in (PublishResult.ACCEPTED, PublishResult.UNROUTABLE):
                    break
                finished_positions.append(row.position)
            await tx.run(
                "DELETE FROM outgoing_replays WHERE position = ANY (:positions)",
                positions=finished_positions,
            )
            return len(finished_positions)


def _until_repeated_id(rows: Sequence[Row[Any]]) -> list[Row[Any]]:
    """Return the rows before the first repeated event id, because the ids in a batch must differ."""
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
    """Mark the accepted events as published, and return their number.

    The first failed event of an aggregate is scheduled for a retry. Its later events stay in the outbox too, which
    preserves their order.
    """
    failed_aggregates: set[str] = set()
    published_ids = []
    for row, outcome in zip(rows, outcomes, strict=True):
        if row.aggregate_id in failed_aggregates:
            continue
        if outcome is PublishResult.ACCEPTED:
            published_ids.append(row.event_id)
            continue

        failed_aggregates.add(row.aggregate_id)
        await tx.run(
            """
            UPDATE outgoing_events SET attempts = attempts + :counted, last_error = :error,
                next_attempt_at = clock_timestamp() + make_interval(secs => :pause)
            WHERE event_id = :id
            """,
            id=row.event_id,
            counted=0 if outcome is PublishResult.UNKNOWN else 1,
            pause=_retry_delay(outcome, row.attempts),
            error=outcome.value,
        )

    if published_ids:
        # Commit asynchronously. If a database crash loses the commit, the events are simply published again.
        await tx.run(
            """
            UPDATE outgoing_events SET published_at = clock_timestamp(), last_error = NULL
            FROM set_config('synchronous_commit', 'off', true)
            WHERE event_id = ANY (CAST(:ids AS text[]))
            """,
            ids=published_ids,
        )
    return len(published_ids)


def _retry_delay(outcome: PublishResult, attempts: int) -> float:
    backoff = 2.0 ** min(attempts, 20)
    if outcome is PublishResult.UNROUTABLE:
        return min(UNROUTABLE_PAUSE * backoff, MAX_UNROUTABLE_PAUSE)
    return min(REJECTED_PAUSE * backoff, MAX_REJECTED_PAUSE)
