"""The CPU time of the portal's pages, excluding the API calls that they make."""

import asyncio
import sys
import time
from collections.abc import Awaitable, Callable
from functools import partial

import httpx
from rich.console import Console
from starlette.applications import Starlette

from deploy.demo.member_list import invented_member_list
from deploy.demo.scenario import Demo
from deploy.demo.systems import MembersSystems
from services.portal.app import portal_routes
from services.portal.sign_in import MEMBER, TOKEN, SignIn
from services.portal.web.site import Site
from tests.bench.goal import BRIEFLY, Measured, Ratio, interleaved, size
from tests.bench.servers import Servers
from tests.support.postgres import ZONE
from tests.support.scenario import association, ensure_convention
from tests.support.topologies import Suite, embedded

MEMBERS = size(300, 20)
PAGES = ("", "members", "convention", "proposals", "inbox")
REQUESTS = size(20, 2)
ALLOWED_MS = 8.0


class Replay(httpx.AsyncBaseTransport):
    """A transport that forwards each URL once and then replays the cached response. ``calls`` records all requests."""

    def __init__(self, http: httpx.AsyncClient) -> None:
        self._http = http
        self._kept: dict[str, httpx.Response] = {}
        self.calls: list[httpx.Request] = []

    async def handle_async_request(self, request: httpx.Request) -> httpx.Response:
        key = str(request.url)
        self.calls.append(request)
        if key not in self._kept:
            headers = {name: value for name, value in request.headers.items() if name != "host"}
            path = request.url.raw_path.decode()
            self._kept[key] = await self._http.request(request.method, path, headers=headers)
        kept = self._kept[key]
        headers = {"content-type": kept.headers.get("content-type", "")}
        return httpx.Response(kept.status_code, headers=headers, content=kept.content)


async def measure(servers: Servers) -> Measured:
    """Measure the CPU time of each page that a member opens, in milliseconds, on the demo data."""
    async with embedded(servers.postgres) as suite, MembersSystems() as systems:
        members = invented_member_list(MEMBERS)
        demo = Demo(
            suite.http,
            suite.issuer,
            suite.advance,
            systems,
            Console(quiet=True),
            member_list=members,
        )
        if BRIEFLY in sys.argv:  # the demo has its own test
            await ensure_convention(suite)
            async with association(suite, MEMBERS):
                pass
        else:
            await demo.play()
        visitor, replay = await _visitor(suite)
        for page in PAGES:  # fill the cache; the suite then stops, so only the pages use CPU
            (await visitor.get(f"/en/{page}")).raise_for_status()
    ratios = []
    for page in PAGES:
        (found,) = await interleaved(_cost(visitor, replay, page))
        what = f"page /{page}, without its calls"
        ratio = partial(Ratio, what=what, unit="ms of CPU", ours=found)
        ratios.append(ratio(peer="allowed", peers=[ALLOWED_MS], at_most=1))
    return Measured(ratios)


async def _visitor(suite: Suite) -> tuple[httpx.AsyncClient, Replay]:
    """A client that reads the pages as a member's representative."""
    member = (await suite.http.get("/v1/members?limit=1")).json()["items"][0]["id"]
    replay = Replay(suite.http)
    http = httpx.AsyncClient(transport=replay, base_url="http://api.test")
    sign_in = SignIn(
        http, http, provider="", client_id="", audience="", url="http://x.test", roles_claim="roles"
    )
    pages = Starlette(routes=portal_routes(Site(http, "http://x", ZONE, sign_in)))
    cookies = {TOKEN: suite.issuer.token(sub=f"dev:{member}"), MEMBER: member}
    transport = httpx.ASGITransport(pages)
    return httpx.AsyncClient(transport=transport, base_url="http://x.test", cookies=cookies), replay


def _cost(visitor: httpx.AsyncClient, replay: Replay, page: str) -> Callable[[], Awaitable[float]]:
    async def cost() -> float:
        replay.calls.clear()
        whole = await _cpu(lambda: visitor.get(f"/en/{page}"))
        calls = replay.calls[: len(replay.calls) // REQUESTS]
        http = httpx.AsyncClient(transport=replay)

        async def only_calls() -> None:
            await asyncio.gather(*(http.get(call.url, headers=call.headers) for call in calls))

        return whole - await _cpu(only_calls)

    return cost


async def _cpu(act: Callable[[], Awaitable[object]]) -> float:
    """Milliseconds of CPU time that ``act`` needs."""
    begun = time.process_time()
    for _ in range(REQUESTS):
        await act()
    return (time.process_time() - begun) * 1000 / REQUESTS
