"""Event replay: requesting missing events from their publishers, and republishing events on request."""

from datetime import datetime, timedelta

from sqlalchemy import select, text

from shared.contracts.catalog import CATALOG, bindings_of
from shared.contracts.outbox import LIST_PREFIX
from shared.contracts.replay import ReplayRequested
from shared.db.event_tables import RETAINED
from shared.db.stored_times import past_or_epoch
from shared.db.transaction import Transaction
from shared.db.wakeups import Topic
from shared.kernel.ids import new_id
from shared.logs import get_logger
from shared.messaging.handler import EventHandlers, each
from shared.stores.roster.changes import ROSTER_EVENTS
from shared.stores.roster.roster import watermark
from shared.stores.rulebook.rulebooks import rulebooks

log = get_logger(__name__)

REPLAY_DELAY = timedelta(seconds=60)
"""How long to wait for a missing event before requesting a replay, and before repeating that request."""


_ANY_RULEBOOK = select(rulebooks.c.version).limit(1)


def replay_handlers(publisher: str) -> EventHandlers:
    """Return the event handlers with which the service ``publisher`` serves other services' replay requests."""

    async def answer(tx: Transaction, request: ReplayRequested) -> None:
        if request.publisher == publisher:
            await replay_events(tx, request)

    requests = (
        entry.event
        for entry in CATALOG.values()
        if issubclass(entry.event, ReplayRequested) and publisher in entry.listeners
    )
    return {request: [each(answer)] for request in requests}


async def replay_events(tx: Transaction, request: ReplayRequested) -> None:
    """Copy the requested events from the outbox to ``outgoing_replays``, to resend them to the requesting service only.

    It gets the events that it subscribes to or that are addressed to it (``own_lists``). ``missing`` is the id of one
    aggregate, or None for all retained events. ``follows`` is the sequence number of the preceding event.
    """
    # A request for the member register from version 1 also replays the officer events.
    await tx.run(
        """
        INSERT INTO outgoing_replays (asker, event_id, type, body)
        SELECT :asker, event_id, type,
               (CAST(body AS jsonb) || jsonb_build_object('follows', lpad(CAST(follows AS text), 12, '0')))
        FROM (SELECT *, coalesce(lag(sequence) OVER (PARTITION BY aggregate_id ORDER BY sequence), :before)
                     AS follows
              FROM outgoing_events
              WHERE ((CAST(:missing AS text) IS NULL AND is_retained)
                     OR (aggregate_id = :missing AND sequence > :before))
                AND (type ^@ ANY (CAST(:subscribed AS text[])) OR aggregate_id = :own_lists)) AS kept
        WHERE CAST(:register_from AS integer) IS NULL
           OR CAST(CAST(body AS jsonb) -> 'data' ->> 'register_version' AS integer) >= :register_from
           OR (:register_from = 1 AND type = 'membership.officer.changed.v1')
        ORDER BY position
        """,
        asker=request.asker,
        subscribed=[binding.removesuffix("#") for binding in bindings_of(request.asker)],
        own_lists=LIST_PREFIX + request.asker,
        missing=request.missing,
        before=(request.sequence_from or 1) - 1,
        register_from=request.register_from,
    )
    tx.wakes.add(Topic.OUTGOING_EVENTS)


