"""Long responses are compressed, and their ETags still work."""

import httpx
import pytest

from tests.support.gateway import running_gateway
from tests.support.requests.world import Who, World
from tests.support.sockets import listening

pytestmark = [pytest.mark.slow, pytest.mark.asyncio(loop_scope="session")]


async def test_long_responses_are_compressed_for_clients_that_accept_it(world: World) -> None:
    path = "/v1/convention"
    plain = await world.http.get(path, headers={"Accept-Encoding": "identity"})
    answer = await world.http.get(path, headers={"Accept-Encoding": "gzip"})
    assert answer.headers["content-encoding"] == "gzip"
    assert answer.content == plain.content
    assert answer.num_bytes_downloaded * 2 < len(plain.content)
    assert answer.headers["etag"] != plain.headers["etag"], "a strong ETag names the same bytes"
    for etag in (plain.headers["etag"], answer.headers["etag"]):
        assert await is_not_modified(world, path, etag)


async def test_etag_of_compressed_response_is_accepted_in_if_match(world: World) -> None:
    unit = await world.create_member_with_representatives()
    path, full = f"/v1/members/{unit}", world.as_(Who.FULL, unit)
    read = await full.request("GET", path, headers={"Accept-Encoding": "gzip"})
    assert read.headers["content-encoding"] == "gzip"
    seen = {"If-Match": read.headers["etag"]}
    for status in (200, 412):
        await full.request("PATCH", path, {"legal_name_en": "B"}, headers=seen, expect=status)


def with_proxy_compression(configuration: str) -> str:
    """Change the gateway configuration so that the proxy compresses responses itself, which makes ETags weak."""
    own = 'Accept-Encoding "";\n gzip on; gzip_types *; gzip_proxied any; gzip_min_length 1'
    return configuration.replace("Accept-Encoding $accepted_encoding", own)


async def test_conditional_requests_work_through_a_compressing_proxy(world: World) -> None:
    unit = await world.create_member_with_representatives()
    path, headers = f"/v1/members/{unit}", world.headers(Who.FULL, unit)

    async with (
        listening(world.host) as server,
        running_gateway(server.port, with_proxy_compression) as port,
        httpx.AsyncClient(base_url=f"http://127.0.0.1:{port}", headers=headers) as http,
    ):
        etag = (await http.get(path)).headers["etag"]
        assert etag.startswith("W/"), "the proxy did not compress the response"
        assert (await http.get(path, headers={"If-None-Match": etag})).status_code == 304

        for status in (200, 412):  # The first change makes the ETag stale.
            changed = await http.patch(
                path, json={"legal_name_en": "C"}, headers={"If-Match": etag}
            )
            assert changed.status_code == status


async def is_not_modified(world: World, path: str, etag: str) -> bool:
    """Check whether a conditional GET with this ETag returns 304 and the same ETag."""
    answer: httpx.Response = await world.as_(Who.PUBLIC).request(
        "GET", path, headers={"If-None-Match": etag}
    )
    return (answer.status_code, answer.headers["etag"]) == (304, etag)
