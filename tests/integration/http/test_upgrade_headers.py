"""Request bodies reach the services intact, regardless of ``Upgrade``, ``Expect`` and chunked encoding."""

import re

import pytest
from starlette.requests import Request
from starlette.responses import Response
from starlette.types import Receive, Scope, Send

from tests.support.checks.openapi_checks import document_of
from tests.support.gateway import running_gateway
from tests.support.requests.world import Who, World
from tests.support.sockets import LiveServer, as_bytes, listening, read_response
from tests.support.stderr_logging import log_to_stderr

pytestmark = [pytest.mark.slow, pytest.mark.asyncio(loop_scope="session")]

JAVA = {
    "Connection": "Upgrade, HTTP2-Settings",
    "HTTP2-Settings": "AAEAAEAAAAIAAAABAAMAAABkAAQBAAAAAAUAAEAA",
    "Upgrade": "h2c",
    "User-Agent": "Java-http-client/17.0.17",
}
"""The headers that Java's HttpClient adds to each plain HTTP request. ``curl --http2`` sends nearly the same."""

LENGTH, CHUNKED = {"Content-Length": "4"}, {"Transfer-Encoding": "chunked"}
CHUNKS = b"1\r\na\r\n3;note=x\r\nbcd\r\n0\r\nTrailer: x\r\n\r\n"
REQUEST_VARIANTS = {
    "Java's client": ("POST", {**JAVA, **LENGTH}, b"abcd"),
    "Java's client with a stream": ("POST", {**JAVA, **CHUNKED}, CHUNKS),
    "offer of WebSockets": (
        "POST",
        {"Connection": "upgrade", "Upgrade": "websocket", **LENGTH},
        b"abcd",
    ),
    "offer of TLS": ("PUT", {"Connection": "upgrade", "Upgrade": "TLS/1.2", **LENGTH}, b"abcd"),
    "chunked": ("PATCH", CHUNKED, CHUNKS),
    "asks first": ("POST", {"Expect": "100-continue", **LENGTH}, b"abcd"),
    "asks first, in chunks": ("POST", {**JAVA, "Expect": "100-continue", **CHUNKED}, CHUNKS),
    "DELETE": ("DELETE", LENGTH, b"abcd"),
    "GET": ("GET", LENGTH, b"abcd"),
}


async def echo(scope: Scope, receive: Receive, send: Send) -> None:
    """Respond with the request body."""
    body = await Request(scope, receive).body()
    await Response(body)(scope, receive, send)


@pytest.mark.parametrize("name", REQUEST_VARIANTS)
async def test_body_and_next_pipelined_request_arrive_intact(name: str) -> None:
    method, headers, body = REQUEST_VARIANTS[name]
    sent = as_bytes(method, "/", headers) + body + as_bytes("POST", "/", {}, b"next")
    async with listening(echo) as server, running_gateway(server.port) as gateway_port:
        for place in (server, LiveServer(gateway_port)):
            reader, writer = await place.connect()
            writer.write(sent)
            answers = [await read_response(reader) for _ in range(2 + ("Expect" in headers))]
            writer.close()
            bodies = [answer and answer.body for answer in answers]
            assert bodies[-2:] == [b"abcd", b"next"]


async def test_every_route_gets_the_body_that_javas_client_sends(world: World) -> None:
    """The body is invalid JSON, so the error ``not_json`` shows that it reached the route.

    Includes routes with an optional body, where a lost body would silently change the request's effect.
    """
    refused = {}
    headers = {
        "Authorization": f"Bearer {world.bearer(Who.FULL)}",
        "Content-Type": "application/json",
    }

    async with listening(world.host) as server:
        for app in world.apps.values():
            for path, operations in document_of(app)["paths"].items():
                for method, operation in operations.items():
                    media_types = operation.get("requestBody", {}).get("content", {})
                    if "application/json" not in media_types:
                        continue
                    sent = as_bytes(
                        method.upper(), re.sub(r"{\w+}", "1", path), {**JAVA, **headers}, b"{"
                    )
                    answer = await server.send(sent)
                    refused[f"{method} {path}"] = answer and (
                        answer.status,
                        b"not_json" in answer.body,
                    )

    assert len(refused) > 50, "too few routes with a body were found"
    assert set(refused.values()) == {(400, True)}, refused


async def test_upgrade_requests_are_not_logged(capfd: pytest.CaptureFixture[str]) -> None:
    with log_to_stderr():
        async with listening(echo) as server:
            await server.send(as_bytes("POST", "/", JAVA, b"abcd"))
            await server.send(b"no HTTP\r\n\r\n")
    log = capfd.readouterr().err
    assert "Invalid HTTP request" in log
    assert "pgrade" not in log
    assert "WebSocket" not in log
