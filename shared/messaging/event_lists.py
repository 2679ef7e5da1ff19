"""Notices events that the broker has lost, and requests them again.

A gap in an aggregate's sequence shows only when a later event arrives, and after a sanction there may be none. So each
publisher sends each consumer lists of what it has published. See docs/design/events.md.
"""

from collections import defaultdict
from collections.abc import Collection, Iterator, Sequence
from datetime import datetime, timedelta

from sqlalchemy import text

from shared.contracts.catalog import CATALOG, is_bookkeeping, is_sent_to, published_by
from shared.contracts.outbox import LIST_PREFIX, ListedAggregate, OutboxListed
from shared.contracts.replay import ReplayRequested
from shared.db.retention import OUTBOX_RETENTION
from shared.db.stored_times import past_or_epoch
from shared.db.transaction import AnyRow, Transaction
from shared.db.wakeups import Topic
from shared.kernel.ids import min_id_at, new_id
from shared.logs import get_logger
from shared.messaging.handler import EventHandlers, each

log = get_logger(__name__)

MAX_EVENTS_PER_LIST = 2_000
"""Keeps a list below the size limit of an event."""

MAX_EVENTS_PER_ROUND = 50_000
MAX_REQUESTS_PER_BATCH = 500

RESEND_AFTER_INTERVALS = 5
ASK_AGAIN_AFTER_INTERVALS = 2

MISSING_SECONDS = text(
    "SELECT coalesce(extract(epoch FROM clock_timestamp() - min(noticed_at)), 0) FROM missing_events"
)


# The publisher

_NEWEST_LISTS = text(
    f"""
    SELECT event_id,
           clock_timestamp() - {past_or_epoch("recorded_at")} AS since_written,
           clock_timestamp() - {past_or_epoch("published_at")} AS since_sent
    FROM announcement_counts AS c
    JOIN outgoing_events AS e ON e.aggregate_id = c.aggregate_id AND e.sequence = c.last
    WHERE c.aggregate_id = ANY (CAST(:ids AS text[]))
    """  # noqa: S608 - no user input
)


async def send_lists(
    tx: Transaction, publisher: str, consumers: Collection[str], interval: timedelta
) -> int:
    """Send each consumer a list of the newly published events, so that it can detect any that the broker has lost.

    Lists are written at most once per ``interval``, and the newest is resent. Returns 0, so that the timer pauses.
    """
    if not await tx.value("SELECT pg_try_advisory_xact_lock(hashtext('event lists'))"):
        return 0

    newest_lists = await tx.rows(_NEWEST_LISTS, ids=[LIST_PREFIX + name for name in consumers])
    ids_to_send = [
        row.event_id for row in newest_lists if row.since_sent >= RESEND_AFTER_INTERVALS * interval
    ]

    if all(row.since_written >= interval for row in newest_lists):
        events = await _take_unlisted(tx)
        for consumer in sorted(consumers):
            envelopes = await tx.publish(*_lists_for(consumer, publisher, events))
            ids_to_send += [envelope.id for envelope in envelopes]

    if ids_to_send:
        await _send_directly(tx, ids_to_send)
    return 0


async def _take_unlisted(tx: Transaction) -> list[AnyRow]:
    """Return the next published events for the lists with which consumers detect losses, and mark them as listed.

    Old events are left out. A consumer may have forgotten them, and would handle them again.
    """
    rows = await tx.rows(
        """
        UPDATE outgoing_events SET is_listed = true
        WHERE event_id = ANY (ARRAY(
            SELECT event_id FROM outgoing_events WHERE NOT is_listed AND published_at IS NOT NULL
            ORDER BY position LIMIT :most FOR UPDATE SKIP LOCKED))
        RETURNING aggregate_id, sequence, type, clock_timestamp() - recorded_at AS age
        """,
        most=MAX_EVENTS_PER_ROUND,
    )
    return [row for row in rows if row.age < OUTBOX_RETENTION and not is_bookkeeping(row.type)]


def _lists_for(consumer: str, publisher: str, events: Sequence[AnyRow]) -> Iterator[OutboxListed]:
    """Yield the list events that name those of ``events`` to which ``consumer`` subscribes."""
    (list_event,) = (event for event in published_by(publisher) if issubclass(event, OutboxListed))
    subscribed = [row for row in events if is_sent_to(consumer, row.type, row.aggregate_id)]

    for start in range(0, len(subscribed), MAX_EVENTS_PER_LIST):
        sequences: dict[str, list[int]] = defaultdict(list)
        for row in subscribed[start : start + MAX_EVENTS_PER_LIST]:
            sequences[row.aggregate_id].append(row.sequence)

        aggregates = [
            ListedAggregate(aggregate_id=aggregate_id, sequences=sorted(numbers))
            for aggregate_id, numbers in sequences.items()
        ]
        yield list_event(name=LIST_PREFIX + consumer, aggregates=aggregates)


