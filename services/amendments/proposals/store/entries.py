"""SQL queries for changes made without a ballot and for objections to them."""

from collections.abc import Sequence
from datetime import date

from sqlalchemy import bindparam, func, or_, select

from shared.db.transaction import Reader, Transaction
from shared.kernel.actor import Subject
from shared.kernel.time_limits import start_of
from shared.stores.roster.roster import is_annulled, roster_periods

_MEMBERS_ON = select(func.count(roster_periods.c.member_id.distinct())).where(
    roster_periods.c.opened_on <= bindparam("day"),
    or_(roster_periods.c.left_version.is_(None), roster_periods.c.left_at > bindparam("start")),
    ~is_annulled(roster_periods.c.period_id),
)


async def members_on(db: Reader, day: date) -> int:
    """Return the number of organizations that were members on ``day``."""
    count: int = await db.value(_MEMBERS_ON, day=day, start=start_of(day, db.zone))
    return count


async def is_voted_on_since(db: Reader, touched: Sequence[str], day: date) -> bool:
    """Check whether the members decided on any of the ``touched`` provisions or rules after ``day``.

    A decision is a change adopted by a ballot or a meeting, or a ballot that rejected a meeting's change.
    """
    # A ballot closes at midnight, so its last day is the day before the date of ``closed_at``.
    is_decided: bool = await db.value(
        """
        SELECT EXISTS (
            SELECT FROM proposals, LATERAL (SELECT CAST(entry -> 'meeting' ->> 'held_on' AS date) AS held_on) AS meeting
            WHERE (status IN ('adopted', 'promulgated') OR (status = 'rejected' AND held_on IS NOT NULL))
              AND CASE WHEN opened_at IS NULL THEN held_on ELSE CAST(timezone(:zone, closed_at) AS date) - 1 END > :day
              AND CAST(touched AS text[]) && CAST(:touched AS text[]))
        """,
        day=day,
        touched=list(touched),
    )
    return is_decided


async def add_objection(tx: Transaction, proposal_id: str, member_id: str, by: Subject) -> None:
    """Store a member's objection to a proposal. A repeated objection is ignored."""
    await tx.run(
        """
        INSERT INTO objections (proposal_id, period_id, member_id, objected_by, objected_at)
        SELECT :id, period_id, member_id, :by, :now FROM roster_periods
        WHERE member_id = :member_id AND left_version IS NULL
        ON CONFLICT DO NOTHING
        """,
        id=proposal_id,
        member_id=member_id,
        by=str(by),
    )


async def remove_objection(tx: Transaction, proposal_id: str, member_id: str) -> None:
    """Delete a member's objection to a proposal, if there is one."""
    await tx.run(
        "DELETE FROM objections WHERE proposal_id = :id AND member_id = :member_id",
        id=proposal_id,
        member_id=member_id,
    )


async def objectors(db: Reader, proposal_id: str) -> tuple[str, ...]:
    """Return the ids of the members that object to a proposal, excluding those that have since left."""
    rows = await db.rows(
        """
        SELECT member_id FROM objections JOIN roster_periods USING (period_id, member_id)
        WHERE proposal_id = :id AND left_version IS NULL ORDER BY member_id
        """,
        id=proposal_id,
    )
    return tuple(row.member_id for row in rows)
