"""SQL queries that list the service's removals, and find those that a restored database lacks."""

from collections.abc import Collection, Sequence
from datetime import datetime

from services.cases.docket.domain.procedures import PROCEDURES
from shared.db.transaction import AnyRow, Reader
from shared.kernel.actor import Subject

BLOCKED_RESULTS = """
    SELECT case_id AS id, blocked_at AS at, published_at, 'V-' || to_char(number, 'FM000000') AS label
    FROM results WHERE blocked_at IS NOT NULL
"""

ERASED_DOCUMENTS = (
    "SELECT id, erased_at AS at, id AS label FROM documents WHERE erased_at IS NOT NULL"
)

RECUSALS = f"""
    SELECT id, since AS at, encode(sha256(convert_to(id || subject, 'UTF8')), 'hex') AS person_digest,
        unit AS member_id, ARRAY(SELECT id FROM matters WHERE file_id = recusals.file_id ORDER BY id) AS matter_ids,
        kinds AS matter_kinds, lifted_at IS NOT NULL AS is_lifted,
        coalesce(
            (SELECT name || ' <' || account || '>' FROM officers WHERE subject = recusals.subject),
            substr(subject, strpos(subject, ' ') + 1)
        ) AS label
    FROM recusals WHERE unit IS NULL OR cardinality(kinds) = {len(PROCEDURES)}
"""  # noqa: S608 - a constant
"""The recusals that were declared, or caused by a challenge. The label omits the unit and the case.

Those caused by an assignment would show in the unencrypted list that a unit has a matter. A restore loses the
assignment too, and the next one recuses its officer again.
"""

CHALLENGED_MEDIATORS = """
    SELECT matter_id AS id, until AS at, matter_id AS label,
        encode(sha256(convert_to(matter_id || holder, 'UTF8')), 'hex') AS person_digest
    FROM participants WHERE capacity = 'mediator' AND EXISTS (
        SELECT FROM docket_entries WHERE matter_id = participants.matter_id AND action = 'challenge' AND entered_at = until
    )
"""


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


async def recusal_ids(db: Reader) -> list[str]:
    """Return the ids of all recusals, including the lifted ones."""
    return [row.id for row in await db.rows("SELECT id FROM recusals")]


async def known_staff(db: Reader) -> list[Subject]:
    """Return everybody who is known to be or to have been an officer, also with an external identity provider."""
    rows = await db.rows(
        """
        SELECT subject FROM officers UNION SELECT subject FROM sign_ins UNION SELECT subject FROM recusals
        UNION SELECT subject FROM docket_entries WHERE subject IS NOT NULL AND member_id IS NULL
        """
    )
    return [Subject.parse(row.subject) for row in rows]


async def case_files_among(db: Reader, matter_ids: Collection[str]) -> list[str]:
    """Return the ids of those of the matters that exist and have not joined another case's file."""
    rows = await db.rows(
        "SELECT id FROM matters WHERE id = ANY (:ids) AND id = file_id ORDER BY id",
        ids=list(matter_ids),
    )
    return [row.id for row in rows]


async def mediator_from_before(db: Reader, dispute_id: str, at: datetime) -> Subject | None:
    """Return a dispute's present mediator, unless they took it, or took it again, at or after ``at``."""
    holder = await db.value(
        """
        SELECT holder FROM participants
        WHERE matter_id = :id AND capacity = 'mediator' AND until IS NULL AND :at > ALL (history || since)
        """,
        id=dispute_id,
        at=at,
    )
    return Subject.parse(holder) if holder else None
