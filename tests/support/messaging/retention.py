"""Runs the retention job on the outbox of a running service."""

from sqlalchemy import text

from shared.db.database import Database
from shared.db.retention import delete_old_rows
from tests.support.eventually import eventually


async def delete_old_events(database: Database) -> int:
    """Delete the events that are not retained, as if they were old, and return the number of deleted rows.

    This first waits until all events are published, because updating rows that the relay holds can deadlock.
    """

    async def is_published() -> bool:
        async with database.begin() as tx:
            waiting = "SELECT count(*) = 0 FROM outgoing_events WHERE published_at IS NULL"
            return bool(await tx.value(text(waiting)))

    await eventually(is_published)
    async with database.begin() as tx:
        await tx.run(text("UPDATE outgoing_events SET published_at = '2000-01-01'"))
        return await delete_old_rows(tx)
