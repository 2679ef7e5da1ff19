"""Queries on changes without a ballot and on objections to them."""

from collections.abc import Sequence
from datetime import date

from shared.db.transaction import Reader, Transaction
from shared.kernel.actor import Subject
from shared.kernel.terms import start_of


async def members_on(db: Reader, day: date) -> int:
    """The number of units that were members on a day."""
    count: int = await db.value(
        """
        SELECT count(DISTINCT member_id) FROM roster_periods
        WHERE opened_on <= :day AND (left_version IS NULL OR left_at > :start)
        """,
        day=day,
        start=start_of(day, db.zone),
    )
    return count


async def is_voted_on_since(db: Reader, touched: Sequence[str], day: date) -> bool:
    """Whether a ballot or a meeting after a day has changed one of these provisions or rules, or a ballot has refused a meeting's change."""
    found: bool = await db.value(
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
    return found


async def add_objection(tx: Transaction, proposal_id: str, member_id: str, by: Subject) -> None:
    """Store the objection of a member. A second one changes nothing."""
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
    """Delete the objection of a member, if it has one."""
    await tx.run(
        "DELETE FROM objections WHERE proposal_id = :id AND member_id = :member_id",
        id=proposal_id,
        member_id=member_id,
    )


async def objectors(db: Reader, proposal_id: str) -> tuple[str, ...]:
    """The members that object. A unit that has left since does not count."""
    rows = await db.rows(
        """
        SELECT member_id FROM objections JOIN roster_periods USING (period_id, member_id)
        WHERE proposal_id = :id AND left_version IS NULL ORDER BY member_id
        """,
        id=proposal_id,
    )
    return tuple(row.member_id for row in rows)
