"""Dispatch of inbox events to their handlers: exactly once, and in order within each aggregate."""

import heapq
import json
import random
from collections import defaultdict
from collections.abc import Awaitable, Callable, Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import datetime
from functools import cached_property
from itertools import groupby
from typing import Any

from sqlalchemy import text

from shared.contracts.base import Event
from shared.db.database import Database
from shared.db.planner import ignore_cached_plans, in_index_order
from shared.db.stored_times import next_attempt_sql
from shared.db.transaction import Transaction
from shared.db.wakeups import Topic
from shared.kernel.errors import NotFound, Refusal
from shared.logs import get_logger, request_context
from shared.messaging.unknown_events import understood_types
from shared.tracing import ERROR_TYPE, end_span, start_span

log = get_logger(__name__)

MAX_BATCH_AGGREGATES = 500
MAX_EVENTS_PER_AGGREGATE = 50
MAX_BATCH_EVENTS = 1000
POLL_SECONDS = 1.0
MIN_POLL_SECONDS = 0.05
RETRY_SECONDS = (1, 5, 30, 120, 600, *(3600,) * 72)
"""The delay in seconds before each retry, applied with 20% jitter. After the last retry, the event is marked dead.

The retries span three days, because the cause may be another service that is down over a weekend.
"""

_DUE_AT = next_attempt_sql(1.2 * max(RETRY_SECONDS), "e")


type Aggregate = tuple[str, str]
"""The key of an aggregate: the publishing service and the aggregate id."""


@dataclass(frozen=True)
class IncomingEvent:
    """An unhandled event in the event inbox.

    ``follows`` is the sequence number of the event that must be handled first. ``is_due`` is False while the event
    waits for a retry.
    """

    source: str
    aggregate_id: str
    event_id: str
    sequence: int
    follows: int
    type: str
    body: str
    attempts: int = 0
    is_due: bool = True

    @cached_property
    def envelope(self) -> dict[str, Any]:
        """The parsed message."""
        parsed: dict[str, Any] = json.loads(self.body)
        return parsed

    @property
    def is_repeat(self) -> bool:
        """Whether a restore has repeated the change that the event describes."""
        return bool(self.envelope.get("isrepeat"))

    @property
    def aggregate(self) -> Aggregate:
        """The key of the event's aggregate, within which events are handled in order."""
        return self.source, self.aggregate_id


@dataclass(frozen=True, slots=True)
class EventHandler:
    """A callback that a service runs for incoming events.

    With ``at_once``, ``handle`` receives all matching events of a batch in one call, before the other handlers run. The
    batch is split where an event would overtake one of its own aggregate that has no such handler.
    """

    handle: Callable[[Transaction, Sequence[Any]], Awaitable[object]]
    at_once: bool = False


def each(handle_one: Callable[[Transaction, Any], Awaitable[None]]) -> EventHandler:
    """Create an event handler that calls ``handle_one`` for each event."""

    async def handle(tx: Transaction, events: Sequence[Any]) -> None:
        for event in events:
            await handle_one(tx, event)

    return EventHandler(handle)


EventHandlers = Mapping[type[Event], Sequence[EventHandler]]


_CLAIM = text(
    f"""
    SELECT a.source, a.aggregate_id, a.handled
    FROM incoming_events AS e JOIN incoming_aggregates AS a USING (source, aggregate_id)
    WHERE e.status = 'pending' AND e.follows <= a.handled AND {_DUE_AT} <= clock_timestamp()
    ORDER BY e.position LIMIT :aggregates FOR UPDATE OF a SKIP LOCKED
    """  # noqa: S608 - no user input
)

_SECONDS_UNTIL_DUE = text(
    f"""
    SELECT CAST(extract(epoch FROM min({_DUE_AT}) - clock_timestamp()) AS float)
    FROM incoming_events AS e WHERE status = 'pending'
    """  # noqa: S608 - no user input
)
"""Query for the seconds until the next pending inbox event is due.

Events blocked by an earlier event count as due, because another process may be handling the earlier one.
"""


