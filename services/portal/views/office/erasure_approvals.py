"""Requests to erase a file that await a second case officer. They are approved on the page of their matter."""

from services.portal.client.agenda import AgendaDeadline
from services.portal.web.page import Page

DAYS_AHEAD = 8
"""How far ahead to read the agenda. A request expires after seven days."""


async def read_pending_erasures(page: Page) -> list[AgendaDeadline]:
    """Return the requests that the visitor can see, including their own."""
    erasures = []
    after = None
    while True:
        agenda = await page.api.agenda.listing("cases", overdue=False, days=DAYS_AHEAD, after=after)
        erasures += [due for due in agenda.items if due.rule == "erasure"]
        if not agenda.has_more:
            return erasures
        after = agenda.until
