"""Deferred handling of events whose type the running release does not know.

Each service has its own database and can be upgraded alone, so it can receive events from a newer release. It must not
block the later events of their aggregates, so it marks these events as done but not understood. It handles them after
its own upgrade.
"""

import asyncio
from collections.abc import Collection

from shared.contracts.base import Event
from shared.contracts.catalog import CATALOG
from shared.db.database import Database
from shared.db.wakeups import Topic
from shared.logs import get_logger

log = get_logger(__name__)

REQUEUE_INTERVAL_SECONDS = 60.0


def understood_types(handlers: Collection[type[Event]]) -> frozenset[str]:
    """Return the event types that a service with these ``handlers`` either handles or deliberately ignores.

    A service also receives, and ignores, the other event types of the aggregates that it handles. Events of any other
    aggregate arrive only because a newer release has subscribed to them and has a handler.
    """
    handled_aggregates = {(event.type.partition(".")[0], event.aggregate) for event in handlers}
    ignored = (
        event_type
        for event_type, entry in CATALOG.items()
        if (entry.publisher, entry.event.aggregate) in handled_aggregates
    )
    return frozenset((*(event.type for event in handlers), *ignored))


class UnknownEvents:
    """Requeues inbox events that an older release did not understand and that ``handlers`` can process."""

    def __init__(self, database: Database, handlers: Collection[type[Event]]) -> None:
        self._database = database
        self._types = [event.type for event in handlers]
        self.are_taken_up = asyncio.Event()
        """Set after the first requeue pass. Later events of the same aggregates must not be handled before that."""

    async def run(self) -> None:
        """Periodically requeue the events that an older release skipped, until cancelled.

        One pass is not enough, because processes of the older release can keep running for a while.
        """
        while True:
            await self.requeue()
            self.are_taken_up.set()
            await asyncio.sleep(REQUEUE_INTERVAL_SECONDS)

    async def requeue(self) -> int:
        """Reset the events that an older release did not understand to ``pending``, and return their number."""
        async with self._database.begin() as tx:
            requeued = await tx.rows(
                """
                UPDATE incoming_events
                SET status = 'pending', attempts = 0, next_attempt_at = clock_timestamp(), handled_at = NULL
                WHERE (source, event_id) IN (
                    SELECT source, event_id FROM incoming_events
                    WHERE status = 'done' AND is_understood IS NOT TRUE AND type = ANY (CAST(:types AS text[]))
                    FOR UPDATE SKIP LOCKED)
                RETURNING event_id
                """,
                types=self._types,
            )
            if requeued:
                tx.wakes.add(Topic.INCOMING_EVENTS)
                log.info("kept_events_taken_up", count=len(requeued))
        return len(requeued)
