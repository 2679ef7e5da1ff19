"""A RabbitMQ connection that can be dropped without the broker's help.

aiormq closes a socket only after the broker has read everything in it, which a blocked or silent broker does not do.
"""

import asyncio
import ssl
from typing import Any, override

import aio_pika
from aio_pika.connection import make_url
from aiormq.connection import TCPTransportFactory, TLSTransportFactory, TransportFactory


class _Socket(TransportFactory):
    """Opens the socket as aiormq does by default, and keeps it."""

    writer: asyncio.StreamWriter | None = None

    @override
    async def create(
        self, url: Any, **kwargs: Any
    ) -> tuple[asyncio.StreamReader, asyncio.StreamWriter]:
        default = TLSTransportFactory() if url.scheme == "amqps" else TCPTransportFactory()
        reader, self.writer = await default.create(url, **kwargs)
        return reader, self.writer


class AbortableConnection(aio_pika.Connection):
    """An aio-pika connection with ``abort``."""

    def __init__(self, url: str, *, heartbeat: int, ssl_context: ssl.SSLContext | None) -> None:
        super().__init__(make_url(url, heartbeat=heartbeat), ssl_context=ssl_context)
        self._socket = self.kwargs["transport_factory"] = _Socket()

    def abort(self) -> None:
        """Close the socket at once, and discard what has not been sent."""
        if self._socket.writer is not None:
            self._socket.writer.transport.abort()
