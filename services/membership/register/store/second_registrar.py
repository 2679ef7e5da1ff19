"""SQL queries for register entries that are pending a second registrar's approval, and for conflicts of interest.

The entries are corrections, mandate revocations, terminations and claim codes.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime

from sqlalchemy import text

from services.membership.register.store.periods import is_superseded
from shared.db.rows import from_rows
from shared.db.transaction import Reader
from shared.kernel.actor import Subject
from shared.stores.officers.disclaimers import disclaimed_by

_CONFLICTS = f"""
    SELECT m.member_id FROM mandates m JOIN periods p ON p.id = m.period_id
    WHERE m.subject = :officer
      AND coalesce(least(m.valid_until, m.removed_at), 'infinity') > coalesce(p.ended_at, procedure_now())
      AND (p.ending_id IS NULL OR NOT {is_superseded("p")})
      AND m.member_id NOT IN ({disclaimed_by(":officer")})
"""  # noqa: S608 - a constant


async def conflicts_of_interest(db: Reader, officer: Subject) -> frozenset[str]:
    """Return the ids of the units for which an officer has a conflict of interest.

    These are the units for which the officer holds a mandate, will hold one, or held one when the unit left, and
    has not disclaimed it.
    """
    rows = await db.rows(_CONFLICTS, officer=str(officer))
    return frozenset(row.member_id for row in rows)


async def units_with_unreleased_codes(db: Reader, batch_id: str) -> list[str]:
    """Return the ids of the units whose claim codes in this batch still await a second registrar's approval."""
    rows = await db.rows(
        "SELECT member_id FROM claim_codes WHERE batch_id = :batch_id AND released_by IS NULL AND superseded_at IS NULL",
        batch_id=batch_id,
    )
    return [row.member_id for row in rows]


async def unreleased_batches_for(db: Reader, units: Sequence[str]) -> frozenset[str]:
    """Return the ids of the batches with a claim code for one of ``units`` that still awaits a second registrar's
    approval.
    """
    rows = await db.rows(
        "SELECT batch_id FROM claim_codes WHERE member_id = ANY(:units) AND released_by IS NULL AND superseded_at IS NULL",
        units=list(units),
    )
    return frozenset(row.batch_id for row in rows)


@dataclass(frozen=True, slots=True)
class EntryAwaitingApproval:
    """A register entry that is pending a second registrar's approval. ``units`` holds the ids of the affected units."""

    path: str
    since: datetime
    units: list[str]
    entered_by: str
    legal_name_zh: str | None
    legal_name_en: str | None


_AWAITS_REVOCATION = """
    {0}.revocation IS NOT NULL AND coalesce(least({0}.valid_until, {0}.removed_at), 'infinity') > procedure_now()
"""
_WAITING_ENTRIES = text(
    f"""
    WITH entries AS (
        SELECT 'members/' || id AS path, updated_at AS since, ARRAY[id, correction ->> 'exchanged_with']::text[] AS units, id AS named,
               concat(correction #>> '{{entered_by,issuer}}', ' ', correction #>> '{{entered_by,sub}}') AS entered_by
        FROM members WHERE correction IS NOT NULL
      UNION ALL
        SELECT 'members/' || u.id || '/representatives/' || m.id, u.updated_at, ARRAY[u.id::text], u.id,
               concat(m.revocation #>> '{{entered_by,issuer}}', ' ', m.revocation #>> '{{entered_by,sub}}')
        FROM mandates m JOIN periods p ON p.id = m.period_id JOIN members u ON u.id = m.member_id
        WHERE {_AWAITS_REVOCATION.format("m")} AND NOT p.is_joined
          AND NOT EXISTS (SELECT FROM endings WHERE id = p.ending_id AND entered_by_mistake)
          AND NOT EXISTS (
            SELECT FROM mandates first
            WHERE first.member_id = m.member_id AND first.period_id = m.period_id AND first.subject = m.subject
              AND first.valid_from <= procedure_now() AND first.valid_from < m.valid_from
              AND {_AWAITS_REVOCATION.format("first")})
      UNION ALL
        SELECT 'endings/' || e.id, e.announced_at, ARRAY[e.member_id, e.successor_id]::text[], e.member_id,
               concat(who ->> 'issuer', ' ', who ->> 'sub')
        FROM endings e LEFT JOIN periods p ON p.ending_id = e.id,
             LATERAL coalesce(e.reversal -> 'entered_by', e.entered_by) AS who
        WHERE e.outcome IS NULL AND CASE
            WHEN p.id IS NULL THEN e.confirmed_by IS NULL AND (e.entered_by IS NOT NULL OR json_array_length(e.objections) > 0)
            ELSE e.reversal IS NOT NULL
                 AND NOT {is_superseded("p")}
                 AND NOT EXISTS (SELECT FROM endings moot WHERE moot.member_id = e.member_id AND moot.kind = 'cancelled'
                                 AND moot.outcome = 'moot' AND moot.settled_at >= p.ended_at)
        END
      UNION ALL
        SELECT 'claim-codes/' || batch_id, min(issued_at), array_agg(member_id::text),
               CASE WHEN count(*) = 1 THEN min(member_id) END, min(issued_by)
        FROM claim_codes c
        WHERE released_by IS NULL AND superseded_at IS NULL AND expires_at > procedure_now()
        GROUP BY batch_id HAVING EXISTS (SELECT FROM claim_codes opened WHERE opened.id = c.batch_id)
    )
    SELECT entries.*, names.* FROM entries LEFT JOIN LATERAL (
        SELECT legal_name_zh, legal_name_en FROM particulars WHERE member_id = named AND NOT is_pending
        ORDER BY valid_from DESC, entered_version DESC LIMIT 1
    ) names ON true
    """  # noqa: S608 - only constants are inserted
)


async def waiting_entries(db: Reader) -> list[EntryAwaitingApproval]:
    """Return all register entries that are pending a second registrar's approval.

    Each has its API ``path``, the time ``since`` which it has been pending, the affected ``units``, and its author's
    subject as text (``entered_by``). The names are those of the first unit, or None for a batch of several claim codes.
    """
    return from_rows(EntryAwaitingApproval, await db.rows(_WAITING_ENTRIES))
