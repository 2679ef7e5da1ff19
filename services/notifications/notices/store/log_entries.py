"""The core's interface to the public log: queuing entries, and reading the latest checkpoint for webhook messages.

The log itself and its tables are in ``optional/public_log``.
"""

from services.notifications.notices.domain.log_entry import LogEntry
from shared.db.transaction import Reader, Transaction


async def add_log_entries(tx: Transaction, *entries: LogEntry) -> None:
    """Queue entries to be added to the public log at the next checkpoint. Duplicates are ignored."""
    await tx.run(
        """
        INSERT INTO log_entries (name, digest)
        SELECT * FROM unnest(CAST(:names AS text[]), CAST(:digests AS text[])) ON CONFLICT DO NOTHING
        """,
        names=[entry.name for entry in entries],
        digests=[entry.digest for entry in entries],
    )


async def newest_checkpoint(db: Reader) -> str | None:
    """Return the latest signed checkpoint of the public log, or None if the log is not in use."""
    signed: str | None = await db.value("SELECT checkpoint FROM log_state WHERE checkpoint <> ''")
    return signed
