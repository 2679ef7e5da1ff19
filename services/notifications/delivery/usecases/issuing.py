"""Use cases that issue a notice: save it for its addressees, and queue its webhooks and e-mails."""

from datetime import date

from services.notifications.delivery.store import messages
from services.notifications.notices.domain.announcement import Announcement, notice_of_announcement
from services.notifications.notices.domain.log_entry import entry_of_notice
from services.notifications.notices.domain.message import message_of_notice
from services.notifications.notices.domain.notice import AudienceKind, Notice
from services.notifications.notices.errors import RosterBehind
from services.notifications.notices.store import log_entries, notices
from services.notifications.notices.store.backlog import has_older_register_changes
from shared.db.transaction import Transaction
from shared.kernel.ids import new_id

DAILY_REMINDER = "cases.work.waits.v1"
"""Each of these notices makes the earlier ones pointless."""


async def issue_announcement(
    tx: Transaction, announcement: Announcement, event_id: str, digest: str
) -> None:
    """Issue the notice about an event, unless it has already been issued. Raises ``RosterBehind`` if the roster, this
    service's copy of the member register, is out of date.

    ``digest`` identifies the event in notices from 0.1.0; see ``has_notice``. The roster is read after
    the notice number is locked, so that a higher number never has a lower register version.
    """
    if await notices.has_notice(tx, announcement.kind, announcement.about_id, event_id, digest):
        return

    follows_roster = announcement.audience.kind in (AudienceKind.ALL, AudienceKind.SECTOR)
    if follows_roster and await has_older_register_changes(tx, event_id):
        raise RosterBehind

    if announcement.kind == DAILY_REMINDER:
        # Today's reminder supersedes the earlier ones.
        await notices.mark_earlier_read(tx, announcement.kind, str(announcement.audience.role))

    number = announcement.number
    if announcement.series:
        number = await _next_number(tx, announcement.series)

    notice = notice_of_announcement(
        new_id("ntc"),
        announcement,
        event_id=event_id,
        number=number,
        roster=await notices.roster_at_issue(tx),
        now=tx.now,
    )
    await issue_notice(tx, notice, announcement.last_day, announcement.edition)


async def _next_number(tx: Transaction, number_class: str) -> str:
    number = (await notices.lock_number(tx, number_class)).next()
    await notices.save_number(tx, number)
    return str(number)


async def issue_notice(
    tx: Transaction, notice: Notice, last_day: date | None = None, edition: int | None = None
) -> None:
    """Save a new notice to its addressees' inboxes, add it to the public log, and queue its webhooks."""
    await notices.add_notice(tx, notice)
    await log_entries.add_log_entries(tx, entry_of_notice(notice))

    if notice.audience.kind is AudienceKind.ROLE:
        return
    await messages.add_messages(tx, message_of_notice(new_id("whm"), notice, last_day, edition))
