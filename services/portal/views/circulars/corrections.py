"""What the pages of a correction need to know about its original."""

from datetime import date

from services.portal.client.notifications.circulars import Circular
from services.portal.views.documents.circulars import read_reply_request
from services.portal.web.page import Page


async def read_due_date(page: Page, circular: Circular) -> date | None:
    """Return the current date for replies, which may come from the default period or have moved for a holiday."""
    request = await read_reply_request(page, circular)
    return request.acknowledge_by.on if request and request.acknowledge_by else None
