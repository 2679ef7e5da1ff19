"""Use cases that mark a notice as read or acknowledged, by its recipient or by the secretary for a member."""

from services.notifications.circulars.errors import AcknowledgedByMember, ReplyRequired
from services.notifications.circulars.store.visibility import ReceivedNotice, get_circular_notice
from services.notifications.notices.domain.notice import NoticeReading
from services.notifications.notices.errors import NoAcknowledgementAsked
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
        return notices.reading_from(notice)

    reading = await notices.lock_reading(tx, notice.id, notice.member_id)
    if acknowledged:
        # The secretary can remove an entered confirmation, which must not take the member's own with it.
        if not notice.questions:
            reading.remove_office_acknowledgement()
        reading.acknowledge(notice.acknowledge_by, subject_of(actor), tx.now)
    else:
        reading.read(subject_of(actor), tx.now)
    await notices.save_reading(tx, reading)
    return reading


async def enter_acknowledgement(
    tx: Transaction, notice_id: str, member_id: str, actor: Actor
) -> None:
    """Record that a member has confirmed receipt of a circular by phone or post, unless it is acknowledged already."""
    notice = await get_circular_notice(tx, notice_id, member_id)
    if notice.acknowledge_by is None or notice.corrected_by or notice.is_withdrawn:
        raise NoAcknowledgementAsked
    if notice.questions:
        raise ReplyRequired

    reading = await notices.lock_reading(tx, notice_id, member_id)
    reading.acknowledge_for_member(subject_of(actor), tx.now)
    await notices.save_reading(tx, reading)


async def remove_acknowledgement(tx: Transaction, notice_id: str, member_id: str) -> None:
    """Remove a confirmation that was entered by mistake. Raise ``AcknowledgedByMember`` if it is the member's own."""
    if (await get_circular_notice(tx, notice_id, member_id)).questions:
        raise ReplyRequired

    reading = await notices.lock_reading(tx, notice_id, member_id)
    if reading.acknowledged_at and not reading.acknowledged_by_office:
        raise AcknowledgedByMember

    reading.remove_office_acknowledgement()
    await notices.save_reading(tx, reading)