_GAPS = text(
    f"""
    WITH late AS MATERIALIZED (
        SELECT source, aggregate_id, max(follows) AS follows FROM incoming_events
        WHERE status = 'pending' AND {past_or_epoch("received_at")} < clock_timestamp() - CAST(:replay_delay AS interval)
        GROUP BY source, aggregate_id
    ), gaps AS (
        SELECT a.source, a.aggregate_id FROM late JOIN incoming_aggregates AS a USING (source, aggregate_id)
        WHERE {past_or_epoch("a.asked_at")} < clock_timestamp() - CAST(:replay_delay AS interval)
          AND late.follows > a.handled
          AND NOT EXISTS (SELECT FROM incoming_events AS e
            WHERE e.source = a.source AND e.aggregate_id = a.aggregate_id
              AND e.status IN ('pending', 'dead') AND e.follows <= a.handled)
        LIMIT 100 FOR UPDATE OF a SKIP LOCKED
    )
    UPDATE incoming_aggregates AS a SET asked_at = clock_timestamp() FROM gaps
    WHERE a.source = gaps.source AND a.aggregate_id = gaps.aggregate_id
    RETURNING a.source, a.aggregate_id, a.handled
    """  # noqa: S608 - no user input
)
"""Statement that returns the aggregates with a missing event and records the time of the replay request.

It starts from the pending events, because they are few, whereas there can be as many aggregates as members.
"""


async def request_missing_events(
    tx: Transaction,
    service: str,
    request: type[ReplayRequested],
    replay_delay: timedelta = REPLAY_DELAY,
) -> int:
    """Request a replay for each aggregate (such as a member or a case) whose events have waited longer than ``replay_delay`` for
    a missing earlier event. Return the number of requests.
    """
    rows = await tx.rows(_GAPS, replay_delay=replay_delay)
    requests = [
        request(
            replay_id=new_id("rpl"),
            publisher=row.source,
            asker=service,
            missing=row.aggregate_id,
            sequence_from=row.handled + 1,
        )
        for row in rows
    ]
    await tx.publish(*requests)
    return len(rows)


_NEXT_GAP = text(
    f"""
    SELECT procedure_now() - clock_timestamp()
           + min(greatest({past_or_epoch("e.received_at")}, {past_or_epoch("a.asked_at")}))
           + CAST(:replay_delay AS interval)
    FROM incoming_events AS e JOIN incoming_aggregates AS a USING (source, aggregate_id)
    WHERE e.status = 'pending' AND e.follows > a.handled
    """  # noqa: S608 - no user input
)
"""Query for the time of the next replay request for a sequence gap, converted from system to procedure time."""


async def next_gap_request(tx: Transaction, replay_delay: timedelta) -> datetime | None:
    """Return when ``request_missing_events`` is next due to request a replay, or None if no event is missing."""
    due_at: datetime | None = await tx.value(_NEXT_GAP, replay_delay=replay_delay)
    return due_at


_ARRIVALS_ARE_LATE = text(
    f"""
    SELECT min({past_or_epoch("received_at")}) < clock_timestamp() - CAST(:replay_delay AS interval) FROM roster_arrivals
    """  # noqa: S608 - no user input
)


async def request_missing_register(
    tx: Transaction,
    service: str,
    request: type[ReplayRequested],
    replay_delay: timedelta = REPLAY_DELAY,
) -> int:
    """Request a replay of the member register changes that are missing from the local copy.

    If the copy is empty or has a gap, request the changes after its latest applied version. During a rebuild, request
    all changes. Return the number of requests.
    """
    local_copy = await watermark(tx)
    if local_copy.is_rebuilding:
        request_count = await _request_retained_events(
            tx,
            service,
            request=request,
            publisher="membership",
            pause=10 * replay_delay,
            register_from=1,
        )
        if request_count:
            # Delete changes that were received during the rebuild but not buffered, so that their replay is not ignored
            # as a duplicate.
            await tx.run(
                """
                DELETE FROM incoming_events
                WHERE source = 'membership' AND type = ANY (CAST(:types AS text[])) AND status <> 'pending'
                  AND CAST(CAST(body AS jsonb) -> 'data' ->> 'register_version' AS integer)
                      NOT IN (SELECT register_version FROM roster_arrivals)
                """,
                types=[event.type for event in ROSTER_EVENTS],
            )
        return request_count

    is_late = await tx.value(_ARRIVALS_ARE_LATE, replay_delay=replay_delay)
    if local_copy.version and not is_late:
        return 0

    pause = replay_delay if is_late else 10 * replay_delay
    return await _request_retained_events(
        tx,
        service,
        request=request,
        publisher="membership",
        pause=pause,
        register_from=local_copy.version + 1,
    )


