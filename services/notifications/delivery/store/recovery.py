"""Queries for resending webhooks, and for finding the messages that were or would have been sent to a member."""

from collections.abc import Sequence
from datetime import UTC, datetime, timedelta
from typing import Any

from sqlalchemy import Row, bindparam, or_, select, text

from services.notifications.delivery.store.deliveries import LEASE
from services.notifications.delivery.store.messages import CHUNK, make_due
from services.notifications.delivery.tables import webhook_messages
from services.notifications.endpoints.domain.endpoint import filters_matching
from services.notifications.endpoints.store import scopes_of_endpoint
from services.notifications.endpoints.tables import webhook_endpoints
from services.notifications.mail.store.emails import MAIL_LEASE
from services.notifications.notices.domain.coverage import scopes_reading
from services.notifications.notices.domain.message import VERIFICATION_REQUESTED, WebhookMessage
from services.notifications.notices.store.audiences import was_addressed
from services.notifications.notices.tables import notices
from shared.db.base import IdText
from shared.db.rows import from_row
from shared.db.transaction import Transaction
from shared.db.wakeups import Topic
from shared.kernel.ids import min_id_at, new_id

_MEMBER: Any = bindparam("member_id", type_=IdText)
MESSAGES_OF_MEMBER = (
    select(webhook_messages)
    .outerjoin(notices, notices.c.id == webhook_messages.c.notice_id)
    .where(
        webhook_messages.c.id > bindparam("after", type_=IdText),
        webhook_messages.c.id < bindparam("before", type_=IdText),
        or_(
            webhook_messages.c.member_id == _MEMBER,
            was_addressed(_MEMBER),
        ),
    )
    .order_by(webhook_messages.c.id)
)
"""Query for the messages to ``member_id`` with ids between ``after`` and ``before``, oldest first."""

_REQUEUE = """
    UPDATE webhook_deliveries AS d
    SET status = 'pending', failures = 0, next_attempt_at = clock_timestamp(), settled_at = NULL
"""

_IS_CHECK = (
    f"(SELECT type FROM webhook_messages WHERE id = d.message_id) = '{VERIFICATION_REQUESTED}'"  # noqa: S608 - a constant
)


async def committed_id_bound(tx: Any) -> str:
    """Return the message id below which all messages are known to be committed.

    A transaction that is still running could yet commit a message with this id or a higher one.
    """
    oldest_transaction_start: datetime = await tx.value("""
        SELECT coalesce(min(xact_start), clock_timestamp()) FROM pg_stat_activity
        WHERE datname = current_database() AND backend_xid IS NOT NULL
        """)
    return min_id_at("whm", oldest_transaction_start)


_REQUEUE_ONE = text(f"{_REQUEUE} WHERE d.id = :id AND NOT (d.status = 'pending' AND {_IS_CHECK})")
"""SQL that makes one delivery due immediately.

A pending ownership check keeps its retry delays, because its URL may belong to a third party.
"""


async def redeliver_now(tx: Transaction, delivery_id: str, endpoint_id: str) -> None:
    """Queue a delivery for immediate sending, whether it has succeeded, has failed or is waiting for a retry."""
    await _release_hold(tx, endpoint_id)
    await tx.run(_REQUEUE_ONE, id=delivery_id)


_REQUEUE_RETRYING = text(
    f"""
    WITH retrying AS (
        SELECT id, row_number() OVER (ORDER BY message_id) AS place FROM webhook_deliveries AS d
        WHERE d.endpoint_id = ANY (:endpoints) AND d.status = 'pending' AND d.failures > 0 AND NOT {_IS_CHECK}
    )
    UPDATE webhook_deliveries AS d
    SET failures = 0, next_attempt_at = statement_timestamp() + retrying.place * interval '1 microsecond'
    FROM retrying WHERE d.id = retrying.id
    """  # noqa: S608 - only constants are inserted
)
"""SQL that makes the deliveries that wait for a retry due immediately, in the order of their messages."""


async def message_cursor_before(tx: Transaction, since: datetime) -> str:
    """Return the message id to use as the cursor for all messages created at or after ``since``.

    Ids encode the system time. The cursor is looked up in the messages table instead if only the test clock has reached
    ``since``, or if the test clock is behind the system clock, as in an example that was paused.
    """
    test_clock_cursor = await tx.row(
        """
        SELECT (SELECT coalesce(max(id), :least) FROM webhook_messages WHERE id < earliest.id) AS id
        FROM webhook_messages AS earliest
        WHERE earliest.created_at >= :since AND EXISTS (
            SELECT FROM test_clock WHERE advance < interval '0' OR CAST(:since AS timestamptz) > statement_timestamp())
        ORDER BY earliest.id LIMIT 1
        """,
        since=since,
        least=min_id_at("whm", datetime.fromtimestamp(0, UTC)),
    )
    return str(test_clock_cursor.id) if test_clock_cursor else min_id_at("whm", since)


async def cancel_retry_delays(tx: Transaction, endpoint_ids: Sequence[str]) -> None:
    """Cancel the retry delays of the endpoints' pending deliveries, so that they are sent once the endpoint is
    active.
    """
    await make_due(tx, endpoint_ids)
    await tx.run(_REQUEUE_RETRYING, endpoints=endpoint_ids)


