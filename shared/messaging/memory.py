"""The in-process message bus, used when all services run in one process."""

import asyncio
from collections import defaultdict
from collections.abc import Mapping, Sequence
from typing import NamedTuple
from weakref import WeakSet

from shared.logs import get_logger
from shared.messaging.bus import BusMessage, Consumer, PublishResult, direct_key, topic_matches
from shared.workers import part_failed

log = get_logger(__name__)


class _Subscription(NamedTuple):
    """A service's binding keys and its consumer, which is None while the service is not consuming."""

    bindings: tuple[str, ...]
    consumer: Consumer | None


class MemoryBus:
    """An in-process message bus that calls consumers directly. ``publish`` returns once they have stored the messages.

    ``expected`` maps service names to their bindings. While such a service is not consuming, as during shutdown, its
    messages stay in the sender's outbox. Otherwise a message would count as published although only the other services
    received it.
    """

    has_queues = False

    def __init__(self, expected: Mapping[str, Sequence[str]] = {}) -> None:
        self._absent = {
            service: _Subscription((*bindings, direct_key(service)), consumer=None)
            for service, bindings in expected.items()
        }
        self._listeners = dict(self._absent)
        self._deliveries: dict[str, WeakSet[asyncio.Task[bool]]] = defaultdict(WeakSet)

    async def ready(self) -> None:
        """Do nothing, because the in-process bus needs no connection."""

    async def publish(self, messages: Sequence[BusMessage]) -> list[PublishResult]:
        """Deliver messages to all subscribed services concurrently.

        If a service fails or stops, the result for its messages is ``unknown``.
        """
        keys = [
            direct_key(message.to) if message.to else message.routing_key for message in messages
        ]
        subscribers = {key: self._subscribers_of(key) for key in set(keys)}
        outcomes = [
            PublishResult.ACCEPTED
            if subscribers[key] or not message.mandatory
            else PublishResult.UNROUTABLE
            for message, key in zip(messages, keys, strict=True)
        ]

        indexes_by_delivery: dict[asyncio.Task[bool], list[int]] = {}
        async with asyncio.TaskGroup() as group:
            for service, (_, consumer) in self._listeners.items():
                if indexes := [
                    index for index, key in enumerate(keys) if service in subscribers[key]
                ]:
                    bodies = [messages[index].body for index in indexes]
                    delivery = group.create_task(_try_deliver(service, consumer, bodies))
                    self._deliveries[service].add(delivery)
                    indexes_by_delivery[delivery] = indexes

        for delivery, indexes in indexes_by_delivery.items():
            if delivery.cancelled() or not delivery.result():
                for index in indexes:  # the relay will retry these messages
                    outcomes[index] = PublishResult.UNKNOWN
        return outcomes

    async def consume(self, service: str, bindings: Sequence[str], consumer: Consumer) -> None:
        """Subscribe ``consumer`` to the messages for ``service`` until cancelled.

        Its running deliveries end first, because the service closes its database next.
        """
        self._listeners[service] = _Subscription((*bindings, direct_key(service)), consumer)
        try:
            await asyncio.Event().wait()
        finally:
            del self._listeners[service]
            # An expected service stays subscribed without a consumer, so that its messages are retried and not lost.
            if service in self._absent:
                self._listeners[service] = self._absent[service]

            if cancelled := [
                delivery for delivery in self._deliveries[service] if delivery.cancel()
            ]:
                await asyncio.wait(cancelled)

    def is_consuming(self, service: str) -> bool:
        return service in self._listeners and self._listeners[service].consumer is not None

    async def close(self) -> None:
        """Do nothing, because the in-process bus has no connection to close."""

    def _subscribers_of(self, key: str) -> list[str]:
        return [
            service
            for service, (bindings, _) in self._listeners.items()
            if any(topic_matches(binding, key) for binding in bindings)
        ]


async def _try_deliver(service: str, consumer: Consumer | None, bodies: Sequence[bytes]) -> bool:
    """Deliver messages, and return whether the service stored them.

    Only an error counts as a failure of the publishing relay. Services start and stop one after another, so a missing
    consumer is normal.
    """
    if consumer is None:
        return False

    try:
        await consumer.deliver(bodies)
    except Exception as error:
        log.warning("listener_unavailable", service=service, fault=type(error).__name__)
        part_failed(error)
        return False
    return True
