"""Invalid and hostile HTTP: methods, headers, tokens, files, and malformed requests sent as raw bytes."""

import asyncio
import json
import re
from collections.abc import AsyncIterator, Mapping

import httpx
import pytest
import pytest_asyncio

from deploy.demo.caller import path_of
from shared.http.bodies import reading as bodies
from shared.http.server.middleware import HEADER_BYTES, HEADER_FIELDS
from tests.integration.http.canary import CANARY, assert_problem
from tests.support.checks.openapi_checks import document_of
from tests.support.eventually import eventually
from tests.support.requests.world import Who, World
from tests.support.sockets import LiveServer, as_bytes, listening, read_response
from tests.support.suite import SUITE

pytestmark = [pytest.mark.slow, pytest.mark.asyncio(loop_scope="session")]

UNSUPPORTED = ("OPTIONS", "TRACE", "PROPFIND", CANARY.upper())
CSV = {"Content-Type": "text/csv"}


@pytest_asyncio.fixture(loop_scope="session", scope="session")
async def server(world: World) -> AsyncIterator[LiveServer]:
    """The services on the production server."""
    async with listening(world.host) as server:
        yield server


@pytest.mark.slow
async def test_unsupported_methods_get_405(world: World, log: pytest.LogCaptureFixture) -> None:
    public = world.as_(Who.PUBLIC)
    for app in world.apps.values():
        for template in document_of(app)["paths"]:
            path = re.sub(r"{\w+}", "1", template)
            for method in UNSUPPORTED:
                answer = await public.request(method, path)
                assert_problem(answer, 405, log)
                assert method not in answer.headers["allow"].split(", ")


@pytest.mark.parametrize("name", ["X-HTTP-Method-Override", "X-HTTP-Method", "X-Method-Override"])
async def test_headers_cannot_override_the_method(world: World, name: str) -> None:
    path = f"/v1/members/{world.own}/withdrawal"
    answer = await world.as_(Who.FULL).request("GET", path, headers={name: "POST"})
    assert answer.status_code == 405


@pytest.mark.parametrize(
    "spoof",
    [
        {"Host": f"{CANARY}.test"},
        {"X-Forwarded-Host": f"{CANARY}.test", "X-Forwarded-Proto": "gopher"},
        {"X-Forwarded-For": "127.0.0.1", "X-Real-IP": "127.0.0.1"},
        {"Forwarded": f"for=127.0.0.1;host={CANARY}.test"},
        {"X-Original-URL": "/operations/membership/incoming-events", "X-Rewrite-URL": f"/{CANARY}"},
    ],
)
async def test_spoofed_headers_cannot_change_the_base_url_of_links(
    world: World, log: pytest.LogCaptureFixture, spoof: Mapping[str, str]
) -> None:
    applicant = world.as_(Who.APPLICANT)
    body = world.an_application()
    made = await applicant.request(
        "POST", "/v1/applications", body, headers=dict(spoof), expect=201
    )
    assert made.headers["location"] == made.json()["url"]
    assert made.json()["url"].startswith(f"{SUITE.public_url}/v1/applications/app_")
    for path in ("/v1/applications/app_" + "0" * 32, "/v1/members/", "/v1/circulars/"):
        answer = await applicant.request("GET", path, headers=dict(spoof))
        assert_problem(answer, 404, log)
        assert "location" not in answer.headers


@pytest.mark.parametrize(
    "authorization",
    [
        CANARY,
        f"Bearer {CANARY}",
        f"Basic {CANARY}",
        "Bearer",
        f"Bearer {CANARY} {CANARY}",
        "Bearer " + f"{CANARY}." * 2 + CANARY,
        "Bearer " + "A" * 9_000,
        "Bearer é",
    ],
)
async def test_malformed_token_gets_401(
    world: World, log: pytest.LogCaptureFixture, authorization: str
) -> None:
    answer = await world.http.get(
        "/v1/applications", headers=[(b"Authorization", authorization.encode("latin-1"))]
    )
    assert_problem(answer, 401, log)
    text = answer.headers["www-authenticate"]
    assert text == 'Bearer realm="gongyue", error="invalid_token"'
    without = await world.http.get("/v1/applications")
    assert without.headers["www-authenticate"] == 'Bearer realm="gongyue"'


async def test_two_tokens_get_401(world: World, log: pytest.LogCaptureFixture) -> None:
    tokens = [("Authorization", f"Bearer {world.bearer(who)}") for who in (Who.FULL, Who.REGISTRAR)]
    assert_problem(await world.http.get("/v1/applications", headers=tokens), 401, log)


@pytest.mark.parametrize(
    ("content", "headers", "status"),
    [
        (b"PK\x03\x04", {"Content-Type": "application/zip"}, 415),
        (b"x" * (20 * 1024 * 1024 + 1), CSV, 413),
        (b"x", {**CSV, "Content-Encoding": "gzip"}, 415),
    ],
)
async def test_import_of_an_unsupported_file_is_refused(
    world: World,
    log: pytest.LogCaptureFixture,
    content: bytes,
    headers: dict[str, str],
    status: int,
) -> None:
    answer = await world.as_(Who.REGISTRAR).request(
        "POST", "/v1/imports?dry_run=true", content=content, headers=headers
    )
    assert_problem(answer, status, log)


