"""Enters the events of other services in the public log."""

from services.notifications.optional.public_log.usecases.entries import LOGGED, enter_events
from shared.messaging.handler import EventHandler, EventHandlers


def with_log(handlers: EventHandlers) -> EventHandlers:
    """``handlers``, and after them the entry for each event that is logged."""
    enter = EventHandler(enter_events, at_once=True)
    return {**handlers, **{event: [*handlers.get(event, ()), enter] for event in LOGGED}}
