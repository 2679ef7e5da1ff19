"""The message bus interface, implemented by RabbitMQ and by an in-process bus."""

from collections.abc import Sequence
from dataclasses import dataclass
from enum import StrEnum
from typing import Protocol


class Consumer(Protocol):
    """The interface through which the message bus delivers messages to a service."""

    async def ingest(self, bodies: Sequence[bytes]) -> None:
        """Store a batch of messages. If this raises, none of them is acknowledged and all are redelivered."""

    async def store_and_handle(self, bodies: Sequence[bytes]) -> None:
        """Store a batch of messages and, if it is small, also run their event handlers.

        Use this only on a bus whose publishers do not wait for the call to return.
        """
        await self.ingest(bodies)

    async def deliver(self, bodies: Sequence[bytes]) -> None:
        """Store a batch of messages whose publisher is waiting, and run their event handlers if that is quick."""
        await self.ingest(bodies)

    async def ingest_redelivered(self, body: bytes) -> None:
        """Store a redelivered message, which may have crashed the process that received it before."""
        await self.ingest([body])


@dataclass(frozen=True, slots=True)
class BusMessage:
    """A message to publish, routed by ``routing_key`` or, if ``to`` is set, only to that service's queue.

    The broker reports a ``mandatory`` message as unroutable if no queue receives it.
    """

    id: str
    routing_key: str
    body: bytes
    mandatory: bool = True
    to: str | None = None


class PublishResult(StrEnum):
    """The result of publishing a message. ``unknown`` means that it may or may not have arrived."""

    ACCEPTED = "accepted"
    UNROUTABLE = "unroutable"
    REJECTED = "rejected"
    UNKNOWN = "unknown"


class BusUnavailable(ConnectionError):
    """Raised when there is no connection to the message bus."""


class Bus(Protocol):
    """A message bus with at-least-once delivery. The messages of one ``publish`` call arrive in order."""

    has_queues: bool
    """Whether an accepted message waits outside its consumer's database, where it could be lost."""

    async def ready(self) -> None:
        """Connect to the bus if necessary, or raise ``BusUnavailable``. Call this before beginning a transaction."""

    async def publish(self, messages: Sequence[BusMessage]) -> list[PublishResult]:
        """Publish messages in order and return one result for each.

        ``accepted`` means that all bound queues have stored the message.
        """

    async def consume(self, service: str, bindings: Sequence[str], consumer: Consumer) -> None:
        """Deliver the messages for ``service`` to ``consumer`` until cancelled. Raise if the connection fails."""

    def is_consuming(self, service: str) -> bool:
        """Check whether ``consume`` is subscribed to the messages for ``service``."""

    async def close(self) -> None:
        """Close all connections."""


def direct_key(service: str) -> str:
    """Return the routing key that addresses a message to a single service."""
    return f"to.{service}"


def topic_matches(binding: str, routing_key: str) -> bool:
    """Check whether ``binding`` matches ``routing_key``. The only supported AMQP wildcard is a trailing ``#``."""
    if binding.endswith(".#"):
        return routing_key.startswith(binding[:-1]) or routing_key == binding[:-2]
    return binding == routing_key
