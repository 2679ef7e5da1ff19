"""Stores messages from the bus in the event inbox before they are acknowledged.

Duplicates are ignored, and invalid events are stored as poison messages. If possible, a batch is stored and handled in
one transaction, which saves a commit. Otherwise it is only stored, and the dispatcher handles it later.
"""

import asyncio
import hashlib
from collections.abc import Callable, Sequence
from contextlib import suppress
from typing import Any

from pydantic import ValidationError
from sqlalchemy import text
from sqlalchemy.exc import DBAPIError

from shared.contracts.base import MAX_ENVELOPE_BYTES, Envelope
from shared.db.database import Database
from shared.db.errors import driver_error, is_invalid_value
from shared.db.event_tables import poison_messages
from shared.db.planner import ignore_cached_plans
from shared.db.transaction import Transaction
from shared.db.wakeups import Topic
from shared.logs import get_logger
from shared.messaging.handler import MAX_BATCH_EVENTS, Aggregate, EventDispatcher, IncomingEvent

log = get_logger(__name__)

MAX_IMMEDIATE_BATCH = 20
"""Maximum size of a batch from the broker that is handled immediately. A larger batch indicates a backlog."""

MAX_DELIVERY_SECONDS = 1.0
"""How long the event handlers may keep a publisher in the same process waiting."""

MAX_CRASHES = 3
"""Maximum number of process crashes that a message can cause before it is quarantined as a poison message."""

SEQUENCE_TAKEN = "its sequence belongs to another event"
"""The reason of a poison message whose publisher has gone back in time."""

_ARRIVED = """
    arrived AS (
        SELECT * FROM unnest(
            CAST(:sources AS text[]), CAST(:event_ids AS text[]), CAST(:aggregate_ids AS text[]),
            CAST(:sequences AS integer[]), CAST(:follows AS integer[]),
            CAST(:types AS text[]), CAST(:bodies AS text[])
        ) AS e (source, event_id, aggregate_id, sequence, follows, type, body)
    )
"""


class Ingestor:
    """The message bus consumer that writes a service's incoming messages to its event inbox.

    The bus acknowledges messages after these methods return. If ``may_begin`` is given, ingestion waits until it is
    set.
    """

    def __init__(
        self,
        database: Database,
        handler: EventDispatcher,
        note_duplicates: Callable[[int], None] = lambda _count: None,
        may_begin: asyncio.Event | None = None,
    ) -> None:
        self._database = database
        self._dispatcher = handler
        self._note_duplicates = note_duplicates
        self._may_begin = may_begin
        self._recorded_attempts: set[str] = set()

    async def store_and_handle(self, bodies: Sequence[bytes]) -> None:
        """Store messages in the event inbox, and also handle them in the same transaction if possible.

        That requires a small batch with no earlier event missing.
        """
        await self._wait_until_ready()
        if len(bodies) > MAX_IMMEDIATE_BATCH or not await self._handle_promptly(bodies):
            await self.ingest(bodies)

    async def deliver(self, bodies: Sequence[bytes]) -> None:
        """Like ``store_and_handle``, but for a publisher that waits, and for larger batches too.

        Handlers that take longer than ``MAX_DELIVERY_SECONDS`` are rolled back and left to the dispatcher, so that one
        service cannot hold up the events of the others.
        """
        await self._wait_until_ready()
        with suppress(TimeoutError):
            async with asyncio.timeout(MAX_DELIVERY_SECONDS):
                if len(bodies) <= MAX_BATCH_EVENTS and await self._handle_promptly(bodies):
                    return
        await self.ingest(bodies)

    async def ingest(self, bodies: Sequence[bytes]) -> None:
        """Store messages in the event inbox in one transaction, skipping duplicates.

        Invalid messages are stored as poison messages, with the reason.
        """
        await self._wait_until_ready()
        try:
            async with self._database.begin_untimed() as tx:
                self._note_duplicates(await store_messages(tx, bodies))
        except DBAPIError as error:
            if not is_invalid_value(error):
                raise
            await self._ingest_singly(bodies, type(driver_error(error)).__name__)

    async def ingest_redelivered(self, body: bytes) -> None:
        """Store a redelivered message, or quarantine it as poison if it has crashed ``MAX_CRASHES`` processes.

        Most redeliveries are caused by a lost connection, so only attempts that neither succeed nor raise are counted:
        each attempt is recorded before it begins, and the record is deleted afterwards.
        """
        sha256 = hashlib.sha256(body).hexdigest()
        # A retry within this process is not another crash.
        if sha256 not in self._recorded_attempts:
            async with self._database.begin_untimed() as tx:
                tries = await tx.value(
                    """
                    INSERT INTO poison_messages (sha256, reason, body, tries)
                    VALUES (:sha256, 'it ended the processes that read it', CAST(:body AS bytea), 1)
                    ON CONFLICT (sha256) DO UPDATE SET
                        tries = CASE WHEN poison_messages.tries < :most THEN poison_messages.tries + 1 END
                    RETURNING tries
                    """,
                    sha256=sha256,
                    body=body[:MAX_ENVELOPE_BYTES],
                    most=MAX_CRASHES,
                )
            # The statement sets `tries` to NULL at the limit, which marks the message as quarantined.
            if tries is None:
                log.error("poison_messages_kept", count=1)
                return
            self._recorded_attempts.add(sha256)

        await self.ingest([body])

        async with self._database.begin_untimed() as tx:
            await tx.run(
                "DELETE FROM poison_messages WHERE sha256 = :sha256 AND tries IS NOT NULL",
                sha256=sha256,
            )
        self._recorded_attempts.discard(sha256)

    async def _wait_until_ready(self) -> None:
        if self._may_begin is not None:
            await self._may_begin.wait()

    async def _ingest_singly(self, bodies: Sequence[bytes], reason: str) -> None:
        """Store the messages of a rejected batch one at a time. A message that is rejected alone becomes poison."""
        if len(bodies) > 1:
            for body in bodies:
                await self.ingest([body])
            return

        async with self._database.begin_untimed() as tx:
            await _store_poison(tx, [(bodies[0], f"the database refuses its values: {reason}")])

    async def _handle_promptly(self, bodies: Sequence[bytes]) -> bool:
        """Store and handle all messages in one transaction. On failure, roll back and return False."""
        try:
            events = [_decode(body) for body in bodies]
            async with self._database.begin_untimed() as tx:
                if len(events) > MAX_IMMEDIATE_BATCH:
                    await ignore_cached_plans(tx)
                await _store_as_handled(tx, events, self._dispatcher.unknown_types(events))
                tx.wakes.add(Topic.TIMERS)
                await self._dispatcher.dispatch(tx, events)
        except _Poison, _NotNext:
            return False
        except DBAPIError as error:
            log.warning("events_not_handled_promptly", fault=type(driver_error(error)).__name__)
            return False
        except Exception as error:  # raised by an event handler
            log.info("events_not_handled_promptly", fault=type(error).__name__)
            return False
        return True


