"""Tunneling through an HTTP proxy with ``CONNECT`` (RFC 9110, 9.3.6)."""

import asyncio
import re
from typing import cast

HEAD_BYTES = 16 * 1024
MAX_LOGGED_BYTES = 200
_SUCCESS_STATUS_LINE = re.compile(rb"HTTP/1\.[01] 2\d\d\b")


class TunnelRefused(OSError):
    """The proxy did not open the tunnel."""


class _ConnectProtocol(asyncio.Protocol):
    """An asyncio protocol that sends a ``CONNECT`` request and waits for the proxy's response, which has no body."""

    def __init__(self, request: bytes) -> None:
        self._request = request
        self._head = b""
        self.is_open: asyncio.Future[bool] = asyncio.get_running_loop().create_future()

    @property
    def status_line(self) -> str:
        """The beginning of the proxy's response, for the log."""
        line, _, _ = self._head.partition(b"\r\n")
        return line[:MAX_LOGGED_BYTES].decode("ascii", "replace")

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        cast("asyncio.Transport", transport).write(self._request)

    def data_received(self, data: bytes) -> None:
        self._head += data
        has_read_enough = b"\r\n\r\n" in self._head or len(self._head) > HEAD_BYTES
        if has_read_enough and not self.is_open.done():
            self.is_open.set_result(_SUCCESS_STATUS_LINE.match(self._head) is not None)

    def connection_lost(self, _: Exception | None) -> None:
        if not self.is_open.done():
            self.is_open.set_result(False)


async def open_tunnel(proxy: tuple[str, int], host: str, port: int) -> asyncio.Transport:
    """Open a tunnel to ``host`` through an HTTP proxy and return its transport. Raises OSError on failure.

    The caller must set a new protocol on the transport.
    """
    authority = f"[{host}]:{port}" if ":" in host else f"{host}:{port}"
    request = f"CONNECT {authority} HTTP/1.1\r\nHost: {authority}\r\n\r\n".encode()

    loop = asyncio.get_running_loop()
    transport, handshake = await loop.create_connection(lambda: _ConnectProtocol(request), *proxy)
    try:
        if await handshake.is_open:
            return transport
    except asyncio.CancelledError:
        transport.abort()
        raise

    transport.abort()
    raise TunnelRefused(handshake.status_line or "the proxy closed the connection")
