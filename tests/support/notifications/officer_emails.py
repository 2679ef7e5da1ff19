"""Notifies officers, and collects their morning e-mails."""

from datetime import timedelta

from services.notifications.delivery.usecases.issuing import issue_announcement
from services.notifications.notices.wording import render_announcement
from shared.contracts.cases import WorkWaits
from shared.kernel.actor import Role
from shared.kernel.ids import new_id
from shared.kernel.time_limits import civil_day, morning_of
from tests.support.notifications.mailbox import Mailbox
from tests.support.notifications.notice_events import example_event
from tests.support.notifications.office import NotificationsOffice
from tests.support.postgres import ZONE
from tests.support.start_time import START


async def notify_officers(office: NotificationsOffice, role: Role) -> None:
    """Put a notice into the inbox of a role."""
    async with office.database.begin() as tx:
        event = example_event(WorkWaits, role=role)
        announcement = render_announcement(event, tx.zone)
        await issue_announcement(tx, announcement, new_id("evt"), "")


async def morning_email_recipients(
    office: NotificationsOffice, box: Mailbox, days: int
) -> list[str]:
    """Advance to 9:30 a.m., ``days`` days from today, run the timers twice, and return the e-mails' recipients."""
    day = civil_day(START, ZONE) + timedelta(days=days)
    box.received.clear()
    await office.set_clock(morning_of(day, ZONE) + timedelta(minutes=30))
    for _ in range(2):
        await office.run_timer("write_to_officers")
        await office.run_timer("send_letters")
    return [str(email["To"]) for email in box.received]
