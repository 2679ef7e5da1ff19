"""The RabbitMQ message bus, using quorum queues and publisher confirms.

If a publish times out, its result is unknown and the connection is closed. On the same channel, a late confirm for the
first attempt could be mistaken for the confirm of the next one.
"""

import asyncio
import contextlib
import ssl
from collections.abc import Awaitable, Callable, Collection, Sequence
from functools import partial
from typing import NamedTuple, cast
from urllib.parse import parse_qsl, urlsplit

import aio_pika
from aio_pika.abc import (
    AbstractChannel,
    AbstractConnection,
)
from aio_pika.exceptions import (
    AMQPError,
    AuthenticationError,
    ChannelNotFoundEntity,
    DeliveryError,
    ProbableAuthenticationError,
    PublishError,
)
from aiormq import spec
from aiormq.abc import DeliveredMessage
from aiormq.channel import Channel as FrameChannel
from aiormq.exceptions import ChannelAccessRefused, ChannelInvalidStateError, InvalidFrameError

from shared.contracts.catalog import bindings_of
from shared.logs import get_logger
from shared.messaging.bus import BusMessage, BusUnavailable, Consumer, PublishResult, direct_key
from shared.messaging.rabbit_socket import AbortableConnection
from shared.settings import own_ca_file
from shared.workers import part_failed

log = get_logger(__name__)

EVENTS_EXCHANGE = "gongyue.events"
DEAD_LETTER_EXCHANGE = "gongyue.dead_letters"
CONNECT_SECONDS = 5
BATCH_SECONDS = 10
HEARTBEAT_SECONDS = 10
PREFETCH = 500
SUBSCRIPTION_SECONDS = 300
"""The interval at which a consumer renews its subscription.

If a queue is deleted and immediately redeclared, the broker silently moves the subscription to the new queue, which
then has no event bindings or delivers nothing.
"""

type DeliveryQueue = asyncio.Queue[DeliveredMessage | BusUnavailable | None]
"""A queue of delivered messages awaiting processing. An exception item ends the subscription, and None renews it.

Hot paths use aiormq directly, because aio-pika's message objects would double their cost.
"""

_CONNECTION_ERRORS = (AMQPError, ChannelInvalidStateError, ConnectionError, OSError, RuntimeError)


class VhostRefused(BusUnavailable):
    """The virtual host does not exist, or the user has no permissions on it."""


class UserRefused(BusUnavailable):
    """The broker does not know the user, or the password is wrong."""


class QueuesHidden(Exception):
    """The broker shows the state of its queues only to a user that may configure them."""


def queue_name(service: str) -> str:
    """Return the name of the service's RabbitMQ queue."""
    return f"{service}.events.v1"


def dead_letter_queue_name(service: str) -> str:
    """Return the name of the service's dead letter queue, which receives messages that were redelivered too often."""
    return f"{queue_name(service)}.dlq"


