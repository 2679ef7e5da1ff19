"""Per-client request limits and load shedding for the single-process server.

In container deployments, ``deploy/gateway/nginx.conf`` applies the per-client limits. Here, a reverse proxy on the same
machine terminates TLS and passes the client's address in ``X-Forwarded-For``. The web server trusts that header only
from a loopback address, and reports its value as the ASGI client. This module never logs an address, because oversight
reports must leave no trace.
"""

import asyncio
from collections import Counter
from collections.abc import Awaitable, Callable
from contextlib import suppress
from ipaddress import ip_address

from starlette.datastructures import Headers
from starlette.requests import ClientDisconnect
from starlette.types import ASGIApp, Message, Receive, Scope, Send

from deploy.whole.rejections import rejection_response
from deploy.whole.response_cache import ResponseCache
from deploy.whole.slots import Busy, Slot, Slots
from services.signin.protocol import PREFIX
from shared.http.bodies.reading import INITIAL_TIMEOUT_SECONDS, MIN_BYTES_PER_SECOND
from shared.http.load.throttling import RateLimiter
from shared.http.server.framing import MAX_DRAIN_BYTES, MAX_KEEP_ALIVE_BODY_BYTES
from shared.kernel.errors import TooOften
from shared.kernel.headers import network_of
from shared.logs import get_logger

log = get_logger(__name__)

REQUEST_RATE_LIMIT = (1000, 10)
"""Rate limit for the requests from one IP address, as ``(burst size, seconds to refill)``.

Many users can share an address, so the limit is only meant to stop floods.
"""

PREFLIGHT_RATE_LIMIT = (2000, 10)
"""The separate, higher limit for CORS preflights. If one is refused, the browser hides the 429 from the frontend."""

SIGN_IN_RATE_LIMIT = (600, 60)
"""Rate limit for sign-in form submissions from one IP address, as ``(burst size, seconds to refill)``.

Each submission can send an e-mail or try a code. The limit is high enough for all attendees of a meeting to sign in
from one address.
"""

MAX_OPEN_REQUESTS = 200
"""Maximum number of concurrent requests from one client, so that slow requests cannot exhaust the connections."""

SEND_SECONDS = 30
EXEMPT_PATHS = ("/livez", "/readyz", "/pages/")
"""Path prefixes exempt from load shedding: health checks, and the style sheet of pages already served."""


class _Rejected(Exception):
    """Raised to reject the current request with the HTTP status code ``status``."""

    def __init__(self, status: int) -> None:
        self.status = status


class AdmissionControl:
    """ASGI middleware that enforces rate limits, request body limits and a limit on concurrent requests.

    Local requests that did not come through a proxy are exempt, such as those of ``gongyue check``, monitoring and
    trials. A response from the ``cache`` counts against the rate limits, but needs no slot.
    """

    def __init__(
        self,
        app: ASGIApp,
        slots: Slots | None = None,
        body_seconds: float = INITIAL_TIMEOUT_SECONDS,
        cache: ResponseCache | None = None,
    ) -> None:
        self._cache = cache
        self._app = app
        self._slots = slots or Slots()
        self._body_seconds = body_seconds
        self._limits = RateLimiter()
        self._open_requests = Counter[str]()

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        visitor = client_address(scope) if scope["type"] == "http" else None
        # Local requests and lifespan events are not limited.
        if visitor is None:
            await self._through_cache(self._app, scope, receive, send)
            return

        visit = _Visit(scope, receive, send, self._body_seconds)
        self._open_requests[visitor] += 1
        try:
            await self._admit(scope, visit, visitor)
        except _Rejected as rejection:
            await visit.reject(rejection.status)
        except ClientDisconnect:
            pass
        finally:
            visit.release_slot()
            self._open_requests[visitor] -= 1
            if not self._open_requests[visitor]:
                del self._open_requests[visitor]

    async def _admit(self, scope: Scope, visit: _Visit, visitor: str) -> None:
        """Check the client's limits and buffer the body. Then answer from the cache, or run the app in a slot."""
        path = scope["path"].rstrip("\n")  # a route also matches its path with a trailing newline
        signs_in = scope["method"] == "POST" and path == f"{PREFIX}/authorize"
        self._check_limits(visitor, scope["method"], signs_in=signs_in)
        # Only local requests, which do not come through here, may read the metrics.
        if path == "/metrics":
            raise _Rejected(404)

        await visit.read_ahead()

        headers = [header for header in scope["headers"] if header[0] != b"x-real-ip"]
        # So that one client cannot use up another's sign-in codes.
        if path.startswith(f"{PREFIX}/"):
            headers.append((b"x-real-ip", visitor.encode()))

        async def run_in_slot(scope: Scope, receive: Receive, send: Send) -> None:
            if not path.startswith(EXEMPT_PATHS):
                await visit.acquire_slot(lambda: self._slot(visitor))
            if signs_in:  # sign-in uses little CPU, but waits for the mail server
                visit.release_slot()
            await self._app(scope, receive, send)

        scope = {**scope, "headers": headers}
        # If this request will queue behind its client's others, identical requests must not wait for its response.
        is_delayed = self._slots.is_waiting(visitor)
        await self._through_cache(
            run_in_slot, scope, visit.receive, visit.send, is_delayed=is_delayed
        )

    async def _through_cache(
        self, app: ASGIApp, scope: Scope, receive: Receive, send: Send, *, is_delayed: bool = False
    ) -> None:
        if self._cache and scope["type"] == "http":
            await self._cache.respond(app, scope, receive, send, is_delayed=is_delayed)
        else:
            await app(scope, receive, send)

    def _check_limits(self, visitor: str, method: str, *, signs_in: bool) -> None:
        try:
            if method == "OPTIONS":
                self._limits.check((method, visitor), *PREFLIGHT_RATE_LIMIT)
            else:
                self._limits.check(visitor, *REQUEST_RATE_LIMIT)
            if signs_in:
                self._limits.check((PREFIX, visitor), *SIGN_IN_RATE_LIMIT)
        except TooOften:
            raise _Rejected(429) from None
        if self._open_requests[visitor] > MAX_OPEN_REQUESTS:
            raise _Rejected(429)

    async def _slot(self, visitor: str) -> Slot:
        """Wait for a concurrency slot. Under overload, reject the request with 503, and log that once a minute."""
        try:
            return await self._slots.acquire(visitor)
        except Busy:
            with suppress(TooOften):
                self._limits.check(Busy, 1, 60)
                log.warning("overloaded", hint="Requests are refused. This is said once a minute.")
            raise _Rejected(503) from None


