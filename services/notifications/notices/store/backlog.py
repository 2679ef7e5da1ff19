"""Queries for the events of membership that wait in the event inbox, and that a notice must not overtake.

An event that has failed or follows a gap does not count, and neither do those behind it, because they can take days.
"""

from shared.db.transaction import Reader
from shared.stores.roster.changes import ROSTER_EVENTS

_BACKLOG = """
    SELECT FROM incoming_events AS e JOIN incoming_aggregates AS a USING (source, aggregate_id)
    WHERE source = 'membership' AND e.status = 'pending' AND substr(e.event_id, 5) < :before AND (
        SELECT head.attempts = 0 AND head.follows <= a.handled FROM incoming_events AS head
        WHERE head.source = e.source AND head.aggregate_id = e.aggregate_id AND head.status = 'pending'
        ORDER BY head.sequence LIMIT 1)
"""
_HAS_EVENTS = f"SELECT EXISTS ({_BACKLOG})"
_HAS_REGISTER_CHANGES = f"""
    SELECT EXISTS ({_BACKLOG} AND e.type = ANY (:types) AND (
        SELECT version > coalesce((SELECT watermark FROM roster_state), 0)
               AND NOT EXISTS (SELECT FROM roster_arrivals WHERE register_version = version)
        FROM CAST(CAST(e.body AS json) -> 'data' ->> 'register_version' AS integer) AS version))
"""  # noqa: S608 - only a constant is inserted


async def has_older_events(db: Reader, id: str) -> bool:
    """Check whether events wait that are older than ``id``. They may bring contact addresses and representatives."""
    return bool(await db.value(_HAS_EVENTS, before=_time_part(id)))


async def has_older_register_changes(db: Reader, id: str) -> bool:
    """Check whether register changes wait that are older than ``id``.

    Those of the current batch are still pending, but the roster has applied or buffered them.
    """
    types = [event.type for event in ROSTER_EVENTS]
    return bool(await db.value(_HAS_REGISTER_CHANGES, before=_time_part(id), types=types))


def _time_part(id: str) -> str:
    """Return an id without its prefix. The rest sorts by creation time."""
    return id.partition("_")[2]