class EventDispatcher:
    """Runs a service's event handlers on the events in its inbox. Safe to run in several processes at once."""

    def __init__(self, database: Database, handlers: EventHandlers) -> None:
        self._database = database
        self._handlers = handlers
        self._event_classes = {event.type: event for event in handlers}
        self._understood = understood_types(handlers)
        self._alarm = database.wakeups.alarm(Topic.INCOMING_EVENTS)

    async def run(self) -> None:
        """Handle inbox events until cancelled.

        While events are pending, poll at short, increasing intervals, because another process may have locked their
        aggregates. If the database is unavailable, the exception propagates and the events stay in the inbox.
        """
        pause = POLL_SECONDS
        while True:
            handled = await self.handle_waiting()
            if handled < MAX_EVENTS_PER_AGGREGATE:  # otherwise more may be pending
                is_woken = await self._alarm.sleep(self._seconds_until_due, pause)
                pause = MIN_POLL_SECONDS if is_woken else min(2 * pause, POLL_SECONDS)

    async def handle_waiting(self) -> int:
        """Handle one batch of pending events and return their number. If the batch fails, retry the events one by
        one.
        """
        try:
            return await self._handle_batch(self._all_at_once)
        except Exception as error:
            log.info("batch_failed", fault=type(error).__name__)
            return await self._handle_batch(self._one_by_one)

    def unknown_types(self, events: Iterable[IncomingEvent]) -> list[str]:
        """Return the types of the ``events`` that this release does not understand and retains for a later release."""
        return [event.type for event in events if event.type not in self._understood]

    async def dispatch(self, tx: Transaction, events: Sequence[IncomingEvent]) -> None:
        """Run the handlers for ``events`` in order. Exceptions propagate, so that the transaction is rolled back."""
        parsed = [(row, event) for row in events if (event := self._parse_event(row)) is not None]

        for is_repeat, group in groupby(parsed, key=lambda pair: pair[0].is_repeat):
            tx.is_repeat = is_repeat
            for part in self._split_to_keep_order(group):
                await self._dispatch_parsed(tx, part)

    def _split_to_keep_order(
        self, parsed: Iterable[tuple[IncomingEvent, Event]]
    ) -> Iterator[list[tuple[IncomingEvent, Event]]]:
        """Start a new part at each event that would be handled ``at_once``, before an earlier one of its aggregate."""
        part: list[tuple[IncomingEvent, Event]] = []
        waiting: set[Aggregate] = set()
        for row, event in parsed:
            if not any(handler.at_once for handler in self._handlers[type(event)]):
                waiting.add(row.aggregate)
            elif row.aggregate in waiting:
                yield part
                part, waiting = [], set()
            part.append((row, event))
        yield part

    async def _dispatch_parsed(
        self, tx: Transaction, parsed: Sequence[tuple[IncomingEvent, Event]]
    ) -> None:
        # Handlers with `at_once` run first, and get all their events in one call.
        batches: dict[EventHandler, list[Event]] = defaultdict(list)
        for _, event in parsed:
            for handler in self._handlers[type(event)]:
                if handler.at_once:
                    batches[handler].append(event)
        for handler, batch in batches.items():
            await handler.handle(tx, batch)

        for row, event in parsed:
            if handlers := [
                handler for handler in self._handlers[type(event)] if not handler.at_once
            ]:
                with _traced(row):
                    await _run_handlers(tx, row, event, handlers)

    async def _seconds_until_due(self) -> float | None:
        async with self._database.read() as db:
            seconds: float | None = await db.value(_SECONDS_UNTIL_DUE)
        return seconds

    async def _handle_batch(self, strategy: _BatchStrategy) -> int:
        """Lock the aggregates that have due events, pass their next events to ``strategy``, and return its count."""
        async with self._database.begin() as tx:
            claimed = await tx.rows(_CLAIM, aggregates=MAX_BATCH_AGGREGATES)
            if not claimed:
                return 0

            await ignore_cached_plans(tx)
            last_handled = {(row.source, row.aggregate_id): row.handled for row in claimed}
            async with in_index_order(tx):
                runs = _contiguous_runs(last_handled, await _next_events(tx, last_handled))

            # Event ids sort by time, so the aggregates take turns as their events were published.
            rows = heapq.merge(*(run.rows for run in runs), key=lambda row: row.event_id)

            tx.wakes.add(Topic.TIMERS)
            return await strategy(tx, list(rows))

    async def _all_at_once(self, tx: Transaction, rows: Sequence[IncomingEvent]) -> int:
        await self.dispatch(tx, rows)
        await _set_final_status(tx, rows, "done", unknown=self.unknown_types(rows))
        return len(rows)

    async def _one_by_one(self, tx: Transaction, rows: Sequence[IncomingEvent]) -> int:
        """Handle each event in its own savepoint, and return the number that need no retry.

        An event that must be retried holds back the later events of its aggregate.
        """
        count = 0
        failed: set[Aggregate] = set()
        for row in rows:
            if row.aggregate in failed:
                continue

            with _traced(row) as attributes:
                if error := await self._attempt(tx, row):
                    attributes[ERROR_TYPE] = error
                    await _retry_later(tx, row, error)
                    failed.add(row.aggregate)
                else:
                    count += 1
        return count

    async def _attempt(self, tx: Transaction, row: IncomingEvent) -> str | None:
        """Handle one event and mark it as done, or as refused if a business rule rejects it. If it must be retried
        instead, return the error's code or class.
        """
        try:
            async with tx.savepoint():
                if (event := self._parse_event(row)) is not None:
                    await _run_handlers(tx, row, event, self._handlers[type(event)])
        except NotFound as rejection:
            # The handler may depend on an event of another aggregate that has not arrived yet.
            return rejection.code
        except Refusal as rejection:
            log.warning("event_refused", type=row.type, event_id=row.event_id, code=rejection.code)
            await _set_final_status(tx, [row], "refused", error=rejection.code)
        except Exception as error:
            log.exception("reaction_failed", type=row.type, event_id=row.event_id)
            return type(error).__name__
        else:
            await _set_final_status(tx, [row], "done", unknown=self.unknown_types([row]))
        return None

    def _parse_event(self, row: IncomingEvent) -> Event | None:
        """Parse the event in an inbox row, or return None if its type has no handler."""
        event_class = self._event_classes.get(row.type)
        return None if event_class is None else event_class.model_validate(row.envelope["data"])