async def skip_waiting(tx: Transaction, time: timedelta) -> None:
    """Shorten the retry delays of failed webhooks by ``time``, when the test clock advances.

    Failure times and pauses requested by receivers (``held_until``) move back too. A new ``epoch`` ends current leases,
    whose runs would write the old ``failing_since`` back. Checks of an endpoint's ownership keep their retry delays.
    """
    await tx.run(
        """
        WITH failing AS (
            UPDATE webhook_queues AS q
            SET failing_since = q.failing_since - CAST(:time AS interval), held_until = q.held_until - :time,
                failed_at = q.failed_at - :time,
                due_at = greatest(clock_timestamp(), q.held_until - :time), epoch = q.epoch + 1
            FROM webhook_endpoints AS e
            WHERE e.id = q.endpoint_id AND e.status = 'active' AND NOT q.is_mail AND (
                q.failing_since IS NOT NULL OR EXISTS (
                    SELECT FROM webhook_deliveries
                    WHERE endpoint_id = e.id AND status = 'pending' AND failures > 0))
            RETURNING q.endpoint_id
        )
        UPDATE webhook_deliveries SET next_attempt_at = next_attempt_at - :time
        WHERE endpoint_id IN (SELECT endpoint_id FROM failing) AND status = 'pending' AND failures > 0
        """,
        time=time,
    )
    tx.wakes.add(Topic.DELIVERIES)


async def _release_hold(tx: Transaction, endpoint_id: str) -> None:
    """Clear an endpoint's ``Retry-After`` delay, which the owner's more recent request to resend overrides.

    Call this before updating deliveries, to follow the lock order in ``endpoints/store.py``.
    """
    await tx.run(
        "UPDATE webhook_queues SET held_until = NULL WHERE endpoint_id = :endpoint_id",
        endpoint_id=endpoint_id,
    )
    await make_due(tx, [endpoint_id])


_NEXT_MESSAGES = MESSAGES_OF_MEMBER.limit(CHUNK)
_LOCK_RECOVERING_ENDPOINT = (
    select(webhook_endpoints)
    .where(webhook_endpoints.c.recovering_after.is_not(None))
    .order_by(webhook_endpoints.c.recovering_after)
    .limit(1)
    .with_for_update(key_share=True, skip_locked=True)
)


async def recover_endpoints(tx: Transaction) -> int:
    """Queue up to 1,000 messages for resending to one endpoint whose owner requested a recovery.

    Returns 0 if no endpoint is recovering, and a positive count otherwise.
    """
    endpoint = await tx.row(_LOCK_RECOVERING_ENDPOINT)
    if endpoint is None:
        return 0

    rows = await tx.rows(
        _NEXT_MESSAGES,
        member_id=endpoint.member_id,
        after=endpoint.recovering_after,
        before=await committed_id_bound(tx),
    )
    scopes = await scopes_of_endpoint(tx, endpoint.id)
    message_ids = [
        row.id for row in rows if _should_resend(from_row(WebhookMessage, row), endpoint, scopes)
    ]

    if message_ids:
        # The owner's request to resend overrides the receiver's ``Retry-After``.
        await _release_hold(tx, endpoint.id)
        # Deliveries are sent in `next_attempt_at` order, so stagger it to preserve the order of the messages.
        await tx.run(
            """
            INSERT INTO webhook_deliveries (id, endpoint_id, message_id, status, created_at, next_attempt_at)
            SELECT id, :endpoint_id, message_id, 'pending', procedure_now(),
                   statement_timestamp() + place * interval '1 microsecond'
            FROM unnest(CAST(:messages AS text[]), CAST(:ids AS text[])) WITH ORDINALITY AS wanted (message_id, id, place)
            ON CONFLICT (message_id, endpoint_id) DO UPDATE
            SET status = 'pending', failures = 0, next_attempt_at = excluded.next_attempt_at, settled_at = NULL
            """,
            endpoint_id=endpoint.id,
            messages=message_ids,
            ids=[new_id("dlv") for _ in message_ids],
        )

    is_last_batch = len(rows) < CHUNK
    await tx.run(
        "UPDATE webhook_endpoints SET recovering_after = :last WHERE id = :endpoint_id",
        endpoint_id=endpoint.id,
        last=None if is_last_batch else rows[-1].id,
    )
    return max(1, len(message_ids))


def _should_resend(message: WebhookMessage, endpoint: Row[Any], scopes: set[str]) -> bool:
    """Check whether a recovery resends ``message`` to ``endpoint``, which has these ``scopes``."""
    if scopes.isdisjoint(scopes_reading(message.type, is_notice=message.notice_id is not None)):
        return False
    if message.excluded_endpoint_id == endpoint.id:
        return False
    filters = set(endpoint.event_types)
    return not filters or not filters.isdisjoint(filters_matching(message.type))


async def hurry_webhooks(tx: Transaction) -> int:
    """Repair the delivery queue after a system clock that ran ahead was corrected.

    Webhooks that were meant to be sent immediately become due, and the overlong leases of killed workers are ended.
    Returns the number of affected endpoints.
    """
    # Skip deliveries created with a longer delay. Those are e-mails and group posts that are postponed to the morning.
    rows = await tx.rows(
        """
        WITH late AS (
            UPDATE webhook_deliveries SET next_attempt_at = clock_timestamp()
            WHERE status = 'pending' AND attempts = 0 AND created_at > procedure_now()
              AND next_attempt_at > clock_timestamp() AND next_attempt_at < created_at + interval '10 minutes'
            RETURNING endpoint_id
        )
        UPDATE webhook_queues SET due_at = clock_timestamp()
        WHERE (running = '{}' AND endpoint_id IN (SELECT endpoint_id FROM late))
           OR (running <> '{}' AND due_at > clock_timestamp()
               + CASE WHEN is_mail THEN CAST(:mail_lease AS interval) ELSE CAST(:lease AS interval) END)
        RETURNING endpoint_id
        """,
        lease=LEASE,
        mail_lease=MAIL_LEASE,
    )

    if rows:
        tx.wakes.add(Topic.DELIVERIES)
    return len(rows)
