"""A unit fills in a reply slip, or the secretary does so for it."""

import asyncio

from services.notifications.circulars.domain.reply import (
    Answers,
    check_takes_file,
    check_takes_reply,
    is_fixed,
    reply_of,
)
from services.notifications.circulars.store import blocking, reach, replies
from services.notifications.circulars.store.reach import ReceivedNotice
from services.notifications.circulars.tables import REPLY_FILES
from services.notifications.notices.domain.notice import Notice
from services.notifications.notices.store import notices
from shared.db.files import StoredFile, Upload
from shared.db.transaction import Work
from shared.kernel.actor import Actor, subject_of


async def reply(
    work: Work, notice_id: str, given: Answers, actor: Actor, unit: str | None = None
) -> None:
    """Save a reply, which also acknowledges the notice. ``unit``: the one for which the secretary enters it."""
    notice = await _open_slip(work, notice_id, actor, unit)
    reading = await notices.lock_reading(work, notice_id, notice.member_id)
    files = await replies.files_of(work, notice_id, notice.member_id)
    made = await asyncio.to_thread(
        reply_of, notice.questions or (), given, files, work.now, by_office=unit is not None
    )
    await replies.save_reply(work, notice_id, notice.member_id, made)
    reading.acknowledge(notice.acknowledge_by, subject_of(actor), work.now)
    await notices.save_reading(work, reading)


async def add_file(
    work: Work, notice_id: str, title: str, upload: Upload, actor: Actor, unit: str | None = None
) -> StoredFile:
    """Store a file that the next reply can name."""
    notice = await _open_slip(work, notice_id, actor, unit)
    await notices.lock_reading(work, notice_id, notice.member_id)  # so that the count holds
    check_takes_file(
        notice.questions or (), len(await replies.files_of(work, notice_id, notice.member_id))
    )
    return await REPLY_FILES.add(
        work, title, upload, notice_id=notice_id, member_id=notice.member_id
    )


async def _open_slip(work: Work, notice_id: str, actor: Actor, unit: str | None) -> ReceivedNotice:
    await replies.hold_circular(work, notice_id)
    if unit is None:
        notice = await reach.get_received(work, notice_id, actor)
    else:
        notice = await reach.get_circular_notice(work, notice_id, unit)
    fixed = unit is None and is_fixed(notice.reply, notice.acknowledge_by, work.today)
    check_takes_reply(notice.questions, notice.corrected_by, fixed=fixed)
    return notice


async def keep_replies(work: Work, corrected_id: str, correction: Notice) -> None:
    """Move the replies to a correction with the same questions. Its addressees then only confirm or change them."""
    if correction.questions is None:
        return
    corrected = await blocking.notice_about(work, corrected_id)
    if corrected.questions == correction.questions:
        units = await blocking.who_got(work, correction)
        await replies.move_replies(work, corrected.id, correction.id, units)
