"""The admission control middleware: rate limits, request body limits and concurrency slots."""

import asyncio
from collections.abc import AsyncIterator

import httpx
import pytest
from starlette.requests import Request
from starlette.responses import Response
from starlette.types import Receive, Scope, Send

from deploy.whole.admission import MAX_OPEN_REQUESTS, AdmissionControl, client_address
from deploy.whole.slots import MAX_WAITING_CLIENTS, Busy, Slots
from shared.http.server.framing import MAX_DRAIN_BYTES, MAX_KEEP_ALIVE_BODY_BYTES
from tests.support.deployment.admission import admission_client

PERSON = {"Accept": "text/html"}
LONG = 3600


class RecordingApp:
    """An ASGI app that records the size of each complete request body in ``got``."""

    def __init__(self) -> None:
        self.got: list[int] = []

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        self.got.append(len(await Request(scope, receive).body()))
        await Response()(scope, receive, send)


async def stalling(size: int, reached: asyncio.Event | None = None) -> AsyncIterator[bytes]:
    yield b"x" * size
    if reached:
        reached.set()
    await asyncio.Event().wait()


@pytest.mark.parametrize(
    ("client", "is_passed_on", "counted_as"),
    [
        ("127.0.0.1", False, None),
        ("::1", False, None),
        ("127.0.0.1", True, "127.0.0.1"),
        ("198.18.0.1", False, "198.18.0.1"),
        ("::ffff:198.18.0.1", True, "198.18.0.1"),
        ("2001:db8::7:8:9", True, "2001:0db8:0000:0000:0000:0000:0000:0000"),
        ("no address", True, "unknown"),
    ],
)
def test_only_direct_loopback_clients_are_exempt_from_rate_limits(
    client: str, is_passed_on: bool, counted_as: str | None
) -> None:
    headers = [(b"x-forwarded-for", b"any")] if is_passed_on else []
    assert client_address({"client": (client, 1), "headers": headers}) == counted_as


def test_forwarded_header_is_not_trusted_and_removes_the_loopback_exemption() -> None:
    headers = [(b"forwarded", b'For="198.18.0.1:4711";proto=https')]
    assert client_address({"client": ("127.0.0.1", 1), "headers": headers}) == "127.0.0.1"


@pytest.mark.parametrize("size", [0, 10, 3 * MAX_KEEP_ALIVE_BODY_BYTES])
async def test_body_is_passed_on_completely_and_the_slot_is_released(size: int) -> None:
    async def pieces() -> AsyncIterator[bytes]:
        for _ in range(4):
            yield b"x" * size

    recording_app = RecordingApp()
    http = admission_client(AdmissionControl(recording_app, Slots(1, max_wait=0, lease=LONG)))
    for _ in range(2):
        assert (await http.post("/", content=pieces())).status_code == 200
    assert recording_app.got == [4 * size] * 2


@pytest.mark.parametrize("size", [10, 2 * MAX_KEEP_ALIVE_BODY_BYTES])
async def test_stalled_body_gets_408_and_never_reaches_the_app(size: int) -> None:
    recording_app = RecordingApp()
    http = admission_client(AdmissionControl(recording_app, body_seconds=0.01))
    answer = await http.post("/", content=stalling(size), headers=PERSON)
    assert (answer.status_code, recording_app.got) == (408, [])
    assert "Nothing was sent." in answer.text


async def post_with_oversized_content_length() -> httpx.Response:
    http = admission_client(AdmissionControl(RecordingApp()))
    return await http.post(
        "/", content=stalling(1), headers={"Content-Length": f"{MAX_DRAIN_BYTES}1"}
    )


async def test_oversized_content_length_gets_413_in_the_released_format() -> None:
    text = await post_with_oversized_content_length()

    released = {"type": "about:blank", "title": "Content Too Large", "status": 413}
    assert text.json().items() >= {**released, "code": "body_too_large"}.items()


