"""The number of SQL statements of a list, and of API calls of a page, does not depend on the rows.

The lists get two rows in each state, and no statement may run twice in a request. This allows a statement that runs
once if any row needs it. Comparing with ``limit=1`` would miss the lists that load all rows before they cut the page.
"""

import re
from collections import Counter
from collections.abc import AsyncIterator, Iterable

import httpx
import pytest
import pytest_asyncio

from services.portal.sign_in import ACCESS_TOKEN_COOKIE, ACTING_FOR_COOKIE
from services.portal.views.home.open_cases import MAX_CASES
from services.portal.web.page import MAX_MEMBERS
from shared.http.access.rules import MEMBER_HEADER
from shared.kernel.actor import Scope
from tests.architecture.source_code import SERVICES, declared
from tests.integration.http.authority import row_of
from tests.support.checks.statements import recorded_statements
from tests.support.eventually import eventually
from tests.support.pages.portal_app import portal_browser
from tests.support.pages.portal_client import main_of
from tests.support.pages.portal_routes import address_of, all_addresses
from tests.support.postgres import TestPostgres
from tests.support.requests.full_lists import FULLER_REQUESTS, fill_lists, send_twice
from tests.support.requests.registry import REQUESTS, Operation
from tests.support.requests.world import ORGAN, Who, World, populated_world

pytestmark = pytest.mark.asyncio(loop_scope="session")

DECLARED = [declared(name) for name in SERVICES]
SERVICE_OF_SEGMENT = {segment: one.name for one in DECLARED for segment in (one.name, *one.paths)}

LISTS = [
    (service.name, route.name)
    for service in DECLARED
    for router in service.all_routers()
    for route in router.routes
    if route.method == "GET" and "items" in getattr(route.response_model, "model_fields", ())
]
"""The paginated lists, and the collections without pages, such as agendas."""

SHORT_LISTS = {
    "list_outgoing_events": "the relay empties it",
}
"""The lists that may have fewer than two rows in this test, and why."""

FIXED_REPEATS = {
    # the caller's mandates are looked up at most once for each scope
    r"\S+ SELECT DISTINCT (roster_)?mandates\.member_id": len(Scope),
    # the parts of an agenda read today's date and the rulebook separately
    r"\S+-agenda\S* SELECT (CAST\(timezone|rulebooks\.version.* rulebooks\.in_force_at <=)": 2,
    # the two versions that are compared
    r"/v1/convention/redline SELECT versions": 2,
    # the home page shows the deadlines of several members that the visitor represents
    r"/ /v1/\w+-agenda": MAX_MEMBERS,
    # the home page's banner describes each of the member's open cases, up to a fixed number
    r"/ /v1/violation-cases/…/(standing|docket)": MAX_CASES,
    # the check of the timers reads the clock, and so do timers that need today's date
    r"/operations/\w+/gauges SELECT procedure_now\(\)$": 3,
    # each timer reads the rulebook and the day's reminders for its own next item
    r"/operations/\w+/gauges SELECT": 2,
    # a circular, and the one that it corrects
    r"/circulars/… /v1/notices\?about_id": 2,
}
"""How often a request may repeat a statement or call. The keys match its path, a space, and what it sends."""

ID = re.compile(r"[a-z]{3}_[0-9a-f]{32}|(?<=/)\d+")


@pytest_asyncio.fixture(loop_scope="session", scope="module")
async def full_world(postgres: TestPostgres) -> AsyncIterator[World]:
    async with populated_world(postgres) as world:
        await fill_lists(world)
        yield world


def repeated(path: str, sent: Iterable[str]) -> dict[str, int]:
    """Count the statements or URLs that a request for ``path`` has sent too often. Their ids are ignored."""
    counts = Counter(ID.sub("…", " ".join([path, *one.split()])) for one in sent)

    def limit(one: str) -> int:
        return next((n for start, n in FIXED_REPEATS.items() if re.match(start, one)), 1)

    return {one: count for one, count in counts.items() if count > limit(one)}


