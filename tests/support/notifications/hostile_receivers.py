"""Mock webhook receivers for tests: working, slow, faulty and malicious ones.

    async with running_receivers() as receivers:
        url = receivers.url("status/503")

The first path segment selects the behavior, which is a key of ``HANDLERS`` or ``SCRIPTS``, and the rest is its
argument. The behavior ``slow_tls`` accepts connections but never completes the TLS handshake. ``receivers.received``
holds the requests.
"""

import asyncio
import gzip
import json
import ssl
from collections.abc import AsyncIterator, Awaitable, Mapping
from contextlib import asynccontextmanager, suppress
from dataclasses import dataclass, field
from typing import NamedTuple
from urllib.parse import unquote

LOOPBACK = "127.0.0.1"
DRIP_SECONDS = 0.05


@dataclass(frozen=True, slots=True)
class Received:
    """A request that a mock receiver has received. Header names are in lower case."""

    behaviour: str
    argument: str
    headers: Mapping[str, str]
    body: bytes


@dataclass(slots=True)
class MockReceivers:
    """The running mock webhook receivers. ``connections`` counts all accepted connections."""

    scheme: str
    port: int = 0
    mute_port: int = 0
    connections: int = 0
    received: list[Received] = field(default_factory=list)
    _visits: set[asyncio.Task[None]] = field(default_factory=set)

    def url(self, behaviour: str, host: str = LOOPBACK) -> str:
        """Return the URL of a receiver with this behavior, for example ``ok``, ``status/503`` or ``late/14``."""
        if behaviour == "slow_tls":
            return f"https://{host}:{self.mute_port}/slow_tls"
        assert behaviour.partition("/")[0] in SCRIPTS.keys() | HANDLERS.keys(), behaviour
        return f"{self.scheme}://{host}:{self.port}/{behaviour}"

    def requests(self, behaviour: str) -> list[Received]:
        """Return the requests that were sent to receivers with this behavior."""
        return [request for request in self.received if request.behaviour == behaviour]

    async def close_connections(self) -> None:
        """Close all connections."""
        for visit in self._visits:
            visit.cancel()
        await asyncio.gather(*self._visits, return_exceptions=True)

    def receive(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        """Accept a connection and respond to its requests."""
        self._begin(self._answer(reader, writer), writer)

    def ignore(self, _: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        """Accept a connection and never send anything."""
        self._begin(asyncio.Event().wait(), writer)

    def _begin(self, serving: Awaitable[object], writer: asyncio.StreamWriter) -> None:
        async def visit() -> None:
            try:
                with suppress(ConnectionError, asyncio.IncompleteReadError):
                    await serving
                writer.close()
            except asyncio.CancelledError:
                writer.transport.abort()

        self.connections += 1
        task = asyncio.get_running_loop().create_task(visit())
        self._visits.add(task)
        task.add_done_callback(self._visits.discard)

    async def _answer(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        while True:
            request = await _read(reader)
            self.received.append(request)
            if request.behaviour in SCRIPTS:
                return await SCRIPTS[request.behaviour].play(writer)
            await HANDLERS[request.behaviour](Exchange(self, request, writer))


@asynccontextmanager
async def running_receivers(tls: ssl.SSLContext | None = None) -> AsyncIterator[MockReceivers]:
    """Run the mock webhook receivers for the duration of the block. They use TLS if ``tls`` is given."""
    receivers = MockReceivers("https" if tls else "http")
    async with (
        await asyncio.start_server(receivers.receive, LOOPBACK, 0, ssl=tls, backlog=1024) as main,
        await asyncio.start_server(receivers.ignore, LOOPBACK, 0, backlog=1024) as mute,
    ):
        receivers.port, receivers.mute_port = (
            server.sockets[0].getsockname()[1] for server in (main, mute)
        )
        try:
            yield receivers
        finally:
            await receivers.close_connections()


async def _read(reader: asyncio.StreamReader) -> Received:
    head = (await reader.readuntil(b"\r\n\r\n")).decode("latin-1").split("\r\n")
    pairs = (line.partition(":") for line in head[1:] if line)
    headers = {name.lower(): value.strip() for name, _, value in pairs}
    body = await reader.readexactly(int(headers.get("content-length", 0)))
    path = head[0].split(" ")[1].partition("?")[0]
    behaviour, _, argument = path.removeprefix("/").partition("/")
    return Received(behaviour, unquote(argument), headers, body)


@dataclass(frozen=True, slots=True)
class Script:
    """A fixed raw response to any request: ``opening``, followed by ``again`` repeated forever.

    If ``again`` is empty, the connection is closed after ``opening``.
    """

    opening: bytes = b""
    again: bytes = b""
    every_seconds: float = 0

    async def play(self, writer: asyncio.StreamWriter) -> None:
        writer.write(self.opening)
        await writer.drain()
        while self.again:
            writer.write(self.again)
            await writer.drain()
            await asyncio.sleep(self.every_seconds)


OK = b"HTTP/1.1 200 OK\r\n"
CHUNKED = OK + b"Transfer-Encoding: chunked\r\n\r\n"
TEN_GIGABYTES = b"Content-Length: 10000000000\r\n\r\n"
PIECE = b"x" * 16 * 1024
ZEROS_ZIPPED = gzip.compress(bytes(1000**2)) * 200

SCRIPTS = {
    "until_closed": Script(OK + b"\r\nuntil the end"),
    "hangs_up": Script(OK + b"Content-Length: 0\r\n\r\n"),
    "closes": Script(),
    "closes_midway": Script(OK + b"Content-Le"),
    "closes_early": Script(OK + b"Content-Length: 100\r\n\r\nonly this"),
    "http09": Script(b"<html>hello</html>\r\n"),
    "garbage": Script(again=bytes(range(256)) * 64),
    "two_answers": Script((OK + b"Content-Length: 0\r\n\r\n") * 2, b"HTTP", every_seconds=1),
    "interim": Script(
        b"HTTP/1.1 103 Early\r\nRetry-After: 9\r\n\r\n" + OK + b"Content-Length: 0\r\n\r\n"
    ),
    "switching": Script(b"HTTP/1.1 101 Switching Protocols\r\n\r\n", PIECE),
    "drip": Script(OK + TEN_GIGABYTES, b"x", DRIP_SECONDS),
    "drip_failure": Script(b"HTTP/1.1 500 No\r\n" + TEN_GIGABYTES, b"x", DRIP_SECONDS),
    "drip_headers": Script(OK + b"X-Drip: ", b"x", DRIP_SECONDS),
    "endless_headers": Script(OK, b"X-Endless: yes\r\n" * 1000),
    "endless_header": Script(OK + b"X-Endless: ", PIECE),
    "endless_interim": Script(again=b"HTTP/1.1 100 Continue\r\n\r\n"),
    "endless_body": Script(CHUNKED, b"%x\r\n%b\r\n" % (len(PIECE), PIECE)),
    "endless_chunk_size": Script(CHUNKED + b"1;", PIECE),
    "ten_gigabytes": Script(OK + TEN_GIGABYTES, PIECE),
    "gzip_bomb": Script(
        OK
        + b"Content-Encoding: gzip\r\nContent-Length: %d\r\n\r\n" % len(ZEROS_ZIPPED)
        + ZEROS_ZIPPED
    ),
}
"""Fixed raw responses by behavior name. The gzip bomb is 200 kB long and decompresses to 200 MB."""


class Exchange(NamedTuple):
    """A request awaiting its response, on a keep-alive connection."""

    zoo: MockReceivers
    request: Received
    writer: asyncio.StreamWriter

    async def respond(self, status: int, body: bytes = b"", *headers: str) -> None:
        """Send a complete response."""
        lines = [f"HTTP/1.1 {status} Whatever", f"Content-Length: {len(body)}", *headers, "", ""]
        self.writer.write("\r\n".join(lines).encode("latin-1") + body)
        await self.writer.drain()


async def ok(exchange: Exchange) -> None:
    """Respond with 200 and a small body."""
    await exchange.respond(200, b'{"ok":true}')


async def status(exchange: Exchange) -> None:
    """Respond with the status code given in the path, as in ``status/410``."""
    code = int(exchange.request.argument)
    await exchange.respond(code, b"" if code in {204, 304} else b"because")


async def late(exchange: Exchange) -> None:
    """Respond with 200 after the number of seconds given in the path, as in ``late/14``."""
    await asyncio.sleep(float(exchange.request.argument))
    await exchange.respond(200)


async def retry_after(exchange: Exchange) -> None:
    """Respond with 429 and the percent-encoded ``Retry-After`` value given in the path, as in ``retry_after/120``."""
    await exchange.respond(429, b"", f"Retry-After: {exchange.request.argument}")


async def redirect(exchange: Exchange) -> None:
    """Redirect to the ``ok`` receiver with the status code given in the path, as in ``redirect/308``."""
    await exchange.respond(
        int(exchange.request.argument), b"", f"Location: {exchange.zoo.url('ok')}"
    )


async def echo(exchange: Exchange) -> None:
    """Respond with 200 and the request's headers and body as JSON."""
    request = {"headers": dict(exchange.request.headers), "body": exchange.request.body.decode()}
    await exchange.respond(200, json.dumps(request).encode())


async def never(_: Exchange) -> None:
    """Never respond, and keep the connection open."""
    await asyncio.Event().wait()


HANDLERS = {
    answer.__name__: answer for answer in (ok, status, late, retry_after, redirect, echo, never)
}