async def _send_directly(tx: Transaction, event_ids: Sequence[str]) -> None:
    """Queue each list of published events as a replay to its consumer, and mark it as published in the outbox.

    A list is for one consumer, and has no other route: the relay cannot publish it.
    """
    await tx.run(
        """
        WITH sent AS (
            UPDATE outgoing_events SET published_at = clock_timestamp(), is_listed = true
            WHERE event_id = ANY (CAST(:ids AS text[]))
            RETURNING position, aggregate_id, event_id, type, body
        )
        INSERT INTO outgoing_replays (asker, event_id, type, body)
        SELECT replace(aggregate_id, :prefix, ''), event_id, type, body FROM sent
        WHERE event_id NOT IN (SELECT event_id FROM outgoing_replays) ORDER BY position
        """,
        ids=event_ids,
        prefix=LIST_PREFIX,
    )
    tx.wakes.add(Topic.OUTGOING_EVENTS)


# The consumer


def list_handlers(consumer: str) -> EventHandlers:
    """Return the handlers for the lists that ``consumer`` receives."""
    return {
        entry.event: [each(note_missing_events)]
        for entry in CATALOG.values()
        if entry.is_list and consumer in entry.listeners
    }


async def note_missing_events(tx: Transaction, listed: OutboxListed) -> None:
    """Record as missing the events that a publisher has ``listed`` as sent, but that are not in the event inbox.

    The last handled sequence number would not do, because a replay of the register skips a member's other events.
    """
    system_time = await tx.value("SELECT clock_timestamp()")
    # Event ids sort by time, so this compares the age of the list.
    if tx.event_id < min_id_at("evt", system_time - OUTBOX_RETENTION):
        return  # the inbox may have forgotten these events

    pairs = [
        (entry.aggregate_id, number) for entry in listed.aggregates for number in entry.sequences
    ]
    await tx.run(
        """
        INSERT INTO missing_events (source, aggregate_id, sequence)
        SELECT CAST(:source AS text), aggregate_id, sequence
        FROM unnest(CAST(:ids AS text[]), CAST(:sequences AS integer[])) AS listed (aggregate_id, sequence)
        WHERE NOT EXISTS (
            SELECT FROM incoming_events AS e
            WHERE e.source = :source AND e.aggregate_id = listed.aggregate_id AND e.sequence = listed.sequence)
        ON CONFLICT DO NOTHING
        """,
        source=CATALOG[listed.type].publisher,
        ids=[aggregate_id for aggregate_id, _ in pairs],
        sequences=[number for _, number in pairs],
    )


_TAKE_DUE = text(
    f"""
    WITH asked AS (
        UPDATE missing_events SET asked_at = clock_timestamp()
        WHERE (source, aggregate_id) IN (
            SELECT DISTINCT source, aggregate_id FROM missing_events
            WHERE {past_or_epoch("asked_at")} < clock_timestamp() - CAST(:pause AS interval) LIMIT :most)
        RETURNING source, aggregate_id, sequence
    )
    SELECT source, aggregate_id, least(min(sequence), coalesce(min(handled), 0) + 1) AS first
    FROM asked LEFT JOIN incoming_aggregates USING (source, aggregate_id) GROUP BY source, aggregate_id
    """  # noqa: S608 - no user input
)


async def request_listed_events(
    tx: Transaction, service: str, request: type[ReplayRequested], replay_delay: timedelta
) -> int:
    """Ask publishers to resend the events that they listed as sent, but that ``service`` has not received.

    A request is repeated after a multiple of ``replay_delay``. Return the number of requests.
    """
    if not await tx.value("SELECT pg_try_advisory_xact_lock(hashtext('missing events'))"):
        return 0

    await tx.run("""
        DELETE FROM missing_events AS m USING incoming_events AS e
        WHERE e.source = m.source AND e.aggregate_id = m.aggregate_id AND e.sequence = m.sequence
        """)
    due = await tx.rows(
        _TAKE_DUE, pause=ASK_AGAIN_AFTER_INTERVALS * replay_delay, most=MAX_REQUESTS_PER_BATCH
    )

    requests = [
        request(
            replay_id=new_id("rpl"),
            publisher=row.source,
            asker=service,
            missing=row.aggregate_id,
            sequence_from=row.first,
        )
        for row in due
    ]
    if requests:
        log.warning("lost_events_requested", aggregates=len(requests))
        await tx.publish(*requests)
    return len(requests)


async def next_listed_request(tx: Transaction, replay_delay: timedelta) -> datetime | None:  # noqa: ARG001 - as for the other requests
    """Return a time in the past while any listed event is missing, and otherwise None.

    This keeps the timer of ``request_listed_events`` running.
    """
    due_at: datetime | None = await tx.value(
        "SELECT procedure_now() - interval '1 second' FROM missing_events LIMIT 1"
    )
    return due_at