async def test_rejected_upload_error_states_accepted_media_types_and_size_limit(
    world: World,
) -> None:
    registrar = world.as_(Who.REGISTRAR)
    of_type = {"Content-Type": "image/png"}
    refusal = await registrar.post("/v1/imports", content=b"x", headers=of_type, expect=415)
    assert "text/csv" in refusal["media_types"]
    assert "text/csv" in refusal["detail"]
    large = b"x" * (20 * 1024 * 1024 + 1)
    refusal = await registrar.post("/v1/imports", content=large, headers=CSV, expect=413)
    assert "20480 kB" in refusal["detail"]


async def test_json_can_begin_with_a_byte_order_mark(world: World) -> None:
    """PowerShell writes a byte order mark."""
    content = b"\xef\xbb\xbf" + json.dumps(world.an_application()).encode()
    headers = {"Content-Type": "application/json"}
    await world.as_(Who.APPLICANT).post(
        "/v1/applications", content=content, headers=headers, expect=201
    )


async def test_import_without_a_file_is_refused_at_once(world: World) -> None:
    registrar = world.as_(Who.REGISTRAR)
    refusal = await registrar.post("/v1/imports", content=b"", headers=CSV, expect=422)
    assert [error["code"] for error in refusal["errors"]] == ["missing"]


@pytest.mark.parametrize("content", [b"\n\n", b"\xff\xfe", b"PK\x03\x04", CANARY.encode()])
async def test_import_without_a_valid_list_creates_no_member(world: World, content: bytes) -> None:
    registrar = world.as_(Who.REGISTRAR)
    job = await registrar.post("/v1/imports", content=content, headers=CSV, expect=202)

    async def is_refused() -> bool:
        return bool((await registrar.get(path_of(job)))["status"] == "refused")

    await eventually(is_refused)
    (row,) = (await registrar.get(f"{path_of(job)}/rows"))["items"]
    assert row["member_id"] is None
    assert CANARY not in str(row)


def raw_request(
    *fields: bytes, start: bytes = b"POST /v1/applications HTTP/1.1", body: bytes = b""
) -> bytes:
    return b"\r\n".join([start, b"Host: suite.test", *fields, b"", b""]) + body


CHUNKED = b"Transfer-Encoding: chunked"
SECOND = b"0\r\n\r\nGET /v1/register HTTP/1.1\r\nHost: suite.test\r\n\r\n"
NOT_HTTP = {
    "length before chunked": raw_request(b"Content-Length: 4", CHUNKED, body=SECOND),
    "chunked before length": raw_request(CHUNKED, b"Content-Length: 4", body=SECOND),
    "two lengths": raw_request(b"Content-Length: 4", b"Content-Length: 5", body=SECOND),
    "length with a plus sign": raw_request(b"Content-Length: +4", body=SECOND),
    "negative length": raw_request(b"Content-Length: -4", body=SECOND),
    "hexadecimal length": raw_request(b"Content-Length: 0x4", body=SECOND),
    "unknown transfer coding": raw_request(b"Transfer-Encoding: xchunked", body=SECOND),
    "chunked is not the last coding": raw_request(
        b"Transfer-Encoding: chunked, identity", body=SECOND
    ),
    "chunked twice": raw_request(CHUNKED, CHUNKED, body=SECOND),
    "space before the colon": raw_request(b"Transfer-Encoding : chunked", body=SECOND),
    "vertical tab in a header": raw_request(b"Transfer-Encoding:\x0bchunked", body=SECOND),
    "invalid chunk size": raw_request(CHUNKED, body=b"zz\r\n" + SECOND),
    "chunk line that ends in LF": raw_request(CHUNKED, body=b"1\nx\r\n" + SECOND),
    "CR in a header value": raw_request(b"Idempotency-Key: a\rb"),
    "NUL in a header value": raw_request(b"Idempotency-Key: a\0b"),
    "space in a header name": raw_request(b"Idempotency Key: a"),
    "space in the path": raw_request(start=b"GET /v1/mem bers HTTP/1.1"),
    "non-ASCII path": raw_request(start="GET /v1/é HTTP/1.1".encode()),
    "TLS": b"\x16\x03\x01\x02\x00\x01\x00\x01\xfc\x03\x03" + b"\0" * 64,
}


@pytest.mark.parametrize("name", NOT_HTTP)
async def test_malformed_http_gets_400_and_closes_the_connection(
    server: LiveServer, name: str
) -> None:
    """The server closes the connection, so that it cannot mistake a request body for a second request (request
    smuggling).

    The response is the web server's own plain text.
    """
    reader, writer = await server.connect()
    writer.write(NOT_HTTP[name])
    async with asyncio.timeout(10):
        answer = await reader.read()
    writer.close()
    assert answer.startswith(b"HTTP/1.1 400 ")
    assert b"Invalid HTTP request received." in answer
    assert answer.count(b"HTTP/1.1") == 1


