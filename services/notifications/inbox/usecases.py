"""Marks a notice as read or acknowledged."""

from services.notifications.circulars.store.reach import ReceivedNotice
from services.notifications.notices.domain.notice import NoticeReading
from services.notifications.notices.store import notices
from shared.db.transaction import Work
from shared.kernel.actor import Actor, subject_of


async def mark_notice(
    work: Work, notice: ReceivedNotice, actor: Actor, *, acknowledged: bool
) -> NoticeReading:
    """Mark a notice as read by the caller's unit or by an officer, or as ``acknowledged``. Only the first call has an effect."""
    if notice.read_at is not None and not acknowledged:
        return NoticeReading(
            notice.id, notice.member_id, notice.read_at, acknowledged_at=notice.acknowledged_at
        )
    reading = await notices.lock_reading(work, notice.id, notice.member_id)
    if acknowledged:
        reading.acknowledge(notice.acknowledge_by, subject_of(actor), work.now)
    else:
        reading.read(subject_of(actor), work.now)
    await notices.save_reading(work, reading)
    return reading
