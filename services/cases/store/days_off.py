"""Finds the deadlines that end on a day off."""

from collections.abc import Sequence
from datetime import date

from shared.db.work import Work


async def matters_ending_on(work: Work, days: Sequence[date]) -> list[str]:
    """The ids of the matters with a running deadline whose last day is one of ``days``."""
    rows = await work.rows(
        """
        SELECT DISTINCT matter_id FROM deadlines
        WHERE met_at IS NULL AND missed_at IS NULL AND due_on = ANY(CAST(:days AS date[]))
        ORDER BY matter_id
        """,
        days=days,
    )
    return [row.matter_id for row in rows]
