"""SQL queries that list the service's removals, and find those that a restored database lacks."""

from collections.abc import Collection

from shared.contracts.membership_officers import OfficerChanged
from shared.contracts.membership_systems import PersonLeft, SystemDisconnected
from shared.db.transaction import Reader, Transaction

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
        SELECT json_array_elements_text(CAST(body AS json) #> '{{data,keep_webhooks}}') FROM outgoing_events
        WHERE aggregate_id = removed.id AND type IN ('{PersonLeft.type}', '{SystemDisconnected.type}')
    ) AS keep_webhooks
    FROM (SELECT * FROM mandates AS mandate WHERE {_HAS_ENDED_FOR_GOOD}) AS removed
"""  # noqa: S608 - constants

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
    ), 'epoch') AS at
    FROM officers WHERE departures > 0 AND coalesce(cardinality(roles), 0) = 0 AND only_case IS NULL
"""  # noqa: S608 - a constant

REJECTED_NAMES = f"""
    SELECT id, decided_at AS at, {_MEMBER_NAME} AS label FROM declared_names AS removed WHERE status = 'rejected'
"""  # noqa: S608 - a constant


async def members_of_unended_mandates(tx: Transaction, ids: Collection[str]) -> dict[str, str]:
    """Return the member id of each of these mandates that is not over, by mandate id, the earliest mandate first."""
    rows = await tx.rows(
        """
        SELECT id, member_id FROM mandates
        WHERE id = ANY (:ids) AND coalesce(least(valid_until, removed_at) > :now, true)
        ORDER BY valid_from, id
        """,
        ids=list(ids),
    )
    return {row.id: row.member_id for row in rows}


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
