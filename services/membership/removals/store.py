"""SQL queries that list the service's removals, and find those that a restored database lacks."""

from collections.abc import Collection, Mapping, Sequence
from datetime import datetime

from shared.contracts.membership_officers import OfficerChanged
from shared.contracts.membership_systems import PersonLeft, SystemDisconnected
from shared.db.transaction import AnyRow, Reader, Transaction

_MEMBER_NAME = """(
    SELECT legal_name_zh FROM particulars WHERE member_id = removed.member_id
    ORDER BY valid_from DESC, entered_version DESC LIMIT 1
)"""

_HAS_ENDED_FOR_GOOD = """
    mandate.removed_at <= procedure_now() AND NOT EXISTS (
        SELECT FROM mandates AS other
        WHERE other.member_id = mandate.member_id AND other.subject = mandate.subject
          AND (other.period_id = mandate.period_id OR other.valid_from >= mandate.valid_from)
          AND coalesce(least(other.valid_until, other.removed_at) > procedure_now(), true)
    )
"""
"""The condition that a mandate has ended, and was not replaced by another of its holder, as an edit does."""

ENDED_MANDATES = f"""
    SELECT id, removed_at AS at, name || ' · ' || {_MEMBER_NAME} AS label, ARRAY(
        SELECT DISTINCT json_array_elements_text(CAST(body AS json) #> '{{data,keep_webhooks}}')
        FROM mandates AS held JOIN outgoing_events ON aggregate_id = held.id
        WHERE held.member_id = removed.member_id AND held.subject = removed.subject
          AND type IN ('{PersonLeft.type}', '{SystemDisconnected.type}')
        ORDER BY 1
    ) AS keep_webhooks
    FROM (SELECT * FROM mandates AS mandate WHERE {_HAS_ENDED_FOR_GOOD}) AS removed
"""  # noqa: S608 - constants
"""Each of a holder's mandates names the kept webhooks, because a backup may have the one from before an edit."""

VOID_CODES = f"""
    SELECT id, coalesce(superseded_at, used_at) AS at, {_MEMBER_NAME} AS label FROM claim_codes AS removed
    WHERE expires_at > procedure_now() AND (superseded_at IS NOT NULL OR EXISTS (
        SELECT FROM mandates AS mandate
        WHERE mandate.member_id = removed.member_id AND mandate.valid_from >= removed.used_at
          AND {_HAS_ENDED_FOR_GOOD}
    ))
"""  # noqa: S608 - constants
"""The codes that were withdrawn or replaced, and the used ones with which a removed person might come back."""

REMOVED_OFFICERS = f"""
    SELECT id, departures, name || ' <' || account || '>' AS label, coalesce((
        SELECT max(recorded_at) FROM outgoing_events WHERE aggregate_id = officers.id AND type = '{OfficerChanged.type}'
    ), 'epoch') AS at, encode(sha256(convert_to(id || set_as, 'UTF8')), 'hex') AS entry_digest
    FROM officers WHERE departures > 0 AND coalesce(cardinality(roles), 0) = 0 AND only_case IS NULL
"""  # noqa: S608 - a constant

REJECTED_NAMES = f"""
    SELECT id, coalesce(decided_at, declared_at) AS at, {_MEMBER_NAME} AS label
    FROM declared_names AS removed WHERE status = 'rejected'
"""  # noqa: S608 - a constant

DELETED_DOCUMENTS = """
    SELECT id, at, id AS label FROM (
        SELECT substring(resource FROM '[^/]+$') AS id, at FROM acts WHERE operation = 'delete_application_document'
    ) AS deleted
"""
"""The documents that applicants have deleted, of which only the audit log knows."""


async def unended_mandates(tx: Transaction, ended_at: Mapping[str, datetime]) -> Sequence[AnyRow]:
    """Return the ``id``, ``member_id`` and ``listed_id`` of each mandate that must end, the earliest first.

    These are the listed mandates, and those of their holders that began before the listed end. The list cannot have
    the id of an edit that an earlier restore had lost.
    """
    return await tx.rows(
        """
        SELECT held.id, held.member_id, listed.id AS listed_id
        FROM unnest(CAST(:ids AS text[]), CAST(:times AS timestamptz[])) AS ended (id, at)
        JOIN mandates AS listed ON listed.id = ended.id
        JOIN mandates AS held ON held.member_id = listed.member_id AND held.period_id = listed.period_id
         AND held.subject = listed.subject AND (held.id = listed.id OR held.valid_from < ended.at)
        WHERE coalesce(least(held.valid_until, held.removed_at) > :now, true)
        ORDER BY held.valid_from, held.id
        """,
        ids=list(ended_at),
        times=list(ended_at.values()),
    )


async def void_codes(tx: Transaction, ids: Collection[str]) -> dict[str, str]:
    """Invalidate those of the codes that are still valid, and return their member ids by code id."""
    rows = await tx.rows(
        """
        UPDATE claim_codes SET superseded_at = :now
        WHERE id = ANY (:ids) AND used_at IS NULL AND superseded_at IS NULL AND expires_at > :now
        RETURNING id, member_id
        """,
        ids=list(ids),
    )
    return {row.id: row.member_id for row in rows}


async def unchecked_names(db: Reader, ids: Collection[str]) -> list[str]:
    """Return those of the ids whose declared name awaits a registrar's check, oldest first."""
    rows = await db.rows(
        "SELECT id FROM declared_names WHERE id = ANY (:ids) AND status = 'unchecked' ORDER BY id",
        ids=list(ids),
    )
    return [row.id for row in rows]


async def delete_documents(tx: Transaction, ids: Collection[str]) -> set[str]:
    """Delete these documents of applications with their content, and return the ids of those that existed."""
    rows = await tx.rows(
        "DELETE FROM application_documents WHERE id = ANY (:ids) RETURNING id", ids=list(ids)
    )
    return {row.id for row in rows}
