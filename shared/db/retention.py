"""Cleanup of old rows in the outbox, the event inbox and the idempotency key table."""

from datetime import timedelta

from shared.db.transaction import Transaction

OUTBOX_RETENTION = timedelta(days=90)


async def delete_old_rows(tx: Transaction) -> int:
    """Delete one batch of old events and expired idempotency keys, and return the number of deleted rows."""
    # Published events stay for replays (forever if ``is_retained``), and handled events to detect late duplicates.
    deleted: int = await tx.value(
        """
        WITH published AS (
            DELETE FROM outgoing_events WHERE event_id IN (
                SELECT event_id FROM outgoing_events
                WHERE NOT is_retained AND published_at < now() - CAST(:retention AS interval) LIMIT 1000)
            RETURNING true
        ), handled AS (
            DELETE FROM incoming_events WHERE (source, event_id) IN (
                SELECT source, event_id FROM incoming_events
                WHERE handled_at < now() - interval '400 days' LIMIT 1000)
            RETURNING true
        ), answered AS (
            DELETE FROM idempotency_keys WHERE (principal, operation, key) IN (
                SELECT principal, operation, key FROM idempotency_keys
                WHERE created_at < now() - interval '24 hours' LIMIT 1000)
            RETURNING true
        )
        SELECT (SELECT count(*) FROM published) + (SELECT count(*) FROM handled)
             + (SELECT count(*) FROM answered)
        """,
        retention=OUTBOX_RETENTION,
    )
    return deleted
