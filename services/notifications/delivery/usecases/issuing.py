"""Issues a notice: saves it for its addressees, and queues its webhooks and e-mail."""

from datetime import date

from services.notifications.delivery.store import messages
from services.notifications.notices.domain.announcement import Announcement, notice_of_announcement
from services.notifications.notices.domain.log_entry import entry_of_notice
from services.notifications.notices.domain.message import message_of_notice
from services.notifications.notices.domain.notice import AudienceKind, Notice
from services.notifications.notices.store import log_entries, notices
from shared.db.transaction import Work
from shared.kernel.ids import new_id


async def give_notice_of_announcement(
    work: Work, announcement: Announcement, event_id: str, digest: str
) -> None:
    """Issue the notice about an event, unless it exists. Raises RosterBehind. ``digest``: see ``has_notice``.

    The roster is read after the number is locked, so that a higher number never has a lower register version.
    """
    about = announcement.kind, announcement.about_id
    if await notices.has_notice(work, *about, event_id, digest):
        return
    number = announcement.number
    if announcement.series:
        number = await _next_number(work, announcement.series)
    notice = notice_of_announcement(
        new_id("ntc"),
        announcement,
        event_id=event_id,
        number=number,
        roster=await notices.roster_at_issue(work),
        now=work.now,
    )
    await issue_notice(work, notice, announcement.last_day)


async def _next_number(work: Work, number_class: str) -> str:
    number = (await notices.lock_number(work, number_class)).next()
    await notices.save_number(work, number)
    return str(number)


async def issue_notice(work: Work, notice: Notice, last_day: date | None = None) -> None:
    """Save a new notice, which puts it into the inboxes of its addressees, and create its webhooks."""
    await notices.add_notice(work, notice)
    await log_entries.enter(work, entry_of_notice(notice))
    if notice.audience.kind is AudienceKind.ROLE:
        return
    await messages.add_messages(work, message_of_notice(new_id("whm"), notice, last_day))
