"""The in-process message bus, used when all services run in one process."""

import asyncio
from collections import defaultdict
from collections.abc import Mapping, Sequence
from weakref import WeakSet

from shared.logs import get_logger
from shared.messaging.bus import Consumer, Message, PublishResult, direct_key, topic_matches

log = get_logger(__name__)


class MemoryBus:
    """An in-process message bus that calls consumers directly. ``publish`` returns once they have stored the messages.

    ``expected`` maps service names to their bindings. While such a service is not consuming, as during shutdown, its
    messages stay in the sender's outbox. Otherwise a message would count as published although only the other services
    received it.
    """

    has_queues = False

    def __init__(self, expected: Mapping[str, Sequence[str]] = {}) -> None:
        self._absent = {
            service: ((*bindings, direct_key(service)), None)
            for service, bindings in expected.items()
        }
        self._listeners: dict[str, tuple[tuple[str, ...], Consumer | None]] = {**self._absent}
        self._deliveries: dict[str, WeakSet[asyncio.Task[bool]]] = defaultdict(WeakSet)

    async def ready(self) -> None:
        """Do nothing, because the in-process bus needs no connection."""

    async def publish(self, messages: Sequence[Message]) -> list[PublishResult]:
        """Deliver messages to all subscribed services concurrently.

        If a service fails or stops, the result for its messages is ``unknown``.
        """
        keys = [direct_key(m.to) if m.to else m.routing_key for m in messages]
        routes = {key: self._routes(key) for key in set(keys)}
        outcomes = [
            PublishResult.ACCEPTED if routes[key] or not m.mandatory else PublishResult.UNROUTABLE
            for m, key in zip(messages, keys, strict=True)
        ]
        shares: dict[asyncio.Task[bool], list[int]] = {}
        async with asyncio.TaskGroup() as group:
            for service, (_, consumer) in self._listeners.items():
                if share := [i for i, key in enumerate(keys) if service in routes[key]]:
                    bodies = [messages[i].body for i in share]
                    delivery = group.create_task(_try_deliver(service, consumer, bodies))
                    self._deliveries[service].add(delivery)
                    shares[delivery] = share
        for delivery, share in shares.items():
            if delivery.cancelled() or not delivery.result():
                for i in share:  # the relay will retry these messages
                    outcomes[i] = PublishResult.UNKNOWN
        return outcomes

    async def consume(self, service: str, bindings: Sequence[str], consumer: Consumer) -> None:
        """Subscribe ``consumer`` to the messages for ``service`` until cancelled.

        Its running deliveries end first, because the service closes its database next.
        """
        self._listeners[service] = ((*bindings, direct_key(service)), consumer)
        try:
            await asyncio.Event().wait()
        finally:
            del self._listeners[service]
            if service in self._absent:
                self._listeners[service] = self._absent[service]
            if running := [one for one in self._deliveries[service] if one.cancel()]:
                await asyncio.wait(running)

    def is_consuming(self, service: str) -> bool:
        return service in self._listeners and self._listeners[service][1] is not None

    async def close(self) -> None:
        """Do nothing, because the in-process bus has no connection to close."""

    def _routes(self, key: str) -> list[str]:
        return [
            service
            for service, (bindings, _) in self._listeners.items()
            if any(topic_matches(binding, key) for binding in bindings)
        ]


async def _try_deliver(service: str, consumer: Consumer | None, bodies: Sequence[bytes]) -> bool:
    if consumer is None:
        return False
    try:
        await consumer.deliver(bodies)
    except Exception as error:
        log.warning("listener_unavailable", service=service, fault=type(error).__name__)
        return False
    return True
