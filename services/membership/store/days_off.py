"""Finds the terms that end on a day off."""

from collections.abc import Sequence
from datetime import date

from shared.db.work import Work


async def applications_ending_on(work: Work, days: Sequence[date]) -> list[str]:
    """The ids of the applications whose review or signature has one of ``days`` as its last day."""
    rows = await work.rows(
        """
        SELECT id FROM applications
        WHERE CASE status WHEN 'submitted' THEN review_due_on WHEN 'approved' THEN signature_due_on END
              = ANY(CAST(:days AS date[]))
        ORDER BY id
        """,
        days=days,
    )
    return [row.id for row in rows]


async def members_ending_after(work: Work, days: Sequence[date]) -> list[str]:
    """The ids of the members with an ending on the day after one of ``days``."""
    rows = await work.rows(
        """
        SELECT DISTINCT member_id FROM endings
        WHERE outcome IS NULL AND effective_on - 1 = ANY(CAST(:days AS date[])) ORDER BY member_id
        """,
        days=days,
    )
    return [row.member_id for row in rows]
