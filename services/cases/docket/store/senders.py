"""Queries on the people who reported by letter or telephone."""

from services.cases.docket.domain.reporters import PostalSender
from shared.db.transaction import Transaction


async def senders_in(
    tx: Transaction, file_id: str, source_id: str | None
) -> dict[str, PostalSender]:
    """Return the postal senders of the reports in a case file and in the file of ``source_id``, keyed by report id."""
    rows = await tx.rows(
        """
        SELECT s.matter_id, s.name, s.postal_address FROM senders AS s JOIN matters AS m ON m.id = s.matter_id
        WHERE m.file_id IN (:file, (SELECT file_id FROM matters WHERE id = :source))
        """,
        file=file_id,
        source=source_id,
    )
    return {row.matter_id: PostalSender(row.name, row.postal_address) for row in rows}


async def reported_in_file_of(tx: Transaction, matter_id: str) -> set[str]:
    """Return the units that were reported in any matter of the same case file as ``matter_id``."""
    rows = await tx.rows(
        """
        SELECT p.holder FROM participants AS p JOIN matters AS m ON m.id = p.matter_id
        WHERE p.capacity = 'reported' AND m.file_id = (SELECT file_id FROM matters WHERE id = :id)
        """,
        id=matter_id,
    )
    return {row.holder for row in rows}
