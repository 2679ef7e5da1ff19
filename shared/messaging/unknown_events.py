"""Events that a release did not understand. They are kept, and a release that knows their types handles them.

During an upgrade, and after the way back, events of a later release reach an earlier one. It cannot let the later events of
their aggregates wait, so it settles them, but marks them as not understood.
"""

import asyncio
from collections.abc import Collection
from pathlib import Path

from shared.contracts.base import Event
from shared.contracts.catalog import CATALOG
from shared.db.database import Database
from shared.db.wakeups import Topic
from shared.logs import get_logger

log = get_logger(__name__)

AGAIN_SECONDS = 60.0

FIRST_TYPES = Path(__file__).with_name("first_types.txt").read_text("utf-8").split()
"""What all releases understand. The first ones do not mark events, so of other types nobody knows whether they did.

Such an event is handled again. So handlers for types that are not in this list must have no second effect.
"""


def understood_types(handlers: Collection[type[Event]]) -> frozenset[str]:
    """The event types that a service with these ``handlers`` understands.

    It also gets, and ignores, the other events of the same aggregates. If it gets those of another aggregate, a later
    release has asked for them, and has an event handler.
    """
    heard = {(event.type.partition(".")[0], event.aggregate) for event in handlers}
    ignored = (t for t, e in CATALOG.items() if (e.publisher, e.event.aggregate) in heard)
    return frozenset((*(event.type for event in handlers), *ignored))


class UnknownEvents:
    """Lets the handler have the events that were kept for a release with these ``handlers``."""

    def __init__(self, database: Database, handlers: Collection[type[Event]]) -> None:
        self._database = database
        self._types = [event.type for event in handlers]
        self.are_taken_up = asyncio.Event()
        """Set after the first look. Only then may later events of the same aggregates be handled."""

    async def run(self) -> None:
        """Look for kept events until cancelled, because processes of the earlier release can still run for a while."""
        while True:
            await self.take_up()
            self.are_taken_up.set()
            await asyncio.sleep(AGAIN_SECONDS)

    async def take_up(self) -> int:
        """Let the kept events wait for the handler again. Returns their number."""
        async with self._database.begin() as tx:
            taken = await tx.rows(
                """
                UPDATE incoming_events
                SET status = 'pending', attempts = 0, next_attempt_at = clock_timestamp(), handled_at = NULL
                WHERE (source, event_id) IN (
                    SELECT source, event_id FROM incoming_events
                    WHERE status = 'done' AND is_understood IS NOT TRUE AND type = ANY (CAST(:types AS text[]))
                      AND (NOT is_understood OR type <> ALL (CAST(:first AS text[])))
                    FOR UPDATE SKIP LOCKED)
                RETURNING event_id
                """,
                types=self._types,
                first=FIRST_TYPES,
            )
            if taken:
                tx.wakes.add(Topic.INCOMING_EVENTS)
                log.info("kept_events_taken_up", count=len(taken))
        return len(taken)
