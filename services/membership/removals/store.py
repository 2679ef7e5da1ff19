"""SQL queries that list the service's removals, and find those that a restored database lacks."""

from collections.abc import Collection, Mapping, Sequence
from datetime import datetime

from shared.contracts.membership_officers import OfficerChanged
from shared.contracts.membership_systems import PersonLeft, SystemDisconnected
from shared.db.transaction import AnyRow, Reader, Transaction
from shared.stores.removals import sql_origin_of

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

REDUCED_MANDATES = f"""
    SELECT (
        SELECT min(id) FROM mandates
        WHERE member_id = removed.member_id AND period_id = removed.period_id AND subject = removed.subject
    ) AS id, removed.removed_at AS at, replacement.name || ' · ' || {_MEMBER_NAME} AS label,
    greatest(removed.valid_from, removed.removed_at) AS replaced_from, removed.valid_until AS replaced_until,
    replacement.id AS replacement_id, ARRAY(SELECT unnest(replacement.scopes) ORDER BY 1) AS scopes,
    replacement.reads_all, replacement.valid_until
    FROM mandates AS removed, LATERAL (
        SELECT * FROM mandates AS later
        WHERE later.member_id = removed.member_id AND later.period_id = removed.period_id
          AND later.subject = removed.subject AND later.id > removed.id AND later.valid_from >= removed.removed_at
          AND later.removed_at IS DISTINCT FROM removed.removed_at
        ORDER BY later.valid_from NOT IN (removed.removed_at, removed.valid_from), later.id LIMIT 1
    ) AS replacement
    WHERE removed.kind <> 'legal_representative' AND removed.removed_at <= procedure_now() AND (
        NOT (removed.scopes <@ replacement.scopes OR 'all' = ANY (replacement.scopes))
        OR removed.reads_all AND NOT replacement.reads_all
        OR replacement.valid_until < coalesce(removed.valid_until, 'infinity')
    )
"""  # noqa: S608 - a constant
"""The mandates whose replacement allows less or ends earlier.

The replacement is the mandate that begins in the same place, as after an edit, or else the holder's next appointment.
"""

VOID_CODES = f"""
    SELECT id, coalesce(superseded_at, used_at) AS at, {_MEMBER_NAME} AS label FROM claim_codes AS removed
    WHERE expires_at > procedure_now() AND (superseded_at IS NOT NULL OR EXISTS (
        SELECT FROM mandates AS mandate
        WHERE mandate.member_id = removed.member_id AND mandate.valid_from >= removed.used_at
          AND {_HAS_ENDED_FOR_GOOD}
    ))
"""  # noqa: S608 - constants
"""The codes that were withdrawn or replaced, and the used ones with which a removed person might come back."""

_HAS_LEFT = "departures > 0 AND coalesce(cardinality(roles), 0) = 0 AND only_case IS NULL"
_OFFICER_NAME = "name || ' <' || account || '>'"
_ENTRY_DIGEST = "encode(sha256(convert_to(id || set_as, 'UTF8')), 'hex')"

REMOVED_OFFICERS = f"""
    SELECT id, departures, {_OFFICER_NAME} AS label, coalesce((
        SELECT max(recorded_at) FROM outgoing_events WHERE aggregate_id = officers.id AND type = '{OfficerChanged.type}'
    ), 'epoch') AS at, {_ENTRY_DIGEST} AS entry_digest
    FROM officers WHERE {_HAS_LEFT}
"""  # noqa: S608 - constants

