"""SQL queries that list the service's removals, and find those that a restored database lacks."""

from collections.abc import Collection

from shared.db.transaction import Reader

BLOCKED_TEXTS = """
    SELECT id, CAST(block ->> 'blocked_at' AS timestamptz) AS at, content #>> '{title,zh}' AS label
    FROM circulars, jsonb_array_elements(CAST(blocked AS jsonb)) AS block
    WHERE block ->> 'document_id' IS NULL
"""

BLOCKED_FILES = """
    SELECT block ->> 'document_id' AS id, CAST(block ->> 'blocked_at' AS timestamptz) AS at,
           (content #>> '{title,zh}') || ' · ' || (block ->> 'file_name') AS label
    FROM circulars, jsonb_array_elements(CAST(blocked AS jsonb)) AS block
    WHERE block ->> 'document_id' IS NOT NULL
"""

PETITIONS_IN_ERROR = (
    "SELECT id, updated_at AS at, title AS label FROM petitions WHERE status = 'in_error'"
)

STOPPED_WEBHOOKS = """
    SELECT id, stopped_at AS at, id AS label FROM webhook_endpoints
    WHERE status = 'disabled' AND stopped_at IS NOT NULL
    UNION ALL
    SELECT id, at, id FROM (
        SELECT substring(resource FROM '[^/]+$') AS id, at FROM acts WHERE operation = 'delete_endpoint'
    ) AS deleted
"""
"""The stopped endpoints, and the deleted ones, of which only the audit log knows."""


async def circulars_of_files(db: Reader, document_ids: Collection[str]) -> dict[str, str]:
    """Return the circular id of each of these files that exists, by document id."""
    rows = await db.rows(
        "SELECT id, circular_id FROM circular_documents WHERE id = ANY (:ids)",
        ids=list(document_ids),
    )
    return {row.id: row.circular_id for row in rows}
