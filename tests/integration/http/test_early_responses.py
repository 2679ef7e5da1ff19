"""A response reaches the client even if it is sent before the request body has fully arrived."""

import asyncio
from collections.abc import Iterator
from dataclasses import replace

import httpx
import pytest

from shared.http.app_state import service_state
from shared.http.server import framing
from tests.support.deployment.gateway_client import gateway_client
from tests.support.requests.world import Who, World
from tests.support.sockets import as_bytes, listening, read_response
from tests.support.suite import SUITE

pytestmark = [pytest.mark.slow, pytest.mark.asyncio(loop_scope="session")]


def rejected_uploads(world: World) -> dict[int, tuple[str, dict[str, str]]]:
    """Return the path and headers of uploads that are rejected before their body is read, by expected status."""
    csv = {"Content-Type": "text/csv"}
    officer, stranger = world.headers(Who.REGISTRAR), world.headers(Who.STRANGER)
    return {
        401: ("/v1/imports", csv),
        404: ("/v1/nothing", csv),
        405: ("/v1/register", csv),
        413: ("/v1/applications", {"Content-Type": "application/json", **stranger}),
        415: ("/v1/imports", {"Content-Type": "image/png", **officer}),
        422: ("/v1/imports?page=1", {**csv, **officer}),
        429: ("/v1/convention/imports", {**csv, **world.headers(Who.SECRETARY)}),
        431: ("/v1/imports", {**csv, "X-A": "x" * 9_000, "X-B": "x" * 9_000}),
    }


@pytest.fixture
def one_request_a_minute(world: World) -> Iterator[None]:
    """Set the rate limit of the amendments service to one request per minute and caller."""
    state = service_state(world.apps["amendments"])
    service = state.service
    suite = SUITE.model_copy(update={"requests_per_minute": 1})
    state.service = replace(service, suite=suite)
    yield
    state.service = service


@pytest.mark.deploy
@pytest.mark.usefixtures("one_request_a_minute")
@pytest.mark.parametrize(("megabytes", "times"), [(0.1, 8), (2, 8), (20, 1)])
async def test_rejected_upload_receives_its_error_response_through_the_gateway(
    world: World, megabytes: float, times: int
) -> None:
    """The uploads run in threads, so that they are still sending while the service responds."""
    content, found = b"x" * int(megabytes * 1024 * 1024), {}
    async with gateway_client(world.host) as http:

        def upload(path: str, headers: dict[str, str]) -> int:
            url = http.base_url.join(path)
            return httpx.post(url, content=content, headers=headers, timeout=60).status_code

        for status, request in rejected_uploads(world).items():
            # Uses up the rate limit.
            await http.get("/v1/proposals", headers=world.headers(Who.SECRETARY))
            answers = [await asyncio.to_thread(upload, *request) for _ in range(times)]
            found[status] = set(answers)
    assert found == {status: {status} for status in found}


async def test_connection_stays_open_after_response_until_request_body_is_complete(
    world: World,
) -> None:
    """If the connection closed earlier, the client could lose the response, even to a small request."""
    headers = {"Connection": "close", "Content-Length": "3"}

    async with listening(world.host) as server:
        reader, writer = await server.connect()
        writer.write(as_bytes("POST", "/v1/applications", headers))
        answer = await read_response(reader)
        assert answer is not None
        assert answer.status == 401

        end = asyncio.create_task(reader.read())
        for byte in (b"a", b"b"):
            writer.write(byte)
            # Another request gives the server time to read the byte.
            await server.send(as_bytes("GET", "/v1/register"))
            assert not end.done()

        writer.write(b"c")
        async with asyncio.timeout(5):
            assert await end == b"", "the server closes after the last byte of the body"
        writer.close()


async def start_a_rejected_upload(
    reader: asyncio.StreamReader, writer: asyncio.StreamWriter
) -> None:
    """Send the headers of a request whose body never ends, and read the refusal."""
    writer.write(as_bytes("POST", "/v1/imports", {"Transfer-Encoding": "chunked"}))
    answer = await read_response(reader)
    assert answer is not None
    assert answer.status == 401
    assert answer.headers["connection"] == "close"


@pytest.mark.parametrize(
    ("limit", "value", "body"),
    [
        pytest.param("MAX_DRAIN_SECONDS", 0.2, b"", id="the client sends nothing"),
        pytest.param("MAX_DRAIN_BYTES", 1, b"1\r\na\r\n", id="the client sends one byte"),
    ],
)
async def test_server_closes_the_connection_when_a_rejected_body_reaches_a_drain_limit(
    world: World, monkeypatch: pytest.MonkeyPatch, limit: str, value: float, body: bytes
) -> None:
    monkeypatch.setattr(framing, limit, value)

    async with listening(world.host) as server:
        reader, writer = await server.connect()
        await start_a_rejected_upload(reader, writer)

        writer.write(body)

        async with asyncio.timeout(5):
            assert await reader.read() == b""
        writer.close()
