"""The gateway caches public responses only."""

import asyncio
from collections import defaultdict
from collections.abc import AsyncIterator
from typing import Any

import httpx
import pytest
from starlette.types import ASGIApp, Receive, Scope, Send

from tests.support.deployment.gateway_client import gateway_client, one_request_per_second
from tests.support.gateway import running_gateway
from tests.support.requests.registry import REQUESTS, SAMPLE_OR_ALL_READS
from tests.support.requests.world import Request, Who, World
from tests.support.sockets import listening

pytestmark = [pytest.mark.slow, pytest.mark.asyncio(loop_scope="session")]

ATTEMPTS = 5


class RequestCounter:
    """ASGI middleware that counts requests."""

    def __init__(self, app: ASGIApp) -> None:
        self._app = app
        self.requests = 0

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        self.requests += 1
        await self._app(scope, receive, send)


def without_rules_for_tokens(configuration: str) -> str:
    """Break the gateway configuration so that it caches every response for all callers."""
    rules = ("proxy_cache_bypass", "proxy_no_cache")
    lines = [line for line in configuration.splitlines() if not line.strip().startswith(rules)]
    everything = (
        "proxy_cache public; proxy_cache_valid any 1m; proxy_ignore_headers Cache-Control Vary;"
    )
    return "\n".join(lines).replace("proxy_cache public;", everything)


async def wrongly_cached_paths(world: World, http: httpx.AsyncClient, reads) -> AsyncIterator[str]:
    """Yield the paths for which the gateway returns a response that the services did not give to this caller.

    Background workers change some resources between two requests, and change gauges back again. So an earlier response
    to the same caller is correct too, and only a difference that repeats counts, as a cached one does.
    """
    correct = defaultdict(list)
    for operation in reads:
        read = await REQUESTS[operation](world)
        if read.method != "GET":
            continue
        for who in (Who.PUBLIC, read.by, Who.PUBLIC):
            for _ in range(ATTEMPTS):
                correct[read.path, who].append(comparable(await world.send(read, by=who)))
                received = comparable(await get_via_gateway(http, world, read, who))
                if received in correct[read.path, who]:
                    break
            else:
                yield read.path


async def get_via_gateway(
    http: httpx.AsyncClient, world: World, read: Request, who: Who
) -> httpx.Response:
    """Send ``read`` through the gateway as the caller ``who``."""
    return await http.get(read.path, headers={**read.headers, **world.headers(who, read.own)})


def comparable(answer: httpx.Response) -> tuple[int, Any]:
    """Return the status and body of a response, without the fields that differ on every request."""
    if answer.headers["content-type"].endswith("json"):
        body = answer.json()
        body.pop("request_id", None)
        body.pop("next_cursor", None)
        return answer.status_code, body
    return answer.status_code, answer.content


@pytest.mark.parametrize("reads", SAMPLE_OR_ALL_READS)
async def test_cache_never_serves_another_callers_response(world: World, reads) -> None:
    async with gateway_client(world.host) as http:
        assert [path async for path in wrongly_cached_paths(world, http, reads)] == []


@pytest.mark.parametrize("reads", SAMPLE_OR_ALL_READS)
async def test_a_cache_that_ignores_tokens_is_detected(world: World, reads) -> None:
    async with gateway_client(world.host, change=without_rules_for_tokens) as http:
        assert await anext(wrongly_cached_paths(world, http, reads))


async def test_concurrent_register_reads_are_served_from_the_cache(world: World) -> None:
    counted = RequestCounter(world.host)
    async with gateway_client(counted) as http:
        first = await http.get("/v1/register")
        answers = await asyncio.gather(*(http.get("/v1/register") for _ in range(200)))
        assert {answer.content for answer in answers} == {first.content}
        assert counted.requests < 20  # one per second
        known = {"If-None-Match": first.headers["etag"]}
        assert (await http.get("/v1/register", headers=known)).status_code == 304


async def test_requests_from_one_address_are_rate_limited(world: World) -> None:
    async with gateway_client(world.host, change=one_request_per_second) as http:
        answers = await asyncio.gather(*(http.get("/v1/register") for _ in range(5)))
        flood = [answer for answer in answers if answer.status_code == 429]
        assert flood
        assert flood[0].headers["retry-after"] == "1"
        assert flood[0].json()["title"] == "Too Many Requests"
        elsewhere = {"X-Forwarded-For": "203.0.113.7"}  # trusted only from a private network
        assert (await http.get("/v1/register", headers=elsewhere)).status_code == 429


async def test_a_malformed_request_line_gets_a_400(world: World) -> None:
    async with listening(world.host) as server, running_gateway(server.port) as port:
        reader, writer = await asyncio.open_connection("127.0.0.1", port)
        writer.write(b"GET\r\n\r\n")
        answer = await reader.read()
        writer.close()
    assert b"400 Bad Request" in answer
    assert b"500" not in answer