async def check_list(world: World, operation: Operation) -> None:
    """Read a list as each kind of caller that may read it."""
    service, name = operation
    request = await FULLER_REQUESTS.get(name, REQUESTS[operation])(world)

    async def has_several_rows() -> bool:
        """If this times out, add rows to the list in ``tests/support/requests/full_lists.py``."""
        most_rows = 0
        for who in (who for who, status in row_of(operation).items() if status == 200):
            with recorded_statements(world.database(service)) as statements:
                response = await world.send(request, who)
            assert repeated(request.path, statements) == {}, who
            most_rows = max(most_rows, len(response.json().get("items", ())))
        return most_rows > 1 or name in SHORT_LISTS

    await eventually(has_several_rows)  # workers add some rows, such as webhook deliveries


@pytest.mark.parametrize(
    ("operation", "write"),
    [
        (("cases", "list_violation_cases"), "answer_allegations"),
        (("amendments", "list_proposals"), "cast_vote"),
    ],
    ids=["cases", "proposals"],
)
async def test_main_list_runs_no_statement_per_row(
    world: World, operation: Operation, write: str
) -> None:
    await send_twice(world, [write])
    await check_list(world, operation)


@pytest.mark.slow
@pytest.mark.parametrize("operation", LISTS, ids=".".join)
async def test_list_runs_no_statement_per_row(full_world: World, operation: Operation) -> None:
    await check_list(full_world, operation)


class RecordingApi:
    """Passes the portal's calls to the API. Records their URLs, and the statements that each call repeats."""

    def __init__(self, world: World, unavailable: str = "") -> None:
        self._world, self._unavailable = world, unavailable
        self.calls: list[str] = []
        self.repeated: dict[str, int] = {}

    async def __call__(self, request: httpx.Request) -> httpx.Response:
        self.calls.append(request.url.raw_path.decode())
        path = request.url.path
        if path == self._unavailable:
            return httpx.Response(503)
        service = SERVICE_OF_SEGMENT[path.split("/")[2]]
        with recorded_statements(self._world.database(service)) as statements:
            response = await httpx.ASGITransport(self._world.host).handle_async_request(request)
        self.repeated |= repeated(path, statements)
        return response


def cookies_of(world: World, who: Who) -> dict[str, str]:
    cookies = {
        ACCESS_TOKEN_COOKIE: world.bearer(who),
        ACTING_FOR_COOKIE: world.headers(who).get(MEMBER_HEADER),
    }
    return {name: value for name, value in cookies.items() if value}


@pytest.mark.soak
@pytest.mark.parametrize("who", [Who.PUBLIC, Who.APPLICANT, Who.FULL, *ORGAN])
async def test_pages_cause_no_api_call_or_statement_per_row(full_world: World, who: Who) -> None:
    """Opens each page without an id, and one page of each kind that these link to, but no forms or files."""
    pages = {
        route for route in all_addresses() if route.methods == {"GET"} and "." not in route.path
    }
    paths = sorted(route.path for route in pages if "{" not in route.path)
    unseen = {route for route in pages if "{" in route.path}
    api, repeated_calls = RecordingApi(full_world), {}

    async with portal_browser(api, cookies_of(full_world, who)) as browser:
        await browser.get("/en/help")  # fills the cache of the association's name
        for path in paths:
            api.calls.clear()
            page = await browser.get(f"/en{path}")
            assert page.status_code < 500, path
            repeated_calls |= repeated(path, api.calls)
            for link in re.findall(r'href="/en(/[^"?#]+)', page.text):
                if (address := address_of(link)) in unseen:
                    unseen.remove(address)
                    paths.append(link)

    assert any(ID.search(path) for path in paths), "no list links to a record"
    assert repeated_calls | api.repeated == {}


async def test_unavailable_convention_is_not_requested_for_each_row(world: World) -> None:
    await send_twice(world, ["open_violation_case"])
    api = RecordingApi(world, unavailable="/v1/convention")
    async with portal_browser(api, cookies_of(world, Who.CASE_OFFICER)) as browser:
        page = await browser.get("/en/agenda")
    assert len(set(ID.findall(main_of(page)))) > 1
    assert api.calls.count("/v1/convention") == 1
