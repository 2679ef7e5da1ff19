"""SQL queries for clearance certificates, which are immutable."""

from typing import Any

from sqlalchemy import Row, bindparam, select

from services.cases.optional.clearances.domain import UnitViolationRecord
from services.cases.optional.clearances.errors import ClearanceUnknown
from services.cases.optional.clearances.tables import clearances
from shared.db.pagination import paginated
from shared.db.transaction import Reader, Transaction
from shared.kernel.errors import NotFound

UNIT_CLEARANCES = paginated(
    select(clearances).where(clearances.c.member_id == bindparam("member_id")),
    clearances.c.id,
    descending=True,
)


async def get_violation_record(db: Reader, member_id: str) -> UnitViolationRecord:
    """Return a current or former member's latest names, its identifiers, and whether a published breach stands.

    Raises ``NotFound`` if there is no such member.
    """
    row = await db.row(
        """
        SELECT p.member_id, p.legal_name_zh, p.legal_name_en,
               ARRAY(SELECT identifier FROM unit_identifiers WHERE member_id = p.member_id),
               EXISTS (SELECT FROM results AS r WHERE r.member_id = p.member_id
                 AND r.edition = (SELECT max(edition) FROM results WHERE number = r.number))
        FROM roster_particulars AS p
        WHERE p.member_id = :member_id ORDER BY p.entered_version DESC LIMIT 1
        """,
        member_id=member_id,
    )
    if row is None:
        raise NotFound
    return UnitViolationRecord(*row)


async def add_clearance(tx: Transaction, clearance_id: str, member_id: str, original: str) -> None:
    """Store a clearance certificate. ``original`` is its canonical JSON."""
    row = {"id": clearance_id, "member_id": member_id, "original": original, "issued_at": tx.now}
    await tx.add(clearances, row)


async def get_clearance(db: Reader, member_id: str, clearance_id: str) -> Row[Any]:
    """Return the row of one of the unit's clearance certificates, or raise ``NotFound``."""
    row = await db.row(
        "SELECT original, issued_at FROM clearances WHERE id = :id AND member_id = :member_id",
        id=clearance_id,
        member_id=member_id,
    )
    if row is None:
        raise NotFound
    return row


async def get_clearance_by_id(db: Reader, clearance_id: str) -> Row[Any]:
    """Return the row of any unit's clearance certificate, or raise ``ClearanceUnknown``."""
    row = await db.row("SELECT original, issued_at FROM clearances WHERE id = :id", id=clearance_id)
    if row is None:
        raise ClearanceUnknown
    return row