class RabbitBus:
    """A RabbitMQ message bus with one connection for publishing and one for each consumer."""

    has_queues = True

    def __init__(
        self,
        url: str,
        *,
        prefetch: int = PREFETCH,
        subscription_seconds: float = SUBSCRIPTION_SECONDS,
    ) -> None:
        self._url = url
        self._prefetch = prefetch
        self._subscription_seconds = subscription_seconds
        self._connection: AbortableConnection | None = None
        self._channel: AbstractChannel | None = None
        self._frames: FrameChannel | None = None
        self._connecting = asyncio.Lock()
        self._consuming: set[str] = set()

    async def ready(self) -> None:
        """Connect to the broker if necessary. Raise ``BusUnavailable`` if it does not respond in time."""
        async with self._connecting:
            if self._channel is not None and not self._channel.is_closed:
                return

            await self._disconnect()
            try:
                self._connection = await _connect(self._url)
                self._channel = await asyncio.wait_for(
                    self._connection.channel(publisher_confirms=True, on_return_raises=True),
                    CONNECT_SECONDS,
                )
                self._frames = cast("FrameChannel", await self._channel.get_underlay_channel())
            except (*_CONNECTION_ERRORS, TimeoutError) as error:
                await self._disconnect()
                _raise_if_cancelled()
                raise BusUnavailable(type(error).__name__) from error
            _raise_if_cancelled()

    async def publish(self, messages: Sequence[BusMessage]) -> list[PublishResult]:
        """Publish all messages concurrently and wait for their confirms for up to ``BATCH_SECONDS``."""
        ids = [message.id for message in messages]
        if len(set(ids)) != len(ids):
            raise ValueError("the messages of a batch must have different ids")

        await self.ready()
        frames = self._frames
        if frames is None:
            raise BusUnavailable("connection lost")

        tasks = [asyncio.create_task(_publish_one(frames, message)) for message in messages]
        try:
            async with asyncio.timeout(BATCH_SECONDS):
                outcomes = await asyncio.gather(*tasks)
        except TimeoutError:
            outcomes = [_outcome_so_far(task) for task in tasks]
        except asyncio.CancelledError:
            await self._disconnect()
            raise

        if PublishResult.UNKNOWN in outcomes:
            await self._disconnect()
        return outcomes

    async def consume(self, service: str, bindings: Sequence[str], consumer: Consumer) -> None:
        """Consume the service's queue and its dead letter queue until cancelled.

        Raise if the connection fails. The broker then redelivers all unacknowledged messages.
        """
        try:
            while True:
                await self._subscribe(service, bindings, consumer)
        finally:
            self._consuming.discard(service)

    def is_consuming(self, service: str) -> bool:
        return service in self._consuming

    async def close(self) -> None:
        """Close the publishing connection. Consumers close their own connections when they are cancelled."""
        await self._disconnect()

    async def _subscribe(self, service: str, bindings: Sequence[str], consumer: Consumer) -> None:
        """Connect, and pass the service's messages and dead letters to ``consumer`` until the subscription expires."""
        connection = await _connect(self._url)
        try:
            arrived: DeliveryQueue = asyncio.Queue()
            connection.close_callbacks.add(partial(_end_subscription, arrived))

            channel = await _listening_channel(connection, self._prefetch, arrived)
            # RabbitMQ 4.2.6 demands the permission to configure even for a passive declaration.
            queue = await channel.get_queue(queue_name(service), ensure=False)
            for key in (*bindings, direct_key(service)):
                await queue.bind(EVENTS_EXCHANGE, key)
            await _start_consuming(channel, queue.name, arrived)

            dead_letter_channel = await _listening_channel(connection, 1, arrived)
            await _start_consuming(dead_letter_channel, dead_letter_queue_name(service), arrived)

            self._consuming.add(service)
            log.info("consumer_connected", service=service)

            loop = asyncio.get_running_loop()
            # The None ends the loop below, and the caller then subscribes again.
            loop.call_later(self._subscription_seconds, arrived.put_nowait, None)
            while (batch := await _next_batch(arrived, self._prefetch)) is not None:
                await _store_and_ack(consumer, batch)
        finally:
            await _close(connection)

    async def _disconnect(self) -> None:
        connection = self._connection
        self._connection = self._channel = self._frames = None
        if connection is not None:
            await _close(connection)


def _raise_if_cancelled() -> None:
    """Raise ``CancelledError`` if the current task has been cancelled.

    aiormq can swallow a cancellation or turn it into a different exception.
    """
    task = asyncio.current_task()
    if task is not None and task.cancelling():
        raise asyncio.CancelledError


async def _publish_one(frames: FrameChannel, message: BusMessage) -> PublishResult:
    """Publish a message, wait for the broker's confirm, and return the result."""
    try:
        await frames.basic_publish(
            message.body,
            exchange=EVENTS_EXCHANGE,
            routing_key=direct_key(message.to) if message.to else message.routing_key,
            properties=spec.Basic.Properties(
                message_id=message.id,
                content_type="application/cloudevents+json",
                delivery_mode=aio_pika.DeliveryMode.PERSISTENT,
            ),
            mandatory=message.mandatory,
            wait=False,  # do not wait until the socket buffer is drained
        )
    except PublishError:
        return PublishResult.UNROUTABLE
    except DeliveryError:
        return PublishResult.REJECTED
    except (*_CONNECTION_ERRORS, asyncio.CancelledError):
        return PublishResult.UNKNOWN
    return PublishResult.ACCEPTED


