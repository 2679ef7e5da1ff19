"""Publishes events again that were lost with a trial's RabbitMQ, whose queues do not outlast a run."""

from collections.abc import Sequence

from deploy.clock import ClockedService
from shared.contracts.catalog import is_sent_to

_PUBLISHED = """
    SELECT event_id, type, aggregate_id FROM outgoing_events WHERE recorded_at > now() - interval '90 days'
"""


async def resend_undelivered(parts: Sequence[ClockedService]) -> None:
    """Put the events that a consumer lacks back into their outbox. The other consumers ignore the duplicates."""
    received = {}
    for part in parts:
        async with part.database.read() as db:
            rows = await db.rows("SELECT event_id FROM incoming_events")
        received[part.service.name] = {row.event_id for row in rows}
    for part in parts:
        async with part.database.begin() as tx:
            lost = [
                row.event_id
                for row in await tx.rows(_PUBLISHED)
                for consumer, ids in received.items()
                if row.event_id not in ids and is_sent_to(consumer, row.type, row.aggregate_id)
            ]
            await tx.run(
                "UPDATE outgoing_events SET published_at = NULL WHERE event_id = ANY (:ids)",
                ids=lost,
            )
