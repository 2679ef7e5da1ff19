"""The small server's cache of responses to anonymous visitors."""

import asyncio

import httpx
import pytest
from starlette.requests import Request
from starlette.responses import Response, StreamingResponse

from deploy.whole.admission import REQUEST_RATE_LIMIT, AdmissionControl
from deploy.whole.response_cache import ENTRY_BYTES, MAX_BODY_BYTES, ResponseCache
from deploy.whole.slots import Slots
from shared.http.responses.etags import CACHE_PRIVATE, CACHE_PUBLIC
from tests.support.deployment.admission import admission_client

LONG = 3600
PUBLIC = {"Cache-Control": CACHE_PUBLIC}


class Counter:
    """An app that responds with the number of the request and its language, once ``is_open`` is set."""

    def __init__(self, headers=PUBLIC, status=200, padding=0):
        self.headers, self.status, self.padding = headers, status, padding
        self.runs, self.is_open = 0, asyncio.Event()
        self.is_open.set()

    async def __call__(self, scope, receive, send):
        self.runs += 1
        body = f"{self.runs}{Request(scope).headers.get('accept-language', '')}"
        await self.is_open.wait()
        await self.response(body + " " * self.padding)(scope, receive, send)

    def response(self, body):
        return Response(body, self.status, self.headers)


class Streaming(Counter):
    def response(self, body):
        return StreamingResponse(iter([body]), headers=self.headers)


def visitor(app, slots=None, address="198.18.0.1", **options):
    cache = ResponseCache(**{"seconds": LONG, **options})
    return admission_client(AdmissionControl(app, slots, cache=cache), address)


async def at_once(app, *requests):
    """Start all requests before the app answers the first, and return their bodies."""
    app.is_open.clear()
    responses = asyncio.gather(*requests)
    for _ in range(20):
        await asyncio.sleep(0)
    app.is_open.set()
    return [response.text.strip() for response in await responses]


@pytest.mark.parametrize("address", ["198.18.0.1", "127.0.0.1"])
async def test_public_response_is_stored_for_its_address_only(address):
    http = visitor(Counter(), address=address)

    first, again = await http.get("/a?x=1"), await http.get("/a?x=1")

    assert (again.text, again.headers) == ("1", httpx.Headers({**first.headers, "age": "0"}))
    assert [(await http.get(path)).text for path in ("/a?x=2", "/b?x=1")] == ["2", "3"]


async def test_expired_response_is_computed_again():
    http = visitor(Counter(), seconds=0)

    assert [(await http.get("/")).text for _ in range(2)] == ["1", "2"]


async def test_simultaneous_misses_compute_once_and_need_one_slot():
    app = Counter()
    http = visitor(app, Slots(1, max_wait=0, lease=LONG))

    assert await at_once(app, *(http.get("/") for _ in range(100))) == ["1"] * 100


async def test_stored_response_is_served_while_all_slots_are_taken():
    slots = Slots(1, max_wait=0, lease=LONG)
    http = visitor(Counter(), slots)
    await http.get("/")

    taken = await slots.acquire("someone")

    assert [(await http.get(path)).status_code for path in ("/", "/other")] == [200, 503]
    taken.release()


async def test_nobody_waits_for_a_request_that_is_behind_its_senders_other_requests():
    app = Counter()
    admission = AdmissionControl(app, Slots(1, LONG, LONG), cache=ResponseCache(LONG))
    busy, other = (admission_client(admission, f"198.18.0.{n}") for n in (1, 2))

    *_, last, popular = await at_once(
        app, *(busy.get(path) for path in ("/a", "/b", "/c", "/d", "/")), other.get("/")
    )

    assert (popular, last) == ("3", "6")


async def test_stored_responses_count_against_the_rate_limit():
    http = visitor(Counter())
    for _ in range(100 * REQUEST_RATE_LIMIT[0]):
        if (status := (await http.get("/")).status_code) != 200:
            break

    assert status == 429


@pytest.mark.parametrize(
    "headers",
    [
        [("Authorization", "Bearer x")],
        [("Authorization", "")],
        [("Cookie", "a=1; gongyue_token=x")],
        [("Cookie", "a=1"), ("Cookie", "gongyue_session=x")],
        [("Cookie", "gongyue_done=Saved")],
    ],
)
async def test_request_with_a_token_or_a_cookie_neither_fills_nor_reads_the_cache(headers):
    http = visitor(Counter())  # which marks even these responses as public

    sent = [await http.get("/", headers=one) for one in (headers, [], headers, [])]

    assert [response.text for response in sent] == ["1", "2", "3", "2"]