_GRANTS = f"""
    WITH states AS (
        SELECT aggregate_id AS officer_id, sequence, recorded_at, array_remove(
            ARRAY(SELECT jsonb_path_query(data, '$.roles[*]') #>> '{{}}') || (data ->> 'only_case'), NULL
        ) AS permissions
        FROM officers JOIN outgoing_events ON aggregate_id = officers.id AND type = '{OfficerChanged.type}',
        LATERAL (SELECT CAST(body AS jsonb) -> 'data') AS event (data)
    ), changes AS (
        SELECT *, lag(permissions, 1, '{{}}') OVER (PARTITION BY officer_id ORDER BY sequence) AS previous FROM states
    )
    SELECT officer_id, permission, recorded_at AS granted_at, (
        SELECT min(later.recorded_at) FROM states AS later
        WHERE later.officer_id = changes.officer_id AND later.sequence > changes.sequence
          AND permission <> ALL (later.permissions)
    ) AS lost_at
    FROM changes, unnest(permissions) AS permission WHERE permission <> ALL (previous)
"""  # noqa: S608 - a constant
"""When each officer received and lost each role or only case. These events are never deleted."""

LOST_ROLES = f"""
    SELECT id, lost_at AS at, {_OFFICER_NAME} AS label, permission, granted_at, {_ENTRY_DIGEST} AS entry_digest
    FROM officers JOIN ({_GRANTS}) AS grants ON officer_id = id
    WHERE lost_at IS NOT NULL AND NOT ({_HAS_LEFT})
"""  # noqa: S608 - constants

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


_UNENDED_MANDATES = f"""
    SELECT held.id, held.member_id, listed.id AS listed_id
    FROM unnest(CAST(:ids AS text[]), CAST(:times AS timestamptz[])) AS ended (id, at)
    JOIN mandates AS listed ON listed.id = ended.id
    JOIN mandates AS held ON held.member_id = listed.member_id AND held.period_id = listed.period_id
     AND held.subject = listed.subject
     AND ({sql_origin_of("held.id")} = {sql_origin_of("listed.id")} OR held.valid_from < ended.at)
    WHERE coalesce(least(held.valid_until, held.removed_at) > :now, true)
    ORDER BY held.valid_from, held.id
"""  # noqa: S608 - constants


async def unended_mandates(tx: Transaction, ended_at: Mapping[str, datetime]) -> Sequence[AnyRow]:
    """Return the ``id``, ``member_id`` and ``listed_id`` of each mandate that must end, the earliest first.

    These are the listed mandates, and those of their holders that began before the listed end. The list cannot have
    the id of an edit that an earlier restore had lost, or of a mandate that it has reduced.
    """
    return await tx.rows(_UNENDED_MANDATES, ids=list(ended_at), times=list(ended_at.values()))


async def reducible_mandates(tx: Transaction, first_ids: Mapping[str, str]) -> Sequence[AnyRow]:
    """Return the ``id`` and ``member_id`` of each unended mandate, with its holder's later ``replacement_ids``.

    ``first_ids`` has the holder's first mandate by replacement id. Replacements that the database has are left out.
    """
    return await tx.rows(
        """
        SELECT held.id, held.member_id, array_agg(listed.replacement_id) AS replacement_ids
        FROM unnest(CAST(:replacement_ids AS text[]), CAST(:first_ids AS text[])) AS listed (replacement_id, first_id)
        JOIN mandates AS first ON first.id = listed.first_id
        JOIN mandates AS held ON held.member_id = first.member_id AND held.period_id = first.period_id
         AND held.subject = first.subject AND held.id < listed.replacement_id
        WHERE held.kind <> 'legal_representative' AND coalesce(least(held.valid_until, held.removed_at) > :now, true)
          AND NOT EXISTS (SELECT FROM mandates WHERE id = listed.replacement_id)
        GROUP BY held.id ORDER BY held.valid_from, held.id
        """,
        replacement_ids=list(first_ids),
        first_ids=list(first_ids.values()),
    )


_PERMISSION_CHANGES = f"""
    SELECT permission, max(coalesce(lost_at, granted_at)) AS at FROM ({_GRANTS}) AS grants
    WHERE officer_id = :id GROUP BY permission
"""  # noqa: S608 - constants


async def permissions_changed_at(db: Reader, officer_id: str) -> dict[str, datetime]:
    """Return when an officer last received or lost each role or only case."""
    rows = await db.rows(_PERMISSION_CHANGES, id=officer_id)
    return {row.permission: row.at for row in rows}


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