_STORE = text(
    f"""
    WITH {_ARRIVED}, stored AS (
        INSERT INTO incoming_events (source, event_id, aggregate_id, sequence, follows, type, body)
        SELECT * FROM arrived ORDER BY event_id
        ON CONFLICT DO NOTHING RETURNING source, aggregate_id, event_id
    ), made AS (
        INSERT INTO incoming_aggregates (source, aggregate_id)
        SELECT DISTINCT source, aggregate_id FROM stored AS s
        WHERE NOT EXISTS (
            SELECT FROM incoming_aggregates AS a
            WHERE a.source = s.source AND a.aggregate_id = s.aggregate_id)
        ORDER BY source, aggregate_id ON CONFLICT DO NOTHING
    )
    SELECT event_id FROM stored
    """  # noqa: S608 - no user input
)
"""Statement that inserts events into the inbox, followed by their new aggregates.

Both are inserted in key order, so that concurrent transactions cannot deadlock.
"""

_FIND = text(
    f"""
    WITH {_ARRIVED}, replayed AS (
        UPDATE incoming_events AS e SET follows = arrived.follows FROM arrived
        WHERE e.source = arrived.source AND e.event_id = arrived.event_id
          AND e.follows > arrived.follows
    )
    SELECT event_id FROM incoming_events JOIN arrived USING (source, event_id)
    """  # noqa: S608 - no user input
)
"""Statement that returns the ids of the received events that are already in the inbox.

It also lowers their ``follows``, so that they do not wait for earlier events that a replay has omitted.
"""


async def store_messages(tx: Transaction, bodies: Sequence[bytes]) -> int:
    """Store messages in the event inbox, skipping duplicates, and return the number of duplicates.

    Invalid messages are stored as poison messages.
    """
    events: dict[str, IncomingEvent] = {}
    bodies_by_id: dict[str, bytes] = {}
    poison: list[tuple[bytes, str]] = []
    for body in bodies:
        try:
            event = _decode(body)
        except _Poison as reason:
            poison.append((body, str(reason)))
        else:
            events.setdefault(event.event_id, event)
            bodies_by_id.setdefault(event.event_id, body)

    stored = await tx.rows(_STORE, **_columns(list(events.values())))

    # An event that was not stored is a duplicate, or has the sequence number of another event.
    if skipped_ids := events.keys() - {row.event_id for row in stored}:
        duplicates = await tx.rows(
            _FIND, **_columns([events[event_id] for event_id in skipped_ids])
        )
        conflicting_ids = skipped_ids - {row.event_id for row in duplicates}
        poison.extend((bodies_by_id[event_id], SEQUENCE_TAKEN) for event_id in conflicting_ids)
    await _store_poison(tx, poison)

    tx.wakes.update((Topic.INCOMING_EVENTS, Topic.TIMERS))
    return len(bodies) - len(poison) - len(stored)


class _Poison(Exception):
    """Raised when a message is not a valid event."""


class _NotNext(Exception):
    """Raised when an event cannot be handled immediately on receipt.

    The event is a duplicate or out of sequence, or another process has locked its aggregate.
    """


