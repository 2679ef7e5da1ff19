"""What ``deploy/gateway/nginx.conf`` does for containers: limits for each visitor. And an early refusal if too many come.

A proxy on this machine ends TLS and names the visitor in ``X-Forwarded-For``. The web server believes this header only from a
loopback address, and gives us the visitor as the client. Nothing here logs an address: oversight reports must leave no trace.
"""

import asyncio
from collections import Counter
from collections.abc import Awaitable, Callable
from contextlib import suppress
from ipaddress import ip_address

from starlette.datastructures import Headers
from starlette.requests import ClientDisconnect
from starlette.types import ASGIApp, Message, Receive, Scope, Send

from deploy.whole.refusals import refusal
from deploy.whole.slots import Busy, Slot, Slots
from services.signin.protocol import PREFIX
from shared.http.bodies import FIRST_SECONDS, LOWEST_SPEED
from shared.http.server.framing import MOST_BYTES, SMALL
from shared.http.throttling import Limits
from shared.kernel.errors import TooOften
from shared.kernel.headers import network_of
from shared.logs import get_logger

log = get_logger(__name__)

REQUESTS = (1000, 10)
"""So many at once, which come back in so many seconds. Many people can share an address, so this only stops floods."""

SIGN_IN_FORMS = (600, 60)
"""Each can send an e-mail, or try a code. Everybody at a meeting can sign in through one address."""

MOST_OPEN = 200
"""Unfinished requests of one visitor. Slow ones must not use up the connections of the process."""

SEND_SECONDS = 30
ALWAYS_ANSWERED = ("/livez", "/readyz", "/pages/")
"""The health checks, and the style sheet of a page that was answered."""


class _Stopped(Exception):
    """The request is refused with this status."""

    def __init__(self, status: int) -> None:
        self.status = status


class AdmissionControl:
    """ASGI middleware. Programs on this machine that name no visitor pass freely: ``gongyue check``, monitoring, trials."""

    def __init__(
        self, app: ASGIApp, slots: Slots | None = None, body_seconds: float = FIRST_SECONDS
    ) -> None:
        self._app, self._slots, self._body_seconds = app, slots or Slots(), body_seconds
        self._limits = Limits()
        self._open = Counter[str]()

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        """Handle one ASGI connection."""
        visitor = visitor_of(scope) if scope["type"] == "http" else None
        if visitor is None:
            await self._app(scope, receive, send)
            return
        visit = _Visit(scope, receive, send, self._body_seconds)
        self._open[visitor] += 1
        try:
            await self._let_in(scope, visit, visitor)
        except _Stopped as stopped:
            await visit.refuse(stopped.status)
        except ClientDisconnect:
            pass
        finally:
            visit.leave()
            self._open[visitor] -= 1
            if not self._open[visitor]:
                del self._open[visitor]

    async def _let_in(self, scope: Scope, visit: "_Visit", visitor: str) -> None:
        path = scope["path"].rstrip("\n")  # a route also takes its path with this at the end
        signs_in = scope["method"] == "POST" and path == f"{PREFIX}/authorize"
        self._count(visitor, signs_in=signs_in)
        if path == "/metrics":
            raise _Stopped(404)
        await visit.read_ahead()
        if not path.startswith(ALWAYS_ANSWERED):
            await visit.enter(lambda: self._slot(visitor))
        if signs_in:  # it costs little, but waits for the mail server
            visit.leave()
        headers = [header for header in scope["headers"] if header[0] != b"x-real-ip"]
        if path.startswith(f"{PREFIX}/"):  # so that nobody uses up the codes of somebody else
            headers.append((b"x-real-ip", visitor.encode()))
        await self._app({**scope, "headers": headers}, visit.receive, visit.send)

    def _count(self, visitor: str, *, signs_in: bool) -> None:
        try:
            self._limits.check(visitor, *REQUESTS)
            if signs_in:
                self._limits.check((PREFIX, visitor), *SIGN_IN_FORMS)
        except TooOften:
            raise _Stopped(429) from None
        if self._open[visitor] > MOST_OPEN:
            raise _Stopped(429)

    async def _slot(self, visitor: str) -> Slot:
        try:
            return await self._slots.take(visitor)
        except Busy:
            with suppress(TooOften):
                self._limits.check(Busy, 1, 60)
                log.warning("overloaded", hint="Requests are refused. This is said once a minute.")
            raise _Stopped(503) from None