async def test_cookies_of_other_sites_do_not_prevent_caching():
    http = visitor(Counter(PUBLIC | {"Vary": "Cookie"}))

    sent = [await http.get("/", headers={"Cookie": f"statistics={n}"}) for n in range(2)]

    assert [response.text for response in sent] == ["1", "1"]


@pytest.mark.parametrize(
    "create",
    [
        lambda: Counter({}),
        lambda: Counter({"Cache-Control": CACHE_PRIVATE}),
        lambda: Counter({"Cache-Control": "no-cache"}),
        lambda: Counter({"Cache-Control": "public, no-store"}),
        lambda: Counter(PUBLIC | {"Set-Cookie": "state=1"}),
        lambda: Counter(PUBLIC | {"Vary": "*"}),
        lambda: Counter(status=503),
        lambda: Counter(padding=MAX_BODY_BYTES),
        Streaming,
    ],
)
async def test_other_responses_are_not_shared_even_with_waiting_requests(create):
    app = create()
    http = visitor(app)

    assert sorted(await at_once(app, *(http.get("/") for _ in range(3)))) == ["1", "2", "3"]
    assert (await http.get("/")).text.strip() == "4"


async def test_only_get_requests_use_the_cache():
    http = visitor(Counter())

    sent = [await http.request(method, "/") for method in ("POST", "GET", "POST")]

    assert [response.text for response in sent] == ["1", "2", "3"]


async def test_each_variant_is_computed_once():
    app = Counter(PUBLIC | {"Vary": "Accept, Accept-Language"})
    http, languages = visitor(app), ["zh", "en", "zh", "en"]

    for _ in range(2):
        requests = (http.get("/", headers={"Accept-Language": one}) for one in languages)
        assert await at_once(app, *requests) == ["1zh", "2en", "1zh", "2en"]


async def test_not_modified_is_served_only_to_those_who_have_that_version():
    app = Counter(status=304)
    http, known = visitor(app), {"If-None-Match": '"1"'}
    await http.get("/", headers=known)
    app.status = 200

    assert (await http.get("/", headers=known)).status_code == 304
    assert (await http.get("/")).status_code == 200


async def test_waiting_requests_continue_if_the_first_is_canceled():
    app = Counter()
    http = visitor(app)
    app.is_open.clear()
    first = asyncio.create_task(http.get("/"))
    while not app.runs:  # noqa: ASYNC110 - takes a few iterations of the loop
        await asyncio.sleep(0)
    asyncio.get_running_loop().call_soon(first.cancel)

    assert await at_once(app, http.get("/")) == ["2"]


async def test_client_that_does_not_read_delays_nobody():
    app, cache, has_stalled = Counter(), ResponseCache(LONG), asyncio.Event()
    scope = {"type": "http", "method": "GET", "raw_path": b"/", "query_string": b"", "headers": []}
    received = asyncio.Queue()

    async def stall(_message):
        has_stalled.set()
        await asyncio.Event().wait()

    slow = asyncio.create_task(cache.respond(app, scope, None, stall))
    await has_stalled.wait()
    await cache.respond(app, scope, None, received.put)
    slow.cancel()

    assert (app.runs, received.qsize()) == (1, 2)


@pytest.mark.parametrize(("padding", "query"), [(3 * ENTRY_BYTES, ""), (0, "x" * 3 * ENTRY_BYTES)])
async def test_cache_drops_old_responses_when_bodies_or_addresses_fill_it(padding, query):
    http = visitor(Counter(padding=padding), max_bytes=10 * ENTRY_BYTES)

    sent = [await http.get(f"/{path}?{query}") for path in "abccba"]

    assert [response.text.strip() for response in sent] == ["1", "2", "3", "3", "2", "4"]


async def test_response_larger_than_the_whole_cache_is_sent_but_not_stored():
    http = visitor(Counter(padding=2 * ENTRY_BYTES), max_bytes=2 * ENTRY_BYTES)

    sent = [await http.get("/") for _ in range(2)]

    assert [response.text.strip() for response in sent] == ["1", "2"]
