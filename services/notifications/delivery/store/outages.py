"""Queries for the outages of webhook receivers, which are stored in the endpoints' queue rows."""

from collections.abc import Mapping
from datetime import datetime

from services.notifications.endpoints.domain.outage import Outage
from shared.db.transaction import Transaction


async def save_outages(tx: Transaction, outages: Mapping[str, Outage]) -> None:
    """Save each endpoint's record of failures since its last successful delivery.

    ``outages`` is keyed by endpoint id. The caller has locked the queue rows.
    """
    if not outages:
        return

    await tx.run(
        """
        UPDATE webhook_queues AS q
        SET failed_at = outage.failed_at, idle_time = outage.idle_time, reported_at = outage.reported_at
        FROM unnest(
            CAST(:ids AS text[]), CAST(:failed AS timestamptz[]), CAST(:idle AS interval[]),
            CAST(:reported AS timestamptz[])
        ) AS outage (endpoint_id, failed_at, idle_time, reported_at)
        WHERE q.endpoint_id = outage.endpoint_id
        """,
        ids=list(outages),
        failed=[outage.failed_at for outage in outages.values()],
        idle=[outage.idle_time for outage in outages.values()],
        reported=[outage.reported_at for outage in outages.values()],
    )


async def forget_warning(tx: Transaction, endpoint_id: str) -> None:
    """Let the next failure of an endpoint warn its member again."""
    await tx.run(
        "UPDATE webhook_queues SET reported_at = NULL WHERE endpoint_id = :id", id=endpoint_id
    )


async def oldest_pending_message_at(tx: Transaction, endpoint_id: str) -> datetime | None:
    """Return the time of the oldest message that an endpoint is waiting for, apart from test events and checks."""
    oldest: datetime | None = await tx.value(
        """
        SELECT min(m.created_at) FROM webhook_deliveries AS d JOIN webhook_messages AS m ON m.id = d.message_id
        WHERE d.endpoint_id = :id AND d.status = 'pending' AND m.endpoint_id IS NULL
        """,
        id=endpoint_id,
    )
    return oldest
