"""ASGI middleware that drains unread request bodies and rejects conflicting length headers."""

import asyncio
from contextlib import suppress

from starlette.datastructures import Headers
from starlette.responses import PlainTextResponse
from starlette.types import ASGIApp, Message, Receive, Scope, Send

from shared.kernel.headers import media_type_in

MAX_KEEP_ALIVE_BODY_BYTES = 64 * 1024
"""Largest request body, in bytes, for which the connection stays reusable after an early response."""

MAX_DRAIN_BYTES = 24 * 1024 * 1024
MAX_DRAIN_SECONDS = 10
"""Limits on the bytes read and the time spent draining a body after an early response. No route accepts a larger
body.
"""

AMBIGUOUS_LENGTH_RESPONSE = PlainTextResponse("Invalid HTTP request received.", 400)
"""The response to a request with both ``Content-Length`` and ``Transfer-Encoding``.

It is the same as the server's own response to other invalid HTTP requests.
"""


class FramingMiddleware:
    """ASGI middleware that drains the rest of the request body if the response is sent before it has been read.

    If the connection were closed immediately, the response would be lost: the client's operating system discards it
    when the rest of the request cannot be sent. nginx then returns 502.
    """

    def __init__(self, app: ASGIApp) -> None:
        self._app = app

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        """Normalize the headers and run the app. If it responds early, drain the rest of the request body."""
        headers = Headers()
        if scope["type"] == "http":
            scope = {**scope, "headers": _with_lists_joined(Headers(scope=scope))}
            headers = Headers(scope=scope)

        length = int(headers.get("content-length", 0))
        is_chunked = "transfer-encoding" in headers
        if not length and not is_chunked:
            await self._app(scope, receive, send)
            return

        # With both headers, a proxy may disagree on where the body ends, which allows request smuggling (RFC 9112,
        # 6.1).
        app = AMBIGUOUS_LENGTH_RESPONSE if is_chunked and "content-length" in headers else self._app
        exchange = _Exchange(
            receive, send, is_small=not is_chunked and length <= MAX_KEEP_ALIVE_BODY_BYTES
        )
        await app(
            {**scope, "headers": list(map(_normalize_content_type, headers.raw))},
            exchange.receive,
            exchange.send,
        )
        await exchange.finish()


def _with_lists_joined(headers: Headers) -> list[tuple[bytes, bytes]]:
    """Merge repeated ``Accept`` and ``Accept-Language`` headers into one line each.

    A list header can span several lines (RFC 9110, 5.3), but Starlette and FastAPI read only the first.
    """
    joined = headers.mutablecopy()
    for name in ("accept", "accept-language"):
        if len(lines := headers.getlist(name)) > 1:
            joined[name] = ", ".join(lines)
    return joined.raw


def _normalize_content_type(header: tuple[bytes, bytes]) -> tuple[bytes, bytes]:
    """Lowercase the media type in a ``Content-Type`` header, and return other headers unchanged.

    Starlette finds no fields in a form whose media type has both uppercase letters and parameters.
    """
    name, value = header
    if name != b"content-type":
        return header
    _, separator, parameters = value.partition(b";")
    return name, media_type_in(value.decode("latin-1")).encode("latin-1") + separator + parameters


class _Exchange:
    """Wraps the ASGI ``receive`` and ``send`` of one request, to detect a response sent before the body has been
    read.
    """

    def __init__(self, receive: Receive, send: Send, *, is_small: bool) -> None:
        self._receive = receive
        self._send = send
        self._is_small = is_small
        self._is_body_read = False
        self._is_response_early = False
        self._is_response_held_open = False

    async def receive(self) -> Message:
        message = await self._receive()
        self._is_body_read = not message.get("more_body", False)
        return message

    async def send(self, message: Message) -> None:
        """Forward an ASGI response message.

        An early response is sent in full, but is held open until ``finish`` has drained the request body.
        """
        if message["type"] == "http.response.start":
            self._is_response_early = not self._is_body_read
            if self._is_response_early and not self._is_small:
                message = {**message, "headers": [*message["headers"], (b"connection", b"close")]}
        elif self._is_response_early and not message.get("more_body", False):
            self._is_response_held_open = True
            message = {**message, "more_body": True}
        await self._send(message)

    async def finish(self) -> None:
        """Discard the remaining request body (within limits) and end the response, if the response was sent early."""
        if not self._is_response_held_open:
            return

        size = 0
        with suppress(TimeoutError):
            async with asyncio.timeout(MAX_DRAIN_SECONDS):
                while not self._is_body_read and size < MAX_DRAIN_BYTES:
                    size += len((await self.receive()).get("body", b""))
        await self._send({"type": "http.response.body"})
