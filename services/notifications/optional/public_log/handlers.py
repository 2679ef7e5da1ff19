"""Event handlers that record other services' events in the public log."""

from services.notifications.optional.public_log.usecases.entries import LOGGED, log_events
from shared.messaging.handler import EventHandler, EventHandlers


def with_log(handlers: EventHandlers) -> EventHandlers:
    """Return ``handlers`` with an extra, final handler that records each ``LOGGED`` event in the public log."""
    log_handler = EventHandler(log_events, at_once=True)
    extended = {event: [*handlers.get(event, ()), log_handler] for event in LOGGED}
    return {**handlers, **extended}
