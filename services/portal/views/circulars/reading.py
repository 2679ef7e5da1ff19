"""Marks a message as read when a person opens it. That never confirms its receipt."""

from services.portal.client.endpoints import OptionalCalls
from services.portal.client.notifications.inbox import Message
from services.portal.web.navigation import is_opened_by_person
from services.portal.web.page import Page


async def mark_as_opened(page: Page, message: Message) -> Message:
    """Mark a message as read, and return it in its new state. If that fails, the page still has its button."""
    if "read" not in message.allowed_actions or not is_opened_by_person(page.request):
        return message
    return await OptionalCalls()(page.api.inbox.mark(message.id, "read")) or message