def visitor_of(scope: Scope) -> str | None:
    """The IP address under which a request is counted. None for a program on this machine.

    ``Forwarded`` shows that a proxy has passed the request on. Its address is not believed, because Caddy leaves it as visitors send it.
    """
    client = (scope.get("client") or ("",))[0]
    try:
        network = network_of(client)
    except ValueError:
        return "unknown"
    is_here = ip_address(client).is_loopback or ip_address(network).is_loopback
    headers = Headers(scope=scope)
    is_passed_on = "x-forwarded-for" in headers or "forwarded" in headers
    return None if is_here and not is_passed_on else network


class _Visit:
    """A request and its answer. It has no place while it waits for the visitor, so slow ones keep nobody out."""

    def __init__(self, scope: Scope, receive: Receive, send: Send, seconds: float) -> None:
        self._scope, self._receive, self._send = scope, receive, send
        self._ahead: Message | None = None
        self._size, self._seconds, self._seconds_left = 0, seconds, seconds
        self._has_arrived = self._is_answered = self._is_refused = False
        self._take: Callable[[], Awaitable[Slot]] | None = None
        self._slot: Slot | None = None

    async def read_ahead(self) -> None:
        """Read the body, or the beginning of a large one. Raises _Stopped and ClientDisconnect."""
        if int(Headers(scope=self._scope).get("content-length", 0)) > MOST_BYTES:
            raise _Stopped(413)
        pieces = bytearray()
        while not self._has_arrived and self._size <= SMALL:
            message = await self._next_piece()
            if message["type"] != "http.request":
                raise ClientDisconnect
            pieces += message.get("body", b"")
        more = not self._has_arrived
        self._ahead = {"type": "http.request", "body": bytes(pieces), "more_body": more}

    async def enter(self, take: Callable[[], Awaitable[Slot]]) -> None:
        """Wait for a place. Raises _Stopped."""
        self._take, self._slot = take, await take()

    def leave(self) -> None:
        """Free the place, if it has one."""
        if self._slot:
            self._slot.leave()

    async def receive(self) -> Message:
        """The next piece for the app. It learns of a refusal as if the visitor had gone, so it does nothing."""
        if message := self._ahead:
            self._ahead = None
            return message
        if self._is_refused:
            return {"type": "http.disconnect"}
        if self._has_arrived or self._is_answered:
            return await self._receive()
        return await self._more_of_a_large_body()

    async def send(self, message: Message) -> None:
        """Send a part of the app's answer. Raises ClientDisconnect if the visitor does not take it."""
        if self._is_refused:
            return
        self._is_answered = True
        self.leave()
        try:
            async with asyncio.timeout(SEND_SECONDS):
                await self._send(message)
        except TimeoutError:
            self._is_refused = True
            raise ClientDisconnect from None

    async def refuse(self, status: int) -> None:
        """Answer in place of the app."""
        self._is_refused = True
        await refusal(self._scope, status)(self._scope, self._receive, self._send)

    async def _more_of_a_large_body(self) -> Message:
        self.leave()
        try:
            message = await self._next_piece()
            if self._has_arrived and self._take:
                await self.enter(self._take)
        except _Stopped as stopped:
            await self.refuse(stopped.status)
            return {"type": "http.disconnect"}
        return message

    async def _next_piece(self) -> Message:
        """A body can pause for some seconds, and must keep the lowest speed of the API. Only waiting for it counts."""
        clock = asyncio.get_running_loop().time
        begun = clock()
        try:
            async with asyncio.timeout(self._seconds_left):
                message = await self._receive()
        except TimeoutError:
            raise _Stopped(408) from None
        size = len(message.get("body", b""))
        self._size += size
        left = self._seconds_left - (clock() - begun) + size / LOWEST_SPEED
        self._seconds_left = min(left, self._seconds)
        if self._size > MOST_BYTES:
            raise _Stopped(413)
        self._has_arrived = not message.get("more_body", False)
        return message