_NEXT_LATE_ARRIVAL = text(
    f"""
    SELECT procedure_now() - clock_timestamp() + min({past_or_epoch("received_at")}) + CAST(:replay_delay AS interval)
    FROM roster_arrivals
    """  # noqa: S608 - no user input
)
"""Query for the time at which a buffered register change becomes overdue, converted from system to procedure time."""


async def next_register_request(tx: Transaction, replay_delay: timedelta) -> datetime | None:
    """Return when ``request_missing_register`` is next due to request a replay, or None if nothing is missing."""
    local_copy = await watermark(tx)
    late_at: datetime | None = await tx.value(_NEXT_LATE_ARRIVAL, replay_delay=replay_delay)
    if local_copy.version and not local_copy.is_rebuilding:
        return late_at

    ask_at = await _ask_again_at(tx, "membership", 10 * replay_delay)
    if local_copy.is_rebuilding:
        return ask_at
    return min(ask_at, late_at or ask_at)


async def request_missing_convention(
    tx: Transaction,
    service: str,
    request: type[ReplayRequested],
    replay_delay: timedelta = REPLAY_DELAY,
) -> int:
    """Request a replay of all convention and rulebook versions if this service has no rulebook yet.

    Return the number of requests.
    """
    if await tx.value(_ANY_RULEBOOK):
        return 0
    return await _request_retained_events(
        tx, service, request=request, publisher="amendments", pause=10 * replay_delay
    )


async def next_convention_request(tx: Transaction, replay_delay: timedelta) -> datetime | None:
    """Return when ``request_missing_convention`` is next due to request a replay, or None if a rulebook is stored."""
    if await tx.value(_ANY_RULEBOOK):
        return None
    return await _ask_again_at(tx, "amendments", 10 * replay_delay)


_ASK_AGAIN_AT = text(
    f"""
    SELECT procedure_now() - clock_timestamp()
           + coalesce(max({past_or_epoch("asked_at")}) + CAST(:pause AS interval), to_timestamp(0))
    FROM incoming_aggregates WHERE source = :publisher AND aggregate_id = :retained
    """  # noqa: S608 - no user input
)
"""Query for the time at which a replay request may be repeated, converted from system to procedure time."""


async def _ask_again_at(tx: Transaction, publisher: str, pause: timedelta) -> datetime:
    due_at: datetime = await tx.value(
        _ASK_AGAIN_AT, publisher=publisher, retained=RETAINED, pause=pause
    )
    return due_at


_ASK_AGAIN = text(
    f"""
    INSERT INTO incoming_aggregates (source, aggregate_id, asked_at)
    VALUES (:publisher, :retained, clock_timestamp())
    ON CONFLICT (source, aggregate_id) DO UPDATE SET asked_at = excluded.asked_at
    WHERE {past_or_epoch("incoming_aggregates.asked_at")} < excluded.asked_at - CAST(:pause AS interval)
    RETURNING true
    """  # noqa: S608 - no user input
)


async def _request_retained_events(
    tx: Transaction,
    service: str,
    request: type[ReplayRequested],
    publisher: str,
    pause: timedelta,
    register_from: int | None = None,
) -> int:
    """Request a replay of the retained events of ``publisher``, unless one was requested within the last ``pause``.

    Return 1 if a request was published, otherwise 0.
    """
    if not await tx.value(_ASK_AGAIN, publisher=publisher, retained=RETAINED, pause=pause):
        return 0

    await tx.publish(
        request(
            replay_id=new_id("rpl"),
            publisher=publisher,
            asker=service,
            register_from=register_from,
        )
    )
    log.info("retained_events_requested", publisher=publisher, register_from=register_from)
    return 1