def client_address(scope: Scope) -> str | None:
    """Return the normalized IP address used for rate limiting, or None for a local, unproxied request.

    The ``Forwarded`` header only shows that the request was proxied. The address in it is not trusted, because Caddy
    passes it on from the client unchanged.
    """
    client = (scope.get("client") or ("",))[0]
    try:
        network = network_of(client)
    except ValueError:
        return "unknown"

    is_local = ip_address(client).is_loopback or ip_address(network).is_loopback
    headers = Headers(scope=scope)
    is_proxied = "x-forwarded-for" in headers or "forwarded" in headers
    return None if is_local and not is_proxied else network


class _Visit:
    """Wraps one request's ASGI ``receive`` and ``send`` to enforce body limits and manage its concurrency slot.

    The request holds no slot while it waits for the client, so slow clients cannot block others.
    """

    def __init__(self, scope: Scope, receive: Receive, send: Send, seconds: float) -> None:
        self._scope = scope
        self._receive = receive
        self._send = send
        self._buffered_message: Message | None = None
        self._received_bytes = 0
        self._max_pause_seconds = seconds
        self._seconds_left = seconds
        self._is_body_complete = False
        self._is_answered = False
        self._is_refused = False
        self._take_slot: Callable[[], Awaitable[Slot]] | None = None
        self._slot: Slot | None = None

    async def read_ahead(self) -> None:
        """Buffer the request body, or the start of a large one.

        Raise ``_Rejected`` if the body is too large or too slow, and ``ClientDisconnect`` if the client disconnects.
        """
        if int(Headers(scope=self._scope).get("content-length", 0)) > MAX_DRAIN_BYTES:
            raise _Rejected(413)

        body = bytearray()
        while not self._is_body_complete and self._received_bytes <= MAX_KEEP_ALIVE_BODY_BYTES:
            message = await self._next_chunk()
            if message["type"] != "http.request":
                raise ClientDisconnect
            body += message.get("body", b"")

        has_more = not self._is_body_complete
        self._buffered_message = {
            "type": "http.request",
            "body": bytes(body),
            "more_body": has_more,
        }

    async def acquire_slot(self, take: Callable[[], Awaitable[Slot]]) -> None:
        """Wait for a concurrency slot. Raise ``_Rejected`` if the server is overloaded."""
        self._slot = await take()
        self._take_slot = take

    def release_slot(self) -> None:
        """Release the request's concurrency slot, if it holds one."""
        if self._slot:
            self._slot.release()

    async def receive(self) -> Message:
        """Return the next ASGI message for the app.

        A rejected request appears to the app as a client disconnect, so that the app does not process it.
        """
        if message := self._buffered_message:
            self._buffered_message = None
            return message
        if self._is_refused:
            return {"type": "http.disconnect"}
        if self._is_body_complete or self._is_answered:
            return await self._receive()
        return await self._more_of_a_large_body()

    async def send(self, message: Message) -> None:
        """Send an ASGI response message. Raise ``ClientDisconnect`` if the client does not read it in time."""
        if self._is_refused:
            return

        self._is_answered = True
        self.release_slot()
        try:
            async with asyncio.timeout(SEND_SECONDS):
                await self._send(message)
        except TimeoutError:
            self._is_refused = True
            raise ClientDisconnect from None

    async def reject(self, status: int) -> None:
        """Send an error response with ``status``, and discard anything that the app sends afterwards."""
        self._is_refused = True
        await rejection_response(self._scope, status)(self._scope, self._receive, self._send)

    async def _more_of_a_large_body(self) -> Message:
        """Receive the next chunk without holding a slot, and take a slot again when the body is complete."""
        self.release_slot()
        try:
            message = await self._next_chunk()
            if self._is_body_complete and self._take_slot:
                await self.acquire_slot(self._take_slot)
        except _Rejected as rejection:
            await self.reject(rejection.status)
            return {"type": "http.disconnect"}
        return message

    async def _next_chunk(self) -> Message:
        """Receive the next chunk of the request body, enforcing the size limit and the minimum upload speed.

        The client may pause for a few seconds, but must sustain the API's minimum speed. Only the time spent waiting
        for the client counts.
        """
        clock = asyncio.get_running_loop().time
        started_at = clock()
        try:
            async with asyncio.timeout(self._seconds_left):
                message = await self._receive()
        except TimeoutError:
            raise _Rejected(408) from None

        size = len(message.get("body", b""))
        self._received_bytes += size
        seconds_left = self._seconds_left - (clock() - started_at) + size / MIN_BYTES_PER_SECOND
        self._seconds_left = min(seconds_left, self._max_pause_seconds)

        if self._received_bytes > MAX_DRAIN_BYTES:
            raise _Rejected(413)
        self._is_body_complete = not message.get("more_body", False)
        return message