def _decode(body: bytes) -> IncomingEvent:
    """Parse a message as an inbox event. Raise ``_Poison`` if it is not a valid event."""
    if len(body) > MAX_ENVELOPE_BYTES:
        raise _Poison("too large")
    try:
        envelope = Envelope.model_validate_json(body)
    except ValidationError as error:
        location = ".".join(str(part) for part in error.errors(include_input=False)[0]["loc"])
        raise _Poison(f"not an envelope: {location}"[:200]) from None
    if not envelope.type.startswith(f"{envelope.publisher}."):
        raise _Poison("published by the wrong service")

    sequence = int(envelope.sequence)
    return IncomingEvent(
        source=envelope.publisher,
        aggregate_id=envelope.partitionkey,
        event_id=envelope.id,
        sequence=sequence,
        follows=int(envelope.follows) if envelope.follows else sequence - 1,
        type=envelope.type,
        body=envelope.to_json().decode(),
    )


def _columns(events: Sequence[IncomingEvent]) -> dict[str, list[Any]]:
    """Return the bind parameters of ``_ARRIVED``: one array for each column."""
    return {
        "sources": [event.source for event in events],
        "event_ids": [event.event_id for event in events],
        "aggregate_ids": [event.aggregate_id for event in events],
        "sequences": [event.sequence for event in events],
        "follows": [event.follows for event in events],
        "types": [event.type for event in events],
        "bodies": [event.body for event in events],
    }


_STORE_AS_HANDLED = text(
    f"""
    WITH {_ARRIVED}, stored AS (
        INSERT INTO incoming_events
            (source, event_id, aggregate_id, sequence, follows, type, body, status, handled_at, is_understood)
        SELECT arrived.*, 'done', clock_timestamp(), type <> ALL (CAST(:unknown AS text[]))
        FROM arrived ORDER BY event_id
        ON CONFLICT DO NOTHING RETURNING source, aggregate_id, sequence
    ), lasts AS (
        SELECT source, aggregate_id, max(sequence) AS last FROM stored GROUP BY source, aggregate_id
    ), made AS (
        INSERT INTO incoming_aggregates (source, aggregate_id, handled)
        SELECT * FROM lasts
        WHERE NOT EXISTS (
            SELECT FROM incoming_aggregates AS a
            WHERE a.source = lasts.source AND a.aggregate_id = lasts.aggregate_id)
        ORDER BY source, aggregate_id
        ON CONFLICT DO NOTHING RETURNING source, aggregate_id
    ), known AS (
        SELECT source, aggregate_id, handled FROM incoming_aggregates AS a
        WHERE (source, aggregate_id) IN (SELECT source, aggregate_id FROM lasts)
          AND NOT EXISTS (
            SELECT FROM incoming_events AS e
            WHERE e.source = a.source AND e.aggregate_id = a.aggregate_id AND e.status = 'pending')
        FOR UPDATE SKIP LOCKED
    ), advanced AS (
        UPDATE incoming_aggregates AS a SET handled = lasts.last
        FROM known JOIN lasts USING (source, aggregate_id)
        WHERE a.source = known.source AND a.aggregate_id = known.aggregate_id
    )
    SELECT held.*, (SELECT count(*) FROM stored) AS stored, procedure_now() AS now
    FROM (SELECT source, aggregate_id, 0 AS handled FROM made UNION ALL SELECT * FROM known) AS held
    """  # noqa: S608 - no user input
)
"""Statement that inserts events as already handled and returns each aggregate's previous sequence number.

Aggregates that are locked by another process or have pending events are omitted from the result. Rows are inserted in
the same order as in ``_STORE``.
"""


async def _store_as_handled(
    tx: Transaction, events: Sequence[IncomingEvent], unknown: Sequence[str]
) -> None:
    """Store ``events`` in the inbox with the status ``done``. The caller must handle them in the same transaction.

    Raise ``_NotNext`` unless each event is the next one of its aggregate. Events whose type is in ``unknown`` are
    marked as not understood, so that a later release can handle them.
    """
    rows = await tx.rows(_STORE_AS_HANDLED, unknown=unknown, **_columns(events))
    if not rows or rows[0].stored < len(events):
        raise _NotNext

    handled: dict[Aggregate, int] = {(row.source, row.aggregate_id): row.handled for row in rows}
    for event in events:
        if handled.get(event.aggregate) != event.follows:
            raise _NotNext
        handled[event.aggregate] = event.sequence

    # The transaction began without reading the clock, and the handlers need the time.
    tx.now = rows[0].now


async def _store_poison(tx: Transaction, poison: Sequence[tuple[bytes, str]]) -> None:
    """Store invalid messages, each given as its body and the reason, for an operator to look at."""
    if not poison:
        return

    await tx.save(
        poison_messages,
        *(
            {
                "sha256": hashlib.sha256(body).hexdigest(),
                "reason": reason,
                "body": body[:MAX_ENVELOPE_BYTES],
                "tries": None,
            }
            for body, reason in poison
        ),
    )
    log.error("poison_messages_kept", count=len(poison))
