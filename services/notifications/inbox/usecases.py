"""Marks a notice as read or acknowledged."""

from typing import Any

from services.notifications.circulars.store import reach
from services.notifications.notices.domain.notice import NoticeReading
from services.notifications.notices.store import notices
from shared.db.transaction import Work
from shared.kernel.actor import Actor, subject_of


async def mark_notice(
    work: Work, notice_id: str, actor: Actor, *, acknowledged: bool
) -> tuple[Any, NoticeReading]:
    """Mark a notice as read by the caller's unit or by an officer, or as ``acknowledged``. Only the first call has an effect.

    Returns the row of the notice, and what has been done with it.
    """
    notice = await reach.get_notice(work, notice_id, actor)
    if notice.read_at is not None and not acknowledged:
        return notice, notices.reading_from(notice)
    reading = await notices.lock_reading(work, notice_id, notice.member_id)
    if acknowledged:
        reading.acknowledge(notice.acknowledge_by, subject_of(actor), work.now)
    else:
        reading.read(subject_of(actor), work.now)
    await notices.save_reading(work, reading)
    return notice, reading
