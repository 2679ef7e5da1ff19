"""The use case that marks a notice as read or acknowledged."""

from services.notifications.circulars.store.visibility import ReceivedNotice
from services.notifications.notices.domain.notice import NoticeReading
from services.notifications.notices.store import notices
from shared.db.transaction import Transaction
from shared.kernel.actor import Actor, subject_of


async def mark_notice(
    tx: Transaction, notice: ReceivedNotice, actor: Actor, *, acknowledged: bool
) -> NoticeReading:
    """Mark a notice as read, or as ``acknowledged``, for the calling member or officer, and return the new state.

    Repeated calls have no effect.
    """
    if notice.read_at is not None and not acknowledged:
        return NoticeReading(
            notice.id, notice.member_id, notice.read_at, acknowledged_at=notice.acknowledged_at
        )

    reading = await notices.lock_reading(tx, notice.id, notice.member_id)
    if acknowledged:
        reading.acknowledge(notice.acknowledge_by, subject_of(actor), tx.now)
    else:
        reading.read(subject_of(actor), tx.now)
    await notices.save_reading(tx, reading)
    return reading