@dataclass(slots=True)
class _EventRun:
    """The next consecutive events of one aggregate. ``handled`` is the sequence number of the last of them."""

    handled: int
    rows: list[IncomingEvent]


_BatchStrategy = Callable[[Transaction, Sequence[IncomingEvent]], Awaitable[int]]


_NEXT = text(
    f"""
    SELECT e.source, e.aggregate_id, e.event_id, e.sequence, e.follows, e.type, e.body, e.attempts,
           {_DUE_AT} <= clock_timestamp() AS is_due
    FROM unnest(CAST(:sources AS text[]), CAST(:ids AS text[])) AS claimed (source, aggregate_id)
    CROSS JOIN LATERAL (
        SELECT * FROM incoming_events AS i
        WHERE i.source = claimed.source AND i.aggregate_id = claimed.aggregate_id
          AND i.status = 'pending'
        ORDER BY i.sequence LIMIT :followers
    ) AS e
    ORDER BY e.source, e.aggregate_id, e.sequence LIMIT :events
    """  # noqa: S608 - no user input
)


async def _next_events(tx: Transaction, aggregates: Collection[Aggregate]) -> list[IncomingEvent]:
    rows = await tx.rows(
        _NEXT,
        sources=[source for source, _ in aggregates],
        ids=[aggregate_id for _, aggregate_id in aggregates],
        followers=MAX_EVENTS_PER_AGGREGATE,
        events=MAX_BATCH_EVENTS,
    )
    return [IncomingEvent(*row) for row in rows]


