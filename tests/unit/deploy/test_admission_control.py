"""The admission control middleware: rate limits, request body limits and concurrency slots."""

import asyncio
from collections.abc import AsyncIterator

import httpx
import pytest
from starlette.requests import Request
from starlette.responses import Response
from starlette.types import Receive, Scope, Send

from deploy.whole.admission import MOST_OPEN, AdmissionControl, visitor_of
from deploy.whole.slots import MOST_WAITING, Busy, Slots
from shared.http.server.framing import MOST_BYTES, SMALL

PERSON = {"Accept": "text/html"}
LONG = 3600


class Office:
    """An ASGI app that records the size of each complete request body in ``got``."""

    def __init__(self) -> None:
        self.got: list[int] = []

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        self.got.append(len(await Request(scope, receive).body()))
        await Response()(scope, receive, send)


def visitor(admission: AdmissionControl, address: str = "198.18.0.1") -> httpx.AsyncClient:
    transport = httpx.ASGITransport(admission, client=(address, 1))
    return httpx.AsyncClient(transport=transport, base_url="http://x.test")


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
def test_only_programs_on_this_machine_are_not_counted(
    client: str, is_passed_on: bool, counted_as: str | None
) -> None:
    headers = [(b"x-forwarded-for", b"any")] if is_passed_on else []
    assert visitor_of({"client": (client, 1), "headers": headers}) == counted_as


def test_a_proxy_that_only_sends_forwarded_is_no_program_here_and_is_not_believed() -> None:
    headers = [(b"forwarded", b'For="198.18.0.1:4711";proto=https')]
    assert visitor_of({"client": ("127.0.0.1", 1), "headers": headers}) == "127.0.0.1"


@pytest.mark.parametrize("size", [0, 10, 3 * SMALL])
async def test_a_body_arrives_whole_and_its_place_is_free_again(size: int) -> None:
    async def pieces() -> AsyncIterator[bytes]:
        for _ in range(4):
            yield b"x" * size

    office = Office()
    http = visitor(AdmissionControl(office, Slots(1, patience=0, lease=LONG)))
    for _ in range(2):
        assert (await http.post("/", content=pieces())).status_code == 200
    assert office.got == [4 * size] * 2


@pytest.mark.parametrize("size", [10, 2 * SMALL])
async def test_a_body_that_stops_is_refused_and_nothing_is_done(size: int) -> None:
    office = Office()
    http = visitor(AdmissionControl(office, body_seconds=0.01))
    answer = await http.post("/", content=stalling(size), headers=PERSON)
    assert (answer.status_code, office.got) == (408, [])
    assert "Nothing was sent." in answer.text


async def test_too_large_a_body_is_refused_whether_or_not_it_says_its_size() -> None:
    office = Office()
    http = visitor(AdmissionControl(office))

    async def endless() -> AsyncIterator[bytes]:
        while True:
            yield b"x" * 1024**2

    text = await http.post("/", content=stalling(1), headers={"Content-Length": f"{MOST_BYTES}1"})
    assert text.json() == {"type": "about:blank", "title": "Content Too Large", "status": 413}
    unsaid = await http.post("/", content=endless(), headers=PERSON)
    assert (unsaid.status_code, office.got) == (413, [])
    assert "choose a smaller file" in unsaid.text


async def test_slow_uploads_have_no_place_and_one_visitor_cannot_open_ever_more() -> None:
    admission = AdmissionControl(Office(), Slots(1, patience=0, lease=LONG), body_seconds=LONG)
    http, uploads = visitor(admission), []
    for _ in range(MOST_OPEN):
        reached = asyncio.Event()
        uploads.append(asyncio.ensure_future(http.post("/", content=stalling(2 * SMALL, reached))))
        await reached.wait()
    assert (await http.get("/")).status_code == 429
    assert (await visitor(admission, "198.18.0.2").get("/")).status_code == 200
    for upload in uploads:
        upload.cancel()
    await asyncio.wait(uploads)
    assert (await http.get("/")).status_code == 200


async def test_a_flood_is_stopped(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("deploy.whole.admission.REQUESTS", (2, LONG))
    http = visitor(AdmissionControl(Office()))
    assert [(await http.get("/")).status_code for _ in range(3)] == [200, 200, 429]


async def test_without_a_place_a_form_is_not_sent_and_health_checks_are_answered() -> None:
    office, slots = Office(), Slots(1, patience=0, lease=LONG)
    http = visitor(AdmissionControl(office, slots))
    taken = await slots.take("another")
    answer = await http.post("/", data={"a": "b"}, headers=PERSON)
    assert (answer.status_code, office.got) == (503, [])
    assert "您填写的内容没有提交" in answer.text
    for path in ("/livez", "/readyz", "/pages/portal.css"):
        assert (await http.get(path)).status_code == 200
    taken.leave()
    assert (await http.post("/", data={"a": "b"})).status_code == 200


async def test_visitors_take_turns() -> None:
    slots, served = Slots(1, patience=LONG, lease=LONG), []

    async def visit(name: str) -> None:
        slot = await slots.take(name)
        served.append(name)
        await asyncio.sleep(0)
        slot.leave()

    await asyncio.gather(*map(visit, "aaaabc"))
    assert "".join(served) == "aabcaa"


async def test_a_full_line_refuses_at_once_and_who_gives_up_takes_no_place_along() -> None:
    slots = Slots(1, patience=LONG, lease=LONG)
    taken = await slots.take("first")
    line = [asyncio.ensure_future(slots.take(str(number))) for number in range(MOST_WAITING)]
    await asyncio.sleep(0)
    with pytest.raises(Busy):
        await slots.take("late")
    taken.leave()
    for waiting in line:
        waiting.cancel()
    await asyncio.wait(line)
    (await slots.take("late")).leave()


async def test_a_request_that_hangs_loses_its_place() -> None:
    slots = Slots(1, patience=LONG, lease=0.01)
    await slots.take("hangs")
    (await slots.take("next")).leave()