async def declare_topology(
    url: str, services: Sequence[str], *, bound: Collection[str] = (), delivery_limit: int = 50
) -> None:
    """Declare the RabbitMQ exchanges and queues. A deployment job runs this as a user with configure permission.

    The queues of the services in ``bound`` collect their events from now on, even before these services start.

    Dead-lettering can lose messages without the ``at-least-once`` strategy and the ``reject-publish`` overflow mode.
    """
    connection = await _connect(url)
    try:
        channel = await connection.channel()
        await channel.declare_exchange(EVENTS_EXCHANGE, "topic", durable=True)
        dead_letter_exchange = await channel.declare_exchange(
            DEAD_LETTER_EXCHANGE, "direct", durable=True
        )

        for service in services:
            dead_letter_queue = await channel.declare_queue(
                dead_letter_queue_name(service),
                durable=True,
                arguments={"x-queue-type": "quorum", "x-delivery-limit": 1_000_000},
            )
            await dead_letter_queue.bind(dead_letter_exchange, queue_name(service))

            queue = await channel.declare_queue(
                queue_name(service),
                durable=True,
                arguments={
                    "x-queue-type": "quorum",
                    "x-dead-letter-exchange": DEAD_LETTER_EXCHANGE,
                    "x-dead-letter-routing-key": queue_name(service),
                    "x-dead-letter-strategy": "at-least-once",
                    "x-overflow": "reject-publish",
                    "x-delivery-limit": delivery_limit,
                },
            )
            if service in bound:
                for key in (*bindings_of(service), direct_key(service)):
                    await queue.bind(EVENTS_EXCHANGE, key)
    finally:
        await _close(connection)


class QueueState(NamedTuple):
    """The numbers of a queue's consumers, and of the messages that it has not delivered yet."""

    consumers: int
    messages: int


async def read_queues(url: str, services: Sequence[str]) -> dict[str, QueueState | None]:
    """Return the state of each of the services' queues, keyed by queue name.

    The value is None for a queue that ``declare_topology`` has not created. Raise ``QueuesHidden``, or another
    exception if the broker is unreachable.
    """
    names = []
    for service in services:
        names += [queue_name(service), dead_letter_queue_name(service)]

    states: dict[str, QueueState | None] = {}
    connection = await _connect(url)
    try:
        for name in names:
            channel = await connection.channel()  # a missing queue closes the channel
            try:
                queue = await channel.declare_queue(name, passive=True)
            except ChannelNotFoundEntity:
                states[name] = None
            except ChannelAccessRefused:
                raise QueuesHidden(f"this user may not look at the queue {name}") from None
            else:
                declared = queue.declaration_result
                states[name] = QueueState(declared.consumer_count or 0, declared.message_count or 0)
    finally:
        await _close(connection)
    return states


async def drain_queue(url: str, name: str, consumer: Consumer) -> None:
    """Store all messages of a queue with ``consumer``, without handling them. Its service must be stopped."""
    connection = await _connect(url)
    try:
        channel = await connection.channel()
        queue = await channel.get_queue(name, ensure=False)
        while message := await queue.get(fail=False):
            await consumer.ingest([message.body])
            await message.ack()
    finally:
        await _close(connection)


async def _connect(url: str) -> AbortableConnection:
    connection = AbortableConnection(
        url, heartbeat=HEARTBEAT_SECONDS, ssl_context=_tls_with_own_ca(url)
    )
    try:
        await connection.connect(timeout=CONNECT_SECONDS)
    except asyncio.CancelledError, TimeoutError:
        connection.abort()  # aiormq leaves it open if this happens just as the handshake ends
        raise
    except AuthenticationError, ProbableAuthenticationError:
        raise UserRefused("the broker refuses the user or its password (ACCESS_REFUSED)") from None
    except InvalidFrameError as error:
        if "Connection.OpenOk" not in str(error):  # aiormq does not pass on the broker's reason
            raise
        raise VhostRefused(
            "the virtual host is missing, or closed to this user: run gongyue topology"
        ) from None
    return connection


