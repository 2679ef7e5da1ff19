"""Where a request ends, if it is answered before that, or says so in two ways."""

import asyncio
from contextlib import suppress

from starlette.datastructures import Headers
from starlette.responses import PlainTextResponse
from starlette.types import ASGIApp, Message, Receive, Scope, Send

from shared.kernel.headers import media_type_in

SMALL = 64 * 1024
"""After an early answer to a body up to this size, the connection can be used again."""

MOST_BYTES = 24 * 1024 * 1024
MOST_SECONDS = 10
"""How much is read after an early answer, and for how long. No route accepts a larger body."""

AMBIGUOUS = PlainTextResponse("Invalid HTTP request received.", 400)
"""The same answer as that of the server to other requests that are no valid HTTP."""


class Framing:
    """Lets callers send their whole request, also if the answer comes early.

    If the connection ended at once, the answer would be lost: the caller's system drops it when it cannot send the rest. nginx then
    answers 502.
    """

    def __init__(self, app: ASGIApp) -> None:
        self._app = app

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        """Handle one ASGI connection."""
        headers = Headers()
        if scope["type"] == "http":
            scope = {**scope, "headers": _with_lists_joined(Headers(scope=scope))}
            headers = Headers(scope=scope)
        length, is_chunked = int(headers.get("content-length", 0)), "transfer-encoding" in headers
        if not length and not is_chunked:
            await self._app(scope, receive, send)
            return
        # With both, a proxy in front may see another end, and a second request in the body (RFC 9112, 6.1).
        app = AMBIGUOUS if is_chunked and "content-length" in headers else self._app
        exchange = _Exchange(receive, send, is_small=not is_chunked and length <= SMALL)
        await app(
            {**scope, "headers": list(map(_plain, headers.raw))}, exchange.receive, exchange.send
        )
        await exchange.finish()


def _with_lists_joined(headers: Headers) -> list[tuple[bytes, bytes]]:
    """A list can come in several lines (RFC 9110, 5.3), but Starlette and FastAPI read only the first."""
    joined = headers.mutablecopy()
    for name in ("accept", "accept-language"):
        if len(lines := headers.getlist(name)) > 1:
            joined[name] = ", ".join(lines)
    return joined.raw


def _plain(header: tuple[bytes, bytes]) -> tuple[bytes, bytes]:
    """Starlette finds no fields in a form whose media type has both capitals and parameters."""
    name, value = header
    if name != b"content-type":
        return header
    _, mark, parameters = value.partition(b";")
    return name, media_type_in(value.decode("latin-1")).encode("latin-1") + mark + parameters


class _Exchange:
    """A request with a body, and its answer."""

    def __init__(self, receive: Receive, send: Send, *, is_small: bool) -> None:
        self._receive, self._send, self._is_small = receive, send, is_small
        self._has_arrived = self._is_early = self._is_open = False

    async def receive(self) -> Message:
        message = await self._receive()
        self._has_arrived = not message.get("more_body", False)
        return message

    async def send(self, message: Message) -> None:
        """Send a part of the answer. The end of an early one waits for ``finish``, although the caller already has all of it."""
        if message["type"] == "http.response.start":
            self._is_early = not self._has_arrived
            if self._is_early and not self._is_small:
                message = {**message, "headers": [*message["headers"], (b"connection", b"close")]}
        elif self._is_early and not message.get("more_body", False):
            self._is_open = True
            message = {**message, "more_body": True}
        await self._send(message)

    async def finish(self) -> None:
        """After an early answer, throw away for a moment what still arrives."""
        if not self._is_open:
            return
        size = 0
        with suppress(TimeoutError):
            async with asyncio.timeout(MOST_SECONDS):
                while not self._has_arrived and size < MOST_BYTES:
                    size += len((await self.receive()).get("body", b""))
        await self._send({"type": "http.response.body"})
