"""Use cases for answering a circular's reply slip, by a member or by the secretary on its behalf."""

import asyncio
from collections.abc import Sequence
from datetime import datetime

from services.notifications.circulars.domain.reply import (
    SubmittedAnswers,
    build_reply,
    can_keep_replies,
    check_accepts_reply,
    check_can_add_file,
    is_reply_locked,
)
from services.notifications.circulars.store import blocking, replies, visibility
from services.notifications.circulars.store.visibility import ReceivedNotice
from services.notifications.circulars.tables import REPLY_FILES
from services.notifications.notices.domain.notice import Notice
from services.notifications.notices.store import notices
from shared.db.files import StoredFile, Upload
from shared.db.transaction import Transaction
from shared.kernel.actor import Actor, subject_of
from shared.kernel.versions import Outdated


async def submit_reply(
    tx: Transaction,
    notice_id: str,
    given: SubmittedAnswers,
    actor: Actor,
    unit: str | None = None,
    seen: Sequence[datetime | None] = (),
) -> None:
    """Save a member's answers to a notice's reply slip, and mark the notice as acknowledged.

    ``unit`` is the member's id if the secretary records the reply on its behalf. ``seen`` prevents overwriting a newer
    reply: it holds the time of the reply that the caller last saw (None for no reply), or is empty to skip the check.
    """
    notice = await _notice_open_for_reply(tx, notice_id, actor, unit)
    receipt = await notices.lock_reading(tx, notice_id, notice.member_id)
    if seen and await replies.answered_at(tx, notice_id, notice.member_id) not in seen:
        raise Outdated

    files = await replies.files_of(tx, notice_id, notice.member_id)
    reply = await asyncio.to_thread(
        build_reply, notice.questions or (), given, files, tx.now, by_office=unit is not None
    )
    await replies.save_reply(tx, notice_id, notice.member_id, reply)

    if reply.by_office:
        receipt.acknowledge_for_member(subject_of(actor), tx.now)
    else:
        receipt.acknowledge(notice.acknowledge_by, subject_of(actor), tx.now)
    await notices.save_reading(tx, receipt)


async def add_file(
    tx: Transaction,
    notice_id: str,
    title: str,
    upload: Upload,
    actor: Actor,
    unit: str | None = None,
) -> StoredFile:
    """Store an uploaded file, so that the member's next reply to the notice can reference it."""
    notice = await _notice_open_for_reply(tx, notice_id, actor, unit)

    # The lock prevents concurrent uploads from exceeding the file limit.
    await notices.lock_reading(tx, notice_id, notice.member_id)
    files = await replies.files_of(tx, notice_id, notice.member_id)
    check_can_add_file(notice.questions or (), len(files))

    return await REPLY_FILES.add(tx, title, upload, notice_id=notice_id, member_id=notice.member_id)


async def _notice_open_for_reply(
    tx: Transaction, notice_id: str, actor: Actor, unit: str | None
) -> ReceivedNotice:
    """Lock a notice's circular and return the notice, or raise an error if it accepts no reply.

    After the deadline, a member can still send a first reply, but not change one. The secretary can do both on its
    behalf, and passes the member's id as ``unit``.
    """
    await replies.share_lock_circular(tx, notice_id)
    if unit is None:
        notice = await visibility.get_received(tx, notice_id, actor)
    else:
        notice = await visibility.get_circular_notice(tx, notice_id, unit)

    is_locked = unit is None and is_reply_locked(notice.reply, notice.acknowledge_by, tx.today)
    check_accepts_reply(notice.questions, notice.corrected_by, fixed=is_locked)
    return notice


async def carry_over_replies(tx: Transaction, corrected_id: str, correction: Notice) -> None:
    """Move the replies to a circular to its correction, if both have the same questions.

    The correction's addressees then only need to confirm or change their replies.
    """
    if correction.questions is None:
        return

    corrected = await blocking.notice_about(tx, corrected_id)
    if can_keep_replies(corrected.questions or (), correction.questions):
        units = await blocking.recipient_ids(tx, correction)
        await replies.move_replies(tx, corrected.id, correction.id, units)