def _contiguous_runs(
    handled: Mapping[Aggregate, int], rows: Iterable[IncomingEvent]
) -> list[_EventRun]:
    """Return the events that can be handled now, in one run per aggregate, up to the first gap or pending retry.

    ``handled`` holds the sequence number of each aggregate's last handled event.
    """
    runs = {aggregate: _EventRun(last, []) for aggregate, last in handled.items()}
    open_runs = dict(runs)
    for row in rows:
        run = open_runs.get(row.aggregate)
        if run is None:
            continue
        # `follows` is the sequence number of the event that must be handled before this one.
        if row.follows <= run.handled and row.is_due:
            run.rows.append(row)
            run.handled = max(run.handled, row.sequence)
        else:
            del open_runs[row.aggregate]
    return [run for run in runs.values() if run.rows]


async def _run_handlers(
    tx: Transaction, row: IncomingEvent, event: Event, handlers: Sequence[EventHandler]
) -> None:
    tx.event_id = row.event_id
    tx.is_repeat = row.is_repeat
    tx.event_time = datetime.fromisoformat(row.envelope["time"])
    for handler in handlers:
        await handler.handle(tx, [event])


@contextmanager
def _traced(row: IncomingEvent) -> Iterator[dict[str, str]]:
    """Run the block in the event's trace, and yield the attributes of its span.

    If the block raises, the span is dropped: the event is then tried again on its own, with a span of its own.
    """
    attributes: dict[str, str] = {}
    span, trace = start_span(row.envelope.get("traceparent"), is_request=False)
    with request_context(row.envelope.get("requestid"), trace):
        yield attributes
    end_span(span, f"handle {row.type}", attributes)


async def _set_final_status(
    tx: Transaction,
    rows: Sequence[IncomingEvent],
    status: str,
    *,
    error: str | None = None,
    unknown: Sequence[str] = (),
) -> None:
    """Set the final status of inbox events, which unblocks the next events of their aggregates.

    Events whose type is in ``unknown`` are marked as not understood, so that a later release can handle them.
    """
    await tx.run(
        """
        WITH advanced AS (
            UPDATE incoming_aggregates AS a SET handled = greatest(a.handled, settled.sequence)
            FROM (SELECT source, aggregate_id, max(sequence) AS sequence
                  FROM unnest(CAST(:sources AS text[]), CAST(:aggregate_ids AS text[]),
                              CAST(:sequences AS integer[])) AS s (source, aggregate_id, sequence)
                  GROUP BY source, aggregate_id) AS settled
            WHERE a.source = settled.source AND a.aggregate_id = settled.aggregate_id
        )
        UPDATE incoming_events AS e
        SET status = :status, last_error = :error, handled_at = clock_timestamp(),
            is_understood = type <> ALL (CAST(:unknown AS text[]))
        FROM unnest(CAST(:sources AS text[]), CAST(:event_ids AS text[])) AS settled (source, event_id)
        WHERE e.source = settled.source AND e.event_id = settled.event_id
        """,
        sources=[row.source for row in rows],
        event_ids=[row.event_id for row in rows],
        aggregate_ids=[row.aggregate_id for row in rows],
        sequences=[row.sequence for row in rows],
        status=status,
        error=error,
        unknown=unknown,
    )


async def _retry_later(tx: Transaction, row: IncomingEvent, error: str) -> None:
    """Schedule the next attempt for a failed event, or mark it as dead if it has no retries left."""
    is_dead = row.attempts >= len(RETRY_SECONDS)
    if is_dead:
        log.error("event_dead", type=row.type, event_id=row.event_id, error=error)

    await tx.run(
        """
        UPDATE incoming_events SET attempts = attempts + 1, last_error = :error, status = :status,
            next_attempt_at = coalesce(clock_timestamp() + make_interval(secs => :pause), next_attempt_at)
        WHERE source = :source AND event_id = :event_id
        """,
        source=row.source,
        event_id=row.event_id,
        status="dead" if is_dead else "pending",
        pause=None if is_dead else RETRY_SECONDS[row.attempts] * random.uniform(0.8, 1.2),
        error=error[:200],
    )
