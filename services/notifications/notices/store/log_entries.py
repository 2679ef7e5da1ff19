"""Where the core touches the public log: it hands in entries, and its messages carry the newest checkpoint.

The log and its tables are in ``optional/public_log``.
"""

from services.notifications.notices.domain.log_entry import LogEntry
from shared.db.transaction import Reader, Transaction


async def enter(tx: Transaction, *entries: LogEntry) -> None:
    """Add entries to those that the next checkpoint takes into the log. An entry that exists is ignored."""
    await tx.run(
        """
        INSERT INTO log_entries (name, digest)
        SELECT * FROM unnest(CAST(:names AS text[]), CAST(:digests AS text[])) ON CONFLICT DO NOTHING
        """,
        names=[entry.name for entry in entries],
        digests=[entry.digest for entry in entries],
    )


async def newest_checkpoint(db: Reader) -> str | None:
    """The newest checkpoint. None if the log is not in use."""
    signed: str | None = await db.value("SELECT checkpoint FROM log_state WHERE checkpoint <> ''")
    return signed