UNUSUAL = {
    "length said twice": raw_request(b"Content-Length: 4, 4", body=SECOND),
    "length above 64 bits": raw_request(b"Content-Length: 99999999999999999999", body=SECOND),
    "chunk size above 64 bits": raw_request(CHUNKED, body=b"f" * 17 + b"\r\n" + SECOND),
    "folded header value": raw_request(b"Idempotency-Key: a\r\n b"),
    "lines that end in LF": raw_request().replace(b"\r\n", b"\n"),
    "path of 100 KB": raw_request(start=b"GET /" + b"a" * 100_000 + b" HTTP/1.1"),
    "unknown method": raw_request(start=b"KANARIENVOGEL / HTTP/1.1"),
}


@pytest.mark.parametrize("name", UNUSUAL)
async def test_bytes_after_unusual_request_are_not_served_as_second_request(
    server: LiveServer, name: str
) -> None:
    """RFC 9112 allows a server to accept these requests."""
    reader, writer = await server.connect()
    writer.write(UNUSUAL[name])
    async with asyncio.timeout(10):
        answer = await read_response(reader)
        writer.write_eof()
        rest = await reader.read()
    writer.close()
    assert answer is not None
    assert answer.status in (401, 404, 405)
    assert b" 200 " not in rest


@pytest.mark.parametrize(
    "fields",
    [
        [(f"X-Field-{n}", CANARY) for n in range(1000)],
        [(f"X-Field-{n}", CANARY) for n in range(HEADER_FIELDS)],
        [("X-Field", CANARY * 8_000)],
        [("Cookie", CANARY * (HEADER_BYTES // len(CANARY)))],
    ],
    ids=["1,000 fields", "101 fields", "100 KB", "over 16 KiB"],
)
async def test_too_large_header_gets_431(
    server: LiveServer, log: pytest.LogCaptureFixture, fields: list[tuple[str, str]]
) -> None:
    answer = await server.send(as_bytes("GET", "/v1/register", fields))
    assert answer is not None
    assert_problem(
        httpx.Response(answer.status, headers=dict(answer.headers), content=answer.body), 431, log
    )


async def test_body_is_not_read_if_a_token_is_required_and_missing(server: LiveServer) -> None:
    """The server responds even though the declared body is never sent."""
    announced = {"Content-Type": "application/json", "Content-Length": "900000"}
    answer = await server.send(as_bytes("POST", "/v1/applications", announced))
    assert answer is not None
    assert answer.status == 401
    assert dict(answer.headers)["connection"] == "close"


async def test_header_with_a_hundred_fields_is_accepted(server: LiveServer) -> None:
    fields = [(f"X-Field-{n}", "x" * 100) for n in range(HEADER_FIELDS - 1)]
    answer = await server.send(as_bytes("GET", "/v1/register", fields))
    assert answer is not None
    assert answer.status == 200


@pytest.mark.parametrize(
    "fields",
    [
        [b"Content-Length: 2147483648"],
        [b"Content-Length: 1048577"],
    ],
)
async def test_too_large_body_is_refused_by_its_content_length(
    world: World, server: LiveServer, log: pytest.LogCaptureFixture, fields: list[bytes]
) -> None:
    answer = await server.send(raw_request(*authenticated_headers(world), *fields))
    assert answer is not None
    assert_problem(
        httpx.Response(answer.status, headers=dict(answer.headers), content=answer.body), 413, log
    )


async def test_too_large_chunked_body_is_refused(
    world: World, server: LiveServer, log: pytest.LogCaptureFixture
) -> None:
    chunk = b"%x\r\n%s\r\n" % (65_536, b"x" * 65_536)
    answer = await server.send(raw_request(*authenticated_headers(world), CHUNKED), *[chunk] * 17)
    assert answer is not None
    assert_problem(
        httpx.Response(answer.status, headers=dict(answer.headers), content=answer.body), 413, log
    )


@pytest.mark.parametrize(("lowest_speed", "status"), [(16_384, 408), (10, 400)])
async def test_slow_body_times_out_only_below_the_minimum_speed(
    world: World,
    server: LiveServer,
    log: pytest.LogCaptureFixture,
    monkeypatch: pytest.MonkeyPatch,
    lowest_speed: int,
    status: int,
) -> None:
    """The 20-byte body takes one second to send and is invalid JSON, so it gets 400 if it does not time out."""
    monkeypatch.setattr(bodies, "INITIAL_TIMEOUT_SECONDS", 0.3)
    monkeypatch.setattr(bodies, "MIN_BYTES_PER_SECOND", lowest_speed)

    answer = await server.send(
        raw_request(*authenticated_headers(world), b"Content-Length: 20"), *[b"{"] * 20, pause=0.05
    )

    assert answer is not None
    assert_problem(
        httpx.Response(answer.status, headers=dict(answer.headers), content=answer.body),
        status,
        log,
    )


def authenticated_headers(world: World) -> list[bytes]:
    bearer = f"Authorization: Bearer {world.bearer(Who.APPLICANT)}".encode()
    return [bearer, b"Content-Type: application/json"]
