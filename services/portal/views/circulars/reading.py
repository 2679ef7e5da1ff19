"""Marks a message as read when a person opens it. That never confirms its receipt."""

from starlette.requests import Request

from services.portal.client.endpoints import OptionalCalls
from services.portal.client.notifications.inbox import Message
from services.portal.web.page import Page
from shared.http.head import IS_HEAD

_PREFETCH_HEADERS = ("sec-purpose", "purpose", "x-purpose", "x-moz")


def is_opened_by_person(request: Request) -> bool:
    """Check that a request is a browser's navigation, and not a prefetch, a preview or a script's check of a link.

    A mail server's link scanner is not signed in, so it never gets this far. Browsers send no ``Sec-Fetch-Dest`` over
    plain HTTP.
    """
    if request.scope.get(IS_HEAD) or any(name in request.headers for name in _PREFETCH_HEADERS):
        return False
    return request.headers.get("sec-fetch-dest", "document") == "document"


async def mark_as_opened(page: Page, message: Message) -> Message:
    """Mark a message as read, and return it in its new state. If that fails, the page still has its button."""
    if "read" not in message.allowed_actions or not is_opened_by_person(page.request):
        return message
    return await OptionalCalls()(page.api.inbox.mark(message.id, "read")) or message
