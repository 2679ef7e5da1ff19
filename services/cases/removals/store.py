"""SQL queries that list the service's removals, and find those that a restored database lacks."""

from collections.abc import Collection, Sequence

from shared.db.transaction import AnyRow, Reader

BLOCKED_RESULTS = """
    SELECT case_id AS id, blocked_at AS at, published_at, 'V-' || to_char(number, 'FM000000') AS label
    FROM results WHERE blocked_at IS NOT NULL
"""

ERASED_DOCUMENTS = (
    "SELECT id, erased_at AS at, id AS label FROM documents WHERE erased_at IS NOT NULL"
)


async def unblocked_editions(db: Reader, case_ids: Collection[str]) -> Sequence[AnyRow]:
    """Return the editions of these cases' results that still have their text."""
    return await db.rows(
        """
        SELECT case_id, number, edition, published_at FROM results
        WHERE case_id = ANY (:ids) AND blocked_at IS NULL
        """,
        ids=list(case_ids),
    )


async def unerased_documents(db: Reader, ids: Collection[str]) -> set[str]:
    """Return those of the ids whose document still has its content."""
    rows = await db.rows(
        "SELECT id FROM documents WHERE id = ANY (:ids) AND erased_at IS NULL", ids=list(ids)
    )
    return {row.id for row in rows}
