"""Event handlers that record other services' events in the public log."""

from services.notifications.optional.public_log.usecases.entries import LOGGED, log_events
from shared.messaging.handler import EventHandler, EventHandlers


def with_log(handlers: EventHandlers) -> EventHandlers:
    """Return ``handlers`` with an extra, final handler that records each ``LOGGED`` event in the public log."""
    enter = EventHandler(log_events, at_once=True)
    return {**handlers, **{event: [*handlers.get(event, ()), enter] for event in LOGGED}}
