"""The httpx client and transport for the portal's requests to the API in the same process."""

import asyncio
from collections.abc import AsyncIterator
from typing import Any

import httpx
from starlette.types import ASGIApp, Message, Scope

from services.portal.api import STREAMED


class InProcessClient(httpx.AsyncClient):
    """A client for an ASGI app at ``origin``.

    A request for a path, with no option but headers, goes straight to the transport. The API needs no cookies, redirects
    or merging of URLs, which take a tenth of a page's CPU time.
    """

    def __init__(self, app: ASGIApp, origin: str) -> None:
        self._direct = InProcessTransport(app)
        self._origin = origin
        uncompressed = {"Accept-Encoding": "identity"}  # in-process compression only wastes time
        super().__init__(transport=self._direct, base_url=origin, headers=uncompressed)

    async def request(self, method: str, url: httpx.URL | str, **options: Any) -> httpx.Response:
        is_plain = options.keys() <= {"headers"} and str(url).startswith("/")
        if not is_plain or any(self.event_hooks.values()):
            return await super().request(method, url, **options)

        request = httpx.Request(method, f"{self._origin}{url}", **options)
        response = await self._direct.handle_async_request(request)
        response.request = request
        await response.aread()
        return response


class InProcessTransport(httpx.AsyncBaseTransport):
    """Calls an ASGI app. A GET request with the extension ``STREAMED`` gets its response chunk by chunk.

    ``httpx.ASGITransport`` holds the whole response in memory, which a small server cannot do for a large archive.
    """

    def __init__(self, app: ASGIApp) -> None:
        self._app = app
        self._buffering = httpx.ASGITransport(app)

    async def handle_async_request(self, request: httpx.Request) -> httpx.Response:
        if not request.extensions.get(STREAMED):
            return await self._buffering.handle_async_request(request)

        body = _ResponseStream(self._app, _scope_of(request))
        try:
            start = await body.next_message()
        except BaseException:
            await body.aclose()
            raise
        return httpx.Response(start["status"], headers=start.get("headers"), stream=body)


class _ResponseStream(httpx.AsyncByteStream):
    """Runs the app in a task, which waits whenever it is one chunk ahead of the reader."""

    def __init__(self, app: ASGIApp, scope: Scope) -> None:
        self._messages = asyncio.Queue[Message](maxsize=1)
        self._has_sent_request = False
        self._is_closed = asyncio.Event()
        self._task = asyncio.create_task(self._run(app, scope))

    async def _run(self, app: ASGIApp, scope: Scope) -> None:
        try:
            await app(scope, self._receive, self._send)
        except Exception as error:  # the reader raises it
            await self._send({"type": "end", "error": error})
        else:
            await self._send({"type": "end", "error": None})

    async def _receive(self) -> Message:
        if not self._has_sent_request:
            self._has_sent_request = True
            return {"type": "http.request", "body": b""}
        await self._is_closed.wait()
        return {"type": "http.disconnect"}

    async def _send(self, message: Message) -> None:
        if self._is_closed.is_set():
            await asyncio.sleep(0)  # lets the app notice the disconnect
        else:
            await self._messages.put(message)

    async def next_message(self) -> Message:
        message = await self._messages.get()
        if message["type"] == "end":
            raise httpx.ReadError("the response is incomplete") from message["error"]
        return message

    async def __aiter__(self) -> AsyncIterator[bytes]:
        has_more = True
        while has_more:
            message = await self.next_message()
            has_more = message.get("more_body", False)
            yield message.get("body", b"")

    async def aclose(self) -> None:
        """Tell the app that the client has disconnected, as a web server does, and wait for it to finish."""
        self._is_closed.set()
        while not self._messages.empty():
            self._messages.get_nowait()
        await asyncio.wait([self._task])


def _scope_of(request: httpx.Request) -> Scope:
    url = request.url
    return {
        "type": "http",
        "asgi": {"version": "3.0"},
        "http_version": "1.1",
        "method": request.method,
        "scheme": url.scheme,
        "path": url.path,
        "raw_path": url.raw_path.partition(b"?")[0],
        "root_path": "",
        "query_string": url.query,
        "headers": [(name.lower(), value) for name, value in request.headers.raw],
        "server": (url.host, url.port),
        "client": ("127.0.0.1", 0),
    }
