"""The gateway's rate limits stop floods without blocking users who share an address, or the web portal."""

import asyncio
from collections import Counter

import httpx
import pytest
from starlette.applications import Starlette
from starlette.requests import Request
from starlette.responses import Response
from starlette.routing import Route

from deploy.gateway.configuration import nginx_conf
from deploy.gateway.settings import GatewaySettings
from shared.http.docs.openapi import PROBLEM_SCHEMA
from shared.http.errors.problems import Unavailable
from shared.kernel.errors import TooOften
from tests.support.deployment.gateway_client import gateway_client, one_request_per_second
from tests.support.gateway import running_gateway
from tests.support.ports import free_port

pytestmark = [pytest.mark.slow, pytest.mark.asyncio(loop_scope="session")]


async def echo_real_ip(request: Request) -> Response:
    return Response(request.headers.get("x-real-ip", "nobody"))


APP = Starlette(routes=[Route("/{path:path}", echo_real_ip, methods=["GET", "POST", "OPTIONS"])])


def strict_limit_behind_proxy(configuration: str) -> str:
    """Set a strict rate limit and make the gateway trust localhost as a private network."""
    return one_request_per_second(configuration).replace("10.0.0.0/8", "127.0.0.0/8")


def one_sign_in_per_minute(configuration: str) -> str:
    """Lower the sign-in rate limit to one request per minute."""
    return configuration.replace("rate=10r/s", "rate=1r/m").replace("burst=600 ", "")


async def statuses(
    http: httpx.AsyncClient, many: int, method: str = "GET", path: str = "/", **headers: str
) -> Counter[int]:
    """Send ``many`` requests, twenty at a time, and count the status codes."""
    places = asyncio.Semaphore(20)

    async def ask() -> int:
        async with places:
            return (await http.request(method, path, headers=headers)).status_code

    return Counter(await asyncio.gather(*(ask() for _ in range(many))))


async def test_rate_limit_is_per_visitor_behind_a_load_balancer() -> None:
    async with gateway_client(APP, change=strict_limit_behind_proxy) as http:
        for place, balancer in enumerate(("100.64.3.7", "100.127.0.1", "192.168.0.1")):
            visitors = [f"203.0.{place}.{number}, {balancer}" for number in range(9)]
            answers = [await http.get("/", headers={"X-Forwarded-For": who}) for who in visitors]
            assert {answer.status_code for answer in answers} == {200}, balancer


async def test_sign_in_rate_limit_allows_a_large_burst_from_one_address() -> None:
    async with gateway_client(APP) as http:
        assert await statuses(http, 600, "POST", "/issuer/authorize") == {200: 600}
    async with gateway_client(APP, change=one_sign_in_per_minute) as http:
        assert await statuses(http, 5, "POST", "/issuer/authorize") == {200: 1, 429: 4}
        assert await statuses(http, 5, "GET", "/issuer/authorize") == {200: 5}


async def test_api_calls_from_the_portal_are_not_rate_limited() -> None:
    async with gateway_client(APP, change=strict_limit_behind_proxy) as http:
        assert await statuses(http, 50, Host="gateway:8000") == {200: 50}
        assert (await statuses(http, 5))[429] > 0
        visitor = {"Host": "gateway:8000", "X-Forwarded-For": "203.0.113.7"}
        assert (await statuses(http, 5, **visitor))[429] > 0, "a visitor who writes this name"


async def test_client_ip_is_forwarded_only_to_the_issuer() -> None:
    forged = {"X-Forwarded-For": "198.51.100.1, 203.0.113.7", "X-Real-IP": "198.51.100.1"}
    async with gateway_client(
        APP, change=lambda text: text.replace("10.0.0.0/8", "127.0.0.0/8")
    ) as http:
        told = [(await http.get(path, headers=forged)).text for path in ("/issuer/token", "/v1/a")]
    assert told == ["203.0.113.7", "nobody"]


async def test_rate_limit_error_is_html_for_browsers_and_json_otherwise() -> None:
    async with gateway_client(APP, change=strict_limit_behind_proxy) as http:
        await http.get("/")
        page = await http.get("/", headers={"Accept": "text/html,application/xhtml+xml,*/*;q=0.8"})
        problem = await http.get("/")
    assert (page.status_code, page.headers["content-type"]) == (429, "text/html; charset=utf-8")
    assert "请求过多" in page.text
    assert "Please try again in a minute" in page.text
    assert (problem.status_code, problem.json()["status"]) == (429, 429)


async def test_a_frontend_on_another_origin_can_read_the_gateway_s_own_errors() -> None:
    async with gateway_client(APP, change=strict_limit_behind_proxy) as http:
        await http.get("/")
        assert await statuses(http, 3, "OPTIONS") == {200: 3}
        limited = await http.get("/")
    async with running_gateway(free_port()) as port, httpx.AsyncClient(trust_env=False) as http:
        down = await http.get(f"http://127.0.0.1:{port}/v1/members")
    for error, status, kind in ((limited, 429, TooOften), (down, 502, Unavailable)):
        assert error.json().keys() >= {*PROBLEM_SCHEMA["required"]}
        assert (error.status_code, error.json()["code"]) == (status, kind.code)
        assert int(error.headers["retry-after"]) > 0
        assert error.headers["access-control-allow-origin"] == "*"
        assert "Retry-After" in error.headers["access-control-expose-headers"]


async def test_with_an_internal_port_no_header_exempts_a_request_to_the_public_one() -> None:
    internal = f"127.0.0.1:{free_port()}"
    configuration = nginx_conf(GatewaySettings(internal_listen=internal))
    async with gateway_client(
        APP, change=lambda _: strict_limit_behind_proxy(configuration)
    ) as http:
        assert await statuses(http, 50, path=f"http://{internal}/") == {200: 50}
        for host in ("gateway:8000", internal):
            assert (await statuses(http, 5, Host=host))[429] > 0
