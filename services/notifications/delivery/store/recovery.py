"""Delivers webhooks again, and finds the messages that a member was sent or would have been sent."""

from collections.abc import Sequence
from datetime import UTC, datetime, timedelta
from typing import Any

from sqlalchemy import bindparam, case, or_, select, text, true

from services.notifications.delivery.store.deliveries import LEASE
from services.notifications.delivery.store.messages import CHUNK, make_due
from services.notifications.delivery.tables import webhook_messages
from services.notifications.endpoints.domain.endpoint import filters_matching
from services.notifications.endpoints.store import is_covered, reads_everything
from services.notifications.endpoints.tables import webhook_endpoints
from services.notifications.notices.domain.message import VERIFICATION_REQUESTED
from services.notifications.notices.store.audiences import was_addressed
from services.notifications.notices.tables import notices
from shared.db.base import IdText
from shared.db.transaction import Transaction
from shared.db.wakeups import Topic
from shared.kernel.ids import least_id, new_id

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
"""The messages for ``member_id`` with ids between ``after`` and ``before``, oldest first."""

_IS_READABLE = case(
    (webhook_messages.c.notice_id.is_not(None), is_covered(earlier=False)),
    # These link to the list of representatives, which needs the scope ``all``.
    (
        webhook_messages.c.type.startswith("membership.representative."),
        reads_everything(earlier=False),
    ),
    else_=true(),
)
EVENTS = MESSAGES_OF_MEMBER.where(_IS_READABLE).limit(bindparam("limit"))
"""The same without the messages whose link ``subject`` cannot open. A system gets all messages."""

_AGAIN = """
    UPDATE webhook_deliveries AS d
    SET status = 'pending', failures = 0, next_attempt_at = clock_timestamp(), settled_at = NULL
"""

_IS_CHECK = (
    f"(SELECT type FROM webhook_messages WHERE id = d.message_id) = '{VERIFICATION_REQUESTED}'"  # noqa: S608 - a constant
)


async def newest_complete(tx: Any) -> str:
    """The first message id that may still be missing, because a running transaction could commit a smaller one."""
    since: datetime = await tx.value("""
        SELECT coalesce(min(xact_start), clock_timestamp()) FROM pg_stat_activity
        WHERE datname = current_database() AND backend_xid IS NOT NULL
        """)
    return least_id("whm", since)


_ONE_AGAIN = text(f"{_AGAIN} WHERE d.id = :id AND NOT (d.status = 'pending' AND {_IS_CHECK})")
"""An ownership check that waits keeps its pauses, because its URL may belong to a stranger."""


async def deliver_again(tx: Transaction, delivery_id: str, endpoint_id: str) -> None:
    """Send a delivery now, whether it has succeeded, has failed or waits for its next attempt."""
    await _release_hold(tx, endpoint_id)
    await tx.run(_ONE_AGAIN, id=delivery_id)


_WAITING_AGAIN = text(
    f"""
    {_AGAIN} WHERE d.endpoint_id = ANY (:endpoints) AND d.status = 'pending' AND d.failures > 0
      AND NOT {_IS_CHECK}
    """
)


async def id_before(tx: Transaction, since: datetime) -> str:
    """The id after which the messages since an instant begin.

    Ids have the machine's time. An instant that only the test clock has reached is looked up in the messages.
    """
    found = await tx.row(
        """
        SELECT (SELECT coalesce(max(id), :least) FROM webhook_messages WHERE id < earliest.id) AS id
        FROM webhook_messages AS earliest
        WHERE CAST(:since AS timestamptz) > statement_timestamp() AND EXISTS (SELECT FROM test_clock)
          AND earliest.created_at >= :since
        ORDER BY earliest.id LIMIT 1
        """,
        since=since,
        least=least_id("whm", datetime.fromtimestamp(0, UTC)),
    )
    return str(found.id) if found else least_id("whm", since)


async def end_pauses(tx: Transaction, endpoint_ids: Sequence[str]) -> None:
    """Let the deliveries that wait after a failure leave as soon as their endpoints are active."""
    await make_due(tx, endpoint_ids)
    await tx.run(_WAITING_AGAIN, endpoints=endpoint_ids)


async def skip_waiting(tx: Transaction, time: timedelta) -> None:
    """For the test clock: let ``time`` pass for webhooks that have failed, and for their endpoints.

    Leases end, because their runs would write the former ``failing_since`` back. Ownership checks keep their pauses.
    """
    await tx.run(
        """
        WITH failing AS (
            UPDATE webhook_queues AS q
            SET failing_since = q.failing_since - CAST(:time AS interval), held_until = q.held_until - :time,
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
    """Let an endpoint have requests now: the word of its owner is newer than the ``Retry-After`` of its receiver.

    Call it before deliveries are changed: ``endpoints/store.py`` has the lock order.
    """
    await tx.run(
        "UPDATE webhook_queues SET held_until = NULL WHERE endpoint_id = :endpoint_id",
        endpoint_id=endpoint_id,
    )
    await make_due(tx, [endpoint_id])


_CHUNK = MESSAGES_OF_MEMBER.limit(CHUNK)
_RECOVERING = (
    select(webhook_endpoints)
    .where(webhook_endpoints.c.recovering_after.is_not(None))
    .order_by(webhook_endpoints.c.recovering_after)
    .limit(1)
    .with_for_update(key_share=True, skip_locked=True)
)


async def recover_endpoints(tx: Transaction) -> int:
    """Deliver up to 1000 messages again to one endpoint that asked for it. Returns 0 if none did."""
    endpoint = await tx.row(_RECOVERING)
    if endpoint is None:
        return 0
    rows = await tx.rows(
        _CHUNK,
        member_id=endpoint.member_id,
        after=endpoint.recovering_after,
        before=await newest_complete(tx),
    )
    wanted = [
        row.id
        for row in rows
        if not endpoint.event_types
        or not set(endpoint.event_types).isdisjoint(filters_matching(row.type))
    ]
    if wanted:
        await _release_hold(tx, endpoint.id)
        # Deliveries leave in the order of `next_attempt_at`, so it follows that of the messages.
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
            messages=wanted,
            ids=[new_id("dlv") for _ in wanted],
        )
    is_over = len(rows) < CHUNK
    await tx.run(
        "UPDATE webhook_endpoints SET recovering_after = :last WHERE id = :endpoint_id",
        endpoint_id=endpoint.id,
        last=None if is_over else rows[-1].id,
    )
    return max(1, len(wanted))


async def hurry_webhooks(tx: Transaction) -> int:
    """Let webhooks that were due at once leave now, and end leases of deliverers that were killed. Returns the number of endpoints."""
    # What waits for longer from the beginning is for people, who get it in the morning.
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
           OR (running <> '{}' AND due_at > clock_timestamp() + CAST(:lease AS interval))
        RETURNING endpoint_id
        """,
        lease=LEASE,
    )
    hurried = len(rows)
    if hurried:
        tx.wakes.add(Topic.DELIVERIES)
    return hurried
