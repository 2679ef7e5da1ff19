"""Caches the responses to anonymous visitors for a second, as the gateway does for containers."""

import asyncio
from collections.abc import Callable, Hashable
from contextlib import suppress
from dataclasses import dataclass

from cachetools import TTLCache
from starlette.datastructures import Headers
from starlette.types import ASGIApp, Message, Receive, Scope, Send

from deploy.whole.slots import MAX_WAIT_SECONDS
from services.portal.sign_in.cookies import COOKIE_PREFIX
from shared.kernel.headers import allows_shared_cache

SECONDS = 1.0
MAX_BYTES = 16 * 1024 * 1024
MAX_BODY_BYTES = 2 * 1024 * 1024
ENTRY_BYTES = 1024
"""An estimate of the memory that an entry uses apart from its text, so that empty responses also fill the cache."""

KEY_HEADERS = ("host", "if-none-match", "if-modified-since", "range", "if-range")
"""The request headers that change a response although ``Vary`` does not name them."""

Variant = tuple[tuple[str, str], ...]
"""Names of request headers, each with its value."""


@dataclass(frozen=True, slots=True)
class _CachedResponse:
    """A complete response. It is valid for requests with the headers in ``variant``."""

    status: int
    headers: tuple[tuple[bytes, bytes], ...]
    body: bytes
    variant: Variant
    size: int

    async def send(self, send: Send, *more_headers: tuple[bytes, bytes]) -> None:
        headers = [*self.headers, *more_headers]
        await send({"type": "http.response.start", "status": self.status, "headers": headers})
        await send({"type": "http.response.body", "body": self.body})


class ResponseCache:
    """Stores the responses that are marked ``public``, for GET requests without a token or a cookie of Gongyue.

    While a response is being computed, identical requests wait for it. If it cannot be stored, each of them gets its
    own. A response from the cache has an ``Age`` header.
    """

    def __init__(self, seconds: float = SECONDS, max_bytes: int = MAX_BYTES) -> None:
        self._stored: TTLCache[Hashable, _CachedResponse] = TTLCache(
            max_bytes, seconds, getsizeof=lambda stored: stored.size
        )
        self._computing: dict[Hashable, asyncio.Event] = {}

    async def respond(
        self, app: ASGIApp, scope: Scope, receive: Receive, send: Send, *, is_delayed: bool = False
    ) -> None:
        """Send a stored response, or else run ``app``. Identical anonymous requests wait for the first one's response.

        ``is_delayed`` means that this request will queue behind others of its client, so no request waits for it.
        """
        headers = Headers(scope=scope)
        if scope["method"] != "GET" or not _is_anonymous(headers):
            await app(scope, receive, send)
            return

        key: Hashable = (
            scope["raw_path"],
            scope["query_string"],
            _header_values(headers, *KEY_HEADERS),
        )
        # The first response for an address tells which headers matter. Its other variants have them in their keys.
        for _ in range(2):
            if computing := self._computing.get(key):
                with suppress(TimeoutError):
                    await asyncio.wait_for(computing.wait(), MAX_WAIT_SECONDS)

            stored = self._stored.get(key)
            if stored is None and not computing and not is_delayed:
                await self._compute(key, app, scope, receive, send)
                return
            if stored is None:
                break

            variant = _header_values(headers, *(name for name, _value in stored.variant))
            if variant == stored.variant:
                await stored.send(send, (b"age", b"0"))
                return
            key = key, variant

        await app(scope, receive, send)

    async def _compute(
        self, key: Hashable, app: ASGIApp, scope: Scope, receive: Receive, send: Send
    ) -> None:
        """Run ``app``, cache its response if that is allowed, and wake the requests that wait for it."""
        computed = asyncio.Event()
        self._computing[key] = computed

        def finish(stored: _CachedResponse | None) -> None:
            if not computed.is_set():
                if stored and stored.size <= self._stored.maxsize:
                    self._stored[key] = stored
                del self._computing[key]
                computed.set()

        try:
            await app(scope, receive, _Recorder(scope, send, finish).send)
        finally:
            # Release the waiting requests even if the app has failed. A second call does nothing.
            finish(None)


class _Recorder:
    """Collects a response that can be stored, and passes any other through.

    It calls ``finish`` before it sends anything, so that a slow client does not delay the waiting requests.
    """

    def __init__(
        self, scope: Scope, send: Send, finish: Callable[[_CachedResponse | None], None]
    ) -> None:
        self._scope = scope
        self._send = send
        self._finish = finish
        self._start: Message | None = None
        self._body = bytearray()

    async def send(self, message: Message) -> None:
        if message["type"] == "http.response.start" and _can_be_stored(message):
            self._start = message
        elif self._start is None:
            self._finish(None)
            await self._send(message)
        else:
            self._body += message.get("body", b"")
            if not message.get("more_body"):
                stored = self._complete_response(self._start)
                self._finish(stored)
                await stored.send(self._send)

    def _complete_response(self, start: Message) -> _CachedResponse:
        """Build the cache entry. Its ``variant`` holds the request headers that the response's ``Vary`` names."""
        headers = tuple(start["headers"])
        scope = self._scope
        variant = _header_values(Headers(scope=scope), *_varies_by(Headers(raw=list(headers))))

        # The key holds the address and some headers of the request.
        texts = [scope["raw_path"], scope["query_string"], self._body]
        texts += [name + value for name, value in (*headers, *scope["headers"])]
        size = ENTRY_BYTES + sum(map(len, texts))
        return _CachedResponse(
            status=start["status"],
            headers=headers,
            body=bytes(self._body),
            variant=variant,
            size=size,
        )


def _is_anonymous(headers: Headers) -> bool:
    """Check that a request has neither a token nor a cookie of Gongyue.

    Other cookies, such as those of the association's main site, do not count, because Gongyue ignores them.
    """
    has_cookie = any(COOKIE_PREFIX in line for line in headers.getlist("cookie"))
    return not has_cookie and "authorization" not in headers


def _can_be_stored(start: Message) -> bool:
    """Whether the response is public and small. A stream has no ``Content-Length``, and is not stored."""
    headers = Headers(raw=start.get("headers", []))
    if not allows_shared_cache(headers.get("cache-control")):
        return False
    if "set-cookie" in headers or "*" in _varies_by(headers):
        return False

    length = headers.get("content-length")
    is_small = length is not None and int(length) <= MAX_BODY_BYTES
    return bool(start["status"] == 304 or (start["status"] == 200 and is_small))


def _varies_by(response_headers: Headers) -> list[str]:
    names = ",".join(response_headers.getlist("vary")).lower().replace(",", " ").split()
    return [name for name in names if name != "cookie"]


def _header_values(headers: Headers, *names: str) -> Variant:
    return tuple((name, ", ".join(headers.getlist(name))) for name in names)
