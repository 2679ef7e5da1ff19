"""HEAD gets the status and the headers of GET, on every path."""

from collections.abc import Mapping

import httpx
import pytest

from tests.support.deployment.hub import running_hub
from tests.support.requests.registry import REQUESTS, SAMPLE_OR_ALL_READS
from tests.support.requests.world import World
from tests.support.sockets import listening

pytestmark = [pytest.mark.slow, pytest.mark.asyncio(loop_scope="session")]

IGNORED_HEADERS = ("date", "x-request-id", "transfer-encoding")
"""Headers to ignore, because they differ between identical requests or describe how the body is transferred."""


async def status_and_headers(
    http: httpx.AsyncClient, method: str, path: str, headers: Mapping[str, str] = {}
) -> tuple[int, dict[str, str]]:
    """Send a request and return the response's status and comparable headers."""
    answer = await http.request(method, path, headers=headers)
    assert method != "HEAD" or not answer.content
    return answer.status_code, {k: v for k, v in answer.headers.items() if k not in IGNORED_HEADERS}


@pytest.mark.parametrize("reads", SAMPLE_OR_ALL_READS)
async def test_head_gets_the_status_and_the_headers_of_get(world: World, reads) -> None:
    paths = {"/docs": {}, "/openapi/cases.json": {}, "/v1/nothing": {}, "/v1/claims": {}}
    for operation in reads:
        read = await REQUESTS[operation](world)
        if read.method == "GET":
            paths[read.path] = {**read.headers, **world.headers(read.by, read.own)}

    async with (
        listening(world.host) as server,
        httpx.AsyncClient(base_url=f"http://127.0.0.1:{server.port}", timeout=30) as http,
    ):
        for path, headers in paths.items():
            for _ in range(50):  # background workers change some resources, and change them back
                get = await status_and_headers(http, "GET", path, headers)
                head = await status_and_headers(http, "HEAD", path, headers)
                if head == get:
                    break
            assert head == get, path


async def test_head_matches_get_on_portal_pages() -> None:
    async with running_hub() as http:
        for path in ("/", "/en/oversight", "/pages/portal.css", "/docs/problems", "/livez"):
            assert await status_and_headers(http, "HEAD", path) == await status_and_headers(
                http, "GET", path
            )


async def test_405_response_lists_all_allowed_methods(world: World) -> None:
    allowed = {"/v1/circulars": "GET, HEAD, POST", "/v1/claims": "POST", "/docs": "GET, HEAD"}
    for path, methods in allowed.items():
        answer = await world.http.request("DELETE", path)
        assert (answer.status_code, answer.headers["allow"]) == (405, methods)
    async with running_hub() as http:
        assert (await http.delete("/pages/portal.css")).headers["allow"] == "GET, HEAD"


async def test_the_metrics_count_head_as_head(world: World) -> None:
    await world.http.head("/v1/register")
    exposed = (await world.http.get("/metrics")).text
    assert 'method="HEAD",route="/v1/register"' in exposed