async def test_a_page_of_another_origin_can_read_the_413() -> None:
    text = await post_with_oversized_content_length()

    assert text.headers["access-control-allow-origin"] == "*"


async def test_endless_upload_gets_a_413_page_and_never_reaches_the_app() -> None:
    recording_app = RecordingApp()
    http = admission_client(AdmissionControl(recording_app))

    async def endless() -> AsyncIterator[bytes]:
        while True:
            yield b"x" * 1024**2

    unsaid = await http.post("/", content=endless(), headers=PERSON)

    assert (unsaid.status_code, recording_app.got) == (413, [])
    assert "choose a smaller file" in unsaid.text


async def test_slow_uploads_hold_no_slot_and_are_limited_per_client() -> None:
    """The only slot stays free for another client. The uploading client gets 429 until its uploads end."""
    admission = AdmissionControl(
        RecordingApp(), Slots(1, max_wait=0, lease=LONG), body_seconds=LONG
    )
    http, uploads = admission_client(admission), []

    for _ in range(MAX_OPEN_REQUESTS):
        reached = asyncio.Event()
        uploads.append(
            asyncio.ensure_future(
                http.post("/", content=stalling(2 * MAX_KEEP_ALIVE_BODY_BYTES, reached))
            )
        )
        await reached.wait()

    assert (await http.get("/")).status_code == 429
    assert (await admission_client(admission, "198.18.0.2").get("/")).status_code == 200

    for upload in uploads:
        upload.cancel()
    await asyncio.wait(uploads)
    assert (await http.get("/")).status_code == 200


async def test_requests_over_the_rate_limit_get_429(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("deploy.whole.admission.REQUEST_RATE_LIMIT", (2, LONG))
    http = admission_client(AdmissionControl(RecordingApp()))
    assert [(await http.get("/")).status_code for _ in range(3)] == [200, 200, 429]
    monkeypatch.setattr("deploy.whole.admission.PREFLIGHT_RATE_LIMIT", (1, LONG))
    assert [(await http.options("/")).status_code for _ in range(2)] == [200, 429]


async def test_without_a_free_slot_forms_get_503_but_health_checks_succeed() -> None:
    recording_app, slots = RecordingApp(), Slots(1, max_wait=0, lease=LONG)
    http = admission_client(AdmissionControl(recording_app, slots))
    taken = await slots.acquire("another")
    answer = await http.post("/", data={"a": "b"}, headers=PERSON)
    assert (answer.status_code, recording_app.got) == (503, [])
    assert "您填写的内容没有提交" in answer.text
    for path in ("/livez", "/readyz", "/pages/portal.css"):
        assert (await http.get(path)).status_code == 200
    taken.release()
    assert (await http.post("/", data={"a": "b"})).status_code == 200


async def test_waiting_clients_are_served_round_robin() -> None:
    slots, served = Slots(1, max_wait=LONG, lease=LONG), []

    async def visit(name: str) -> None:
        slot = await slots.acquire(name)
        served.append(name)
        await asyncio.sleep(0)
        slot.release()

    await asyncio.gather(*map(visit, "aaaabc"))
    assert "".join(served) == "aabcaa"


async def test_full_queue_rejects_immediately_and_cancelled_waiters_leak_no_slot() -> None:
    slots = Slots(1, max_wait=LONG, lease=LONG)
    taken = await slots.acquire("first")
    line = [
        asyncio.ensure_future(slots.acquire(str(number))) for number in range(MAX_WAITING_CLIENTS)
    ]
    await asyncio.sleep(0)
    with pytest.raises(Busy):
        await slots.acquire("late")
    taken.release()
    for waiting in line:
        waiting.cancel()
    await asyncio.wait(line)
    (await slots.acquire("late")).release()


async def test_hanging_request_loses_its_slot_when_the_lease_expires() -> None:
    slots = Slots(1, max_wait=LONG, lease=0.01)
    await slots.acquire("hangs")
    (await slots.acquire("next")).release()
