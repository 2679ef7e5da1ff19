"""The notices whose text the mail server refuses, for the home page and for each notice's own page."""

from datetime import date, timedelta

from services.portal.client.notifications.mailbox import Mailbox, RefusedNotice
from services.portal.web.page import Page

GIVEN_UP_SHOWN_FOR = timedelta(days=7)


async def read_refused_notices(page: Page) -> list[RefusedNotice]:
    """Return the refused notices that the visitor is told of, latest first."""
    if not page.has_role("secretary", "case_officer"):
        return []

    mailbox = await page.optional(page.api.dashboard.mailbox())
    return (mailbox.refused_notices or []) if mailbox else []


def refused_on_home(page: Page, mailbox: Mailbox | None, today: date | None) -> list[RefusedNotice]:
    """Return the refused notices that need the visitor's attention. Results are left to the case officers."""

    def is_over(notice: RefusedNotice) -> bool:
        shown_until = page.formats.local_date(notice.give_up_at) + GIVEN_UP_SHOWN_FOR
        is_old = notice.is_given_up and today is not None and today > shown_until
        return notice.is_corrected or is_old

    notices = (mailbox.refused_notices or []) if mailbox else []
    return [
        notice
        for notice in notices
        if page.has_role("case_officer" if notice.is_result else "secretary")
        and not is_over(notice)
    ]