def _tls_with_own_ca(url: str) -> ssl.SSLContext | None:
    """Return a context that also trusts ``GONGYUE_CA_FILE``, or None to leave TLS to the URL's options."""
    parts = urlsplit(url)
    options = dict(parse_qsl(parts.query))
    verifies = parts.scheme == "amqps" and options.get("no_verify_ssl", "0") == "0"
    names_ca = options.keys() & {"cafile", "capath", "cadata"}
    if not verifies or names_ca or not (ca_file := own_ca_file()):
        return None

    context = ssl.create_default_context()
    context.load_verify_locations(ca_file)
    if "certfile" in options:
        context.load_cert_chain(options["certfile"], options.get("keyfile"))
    return context


async def _close(connection: AbortableConnection) -> None:
    """Close the connection, and drop it if the broker does not answer in time."""
    deadline = asyncio.get_running_loop().call_later(CONNECT_SECONDS, connection.abort)
    try:
        with contextlib.suppress(Exception):  # the connection may be broken already
            await asyncio.wait_for(connection.close(), CONNECT_SECONDS)
    finally:
        deadline.cancel()


async def _listening_channel(
    connection: AbstractConnection,
    prefetch: int,
    arrived: DeliveryQueue,
) -> AbstractChannel:
    channel = await connection.channel(publisher_confirms=False)
    await channel.set_qos(prefetch_count=prefetch)
    channel.close_callbacks.add(partial(_end_subscription, arrived))
    return channel


async def _start_consuming(channel: AbstractChannel, queue: str, arrived: DeliveryQueue) -> None:
    frames = await channel.get_underlay_channel()
    frames.on_consumer_cancel_callbacks.add(partial(_end_subscription, arrived))
    await frames.basic_consume(queue, arrived.put)


def _end_subscription(arrived: DeliveryQueue, _sender: object, reason: object = None) -> None:
    """Signal that the subscription has ended. ``reason`` is why the broker closed the connection or channel."""
    arrived.put_nowait(BusUnavailable(str(reason or "the broker ended the subscription")))


async def _store_and_ack(consumer: Consumer, batch: Sequence[DeliveredMessage]) -> None:
    """Store a batch of messages and acknowledge them.

    Redelivered messages are stored one at a time, because any of them might crash this process.
    """
    first_deliveries = []
    for message in batch:
        if message.redelivered or message.exchange == DEAD_LETTER_EXCHANGE:
            await _retry_forever(partial(consumer.ingest_redelivered, message.body))
            await _acknowledge(message)
        else:
            first_deliveries.append(message)

    if first_deliveries:
        await _retry_forever(
            partial(consumer.store_and_handle, [message.body for message in first_deliveries])
        )
        await _acknowledge(first_deliveries[-1], multiple=True)


async def _acknowledge(message: DeliveredMessage, *, multiple: bool = False) -> None:
    tag = cast("int", message.delivery_tag)  # deliveries always have a tag
    await message.channel.basic_ack(tag, multiple=multiple)


async def _retry_forever(store: Callable[[], Awaitable[None]]) -> None:
    """Retry ``store`` with backoff until it succeeds.

    Closing the connection instead would make the broker count each attempt against the messages' delivery limit,
    although the failure is in the database.
    """
    while True:
        try:
            return await store()
        except Exception as error:
            pause = part_failed(error)
        await asyncio.sleep(pause)


async def _next_batch(arrived: DeliveryQueue, max_size: int) -> list[DeliveredMessage] | None:
    """Wait for delivered messages and return up to ``max_size`` of them.

    Return None if the subscription must be renewed. Raise ``BusUnavailable`` if it has ended.
    """
    _raise_if_cancelled()

    batch: list[DeliveredMessage] = []
    delivery = await arrived.get()
    while delivery is not None:
        if isinstance(delivery, BusUnavailable):
            raise delivery
        batch.append(delivery)
        if len(batch) == max_size or arrived.empty():
            return batch
        delivery = arrived.get_nowait()
    return None


def _outcome_so_far(task: asyncio.Task[PublishResult]) -> PublishResult:
    """Return the result of a finished publish. Cancel an unfinished one, whose result is unknown."""
    if task.done() and not task.cancelled() and task.exception() is None:
        return task.result()
    task.cancel()
    return PublishResult.UNKNOWN
