"""Publishes events again that were lost with a trial's RabbitMQ, whose queues do not outlast a run."""

from collections.abc import Sequence

from deploy.trial.clock import ClockedService
from shared.contracts.catalog import is_sent_to

_PUBLISHED = """
    SELECT event_id, type, aggregate_id FROM outgoing_events WHERE recorded_at > now() - interval '90 days'
"""


async def resend_undelivered(clocked_services: Sequence[ClockedService]) -> None:
    """Put the events that a consumer lacks back into their outbox. The other consumers ignore the duplicates."""
    received_ids = {}
    for clocked in clocked_services:
        async with clocked.database.read() as db:
            rows = await db.rows("SELECT event_id FROM incoming_events")
        received_ids[clocked.service.name] = {row.event_id for row in rows}

    for clocked in clocked_services:
        async with clocked.database.begin() as tx:
            lost_ids = [
                row.event_id
                for row in await tx.rows(_PUBLISHED)
                for consumer, ids in received_ids.items()
                if row.event_id not in ids and is_sent_to(consumer, row.type, row.aggregate_id)
            ]
            await tx.run(
                "UPDATE outgoing_events SET published_at = NULL WHERE event_id = ANY (:ids)",
                ids=lost_ids,
            )
