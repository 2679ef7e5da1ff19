"""The message bus for services that run in one process."""

import asyncio
from collections.abc import Mapping, Sequence

from shared.logs import get_logger
from shared.messaging.bus import Consumer, Message, PublishResult, direct_key, topic_matches

log = get_logger(__name__)


class MemoryBus:
    """Passes messages directly to the consumers. ``publish`` returns after they have stored them.

    ``expected``: the bindings of services whose messages must wait with the sender while they do not consume, as when the
    process ends. Otherwise a message would count as published if only the other services got it.
    """

    def __init__(self, expected: Mapping[str, Sequence[str]] = {}) -> None:
        self._absent = {
            service: ((*bindings, direct_key(service)), None)
            for service, bindings in expected.items()
        }
        self._listeners: dict[str, tuple[tuple[str, ...], Consumer | None]] = {**self._absent}

    async def ready(self) -> None:
        """Return at once: there is no connection."""

    async def publish(self, messages: Sequence[Message]) -> list[PublishResult]:
        """Pass the messages to all services bound to them. If a service fails, the result of its messages is ``unknown``."""
        outcomes = [
            PublishResult.ACCEPTED
            if self._routes(m) or not m.mandatory
            else PublishResult.UNROUTABLE
            for m in messages
        ]
        for service, (_, consumer) in list(self._listeners.items()):
            share = [i for i, m in enumerate(messages) if service in self._routes(m)]
            if not share:
                continue
            if not await _is_stored(service, consumer, [messages[i].body for i in share]):
                for i in share:  # the relay publishes these messages again
                    outcomes[i] = PublishResult.UNKNOWN
        return outcomes

    async def consume(self, service: str, bindings: Sequence[str], consumer: Consumer) -> None:
        """Register ``consumer`` until cancelled."""
        self._listeners[service] = ((*bindings, direct_key(service)), consumer)
        try:
            await asyncio.Event().wait()
        finally:
            del self._listeners[service]
            if service in self._absent:
                self._listeners[service] = self._absent[service]

    async def close(self) -> None:
        """Do nothing: there is no connection."""

    def _routes(self, message: Message) -> list[str]:
        key = direct_key(message.to) if message.to else message.routing_key
        return [
            service
            for service, (bindings, _) in self._listeners.items()
            if any(topic_matches(binding, key) for binding in bindings)
        ]


async def _is_stored(service: str, consumer: Consumer | None, bodies: Sequence[bytes]) -> bool:
    if consumer is None:
        return False
    try:
        await consumer.ingest(bodies)
    except Exception as error:
        log.warning("listener_unavailable", service=service, fault=type(error).__name__)
        return False
    return True
