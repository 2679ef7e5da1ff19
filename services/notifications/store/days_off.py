"""The last days of acknowledgements that fall on a day off."""

from collections.abc import Sequence
from datetime import date

from services.notifications.domain.notice import CIRCULAR_ISSUED
from shared.db.work import Work


async def circulars_ending_on(work: Work, days: Sequence[date]) -> list[str]:
    """The ids of the issued circulars that are to be acknowledged by one of ``days``."""
    rows = await work.rows(
        """
        SELECT about_id FROM notices
        WHERE kind = :kind AND CAST(acknowledge_by ->> 'on' AS date) = ANY(CAST(:days AS date[]))
        ORDER BY about_id
        """,
        kind=CIRCULAR_ISSUED,
        days=days,
    )
    return [row.about_id for row in rows]


async def set_last_day(work: Work, notice_id: str, day: date) -> None:
    """Change the last day of a notice. The public log has its words, but not this day."""
    await work.run(
        """
        UPDATE notices
        SET acknowledge_by = CAST(acknowledge_by AS jsonb) || jsonb_build_object('on', CAST(:day AS date))
        WHERE id = :id
        """,
        id=notice_id,
        day=day,
    )
