"""A single-process server passes a streamed API response to the portal without buffering it."""

import httpx
import pytest
from starlette.requests import Request
from starlette.responses import JSONResponse, StreamingResponse

from deploy.whole.transport import InProcessClient, InProcessTransport
from services.portal.api import Api, Refused, Visitor


def api_of(app):
    http = httpx.AsyncClient(transport=InProcessTransport(app), base_url="http://inside")
    return Api(http, Visitor(), "en")


async def test_the_app_waits_for_the_reader_and_stops_when_the_response_is_closed():
    produced = []

    async def chunks():
        for number in range(1000):
            produced.append(number)
            yield b"x"

    response = await api_of(StreamingResponse(chunks())).stream("archive")
    reader = response.aiter_bytes()
    assert await anext(reader) == b"x"
    assert len(produced) <= 3
    await response.aclose()
    assert len(produced) < 10


async def test_the_whole_body_arrives():
    response = await api_of(StreamingResponse([b"a", b"b", b"c"])).stream("archive")
    assert await response.aread() == b"abc"


async def test_a_failure_in_the_middle_of_the_body_reaches_the_reader():
    async def chunks():
        yield b"a"
        raise OSError

    response = await api_of(StreamingResponse(chunks())).stream("archive")
    with pytest.raises(httpx.ReadError):
        await response.aread()


async def test_an_error_response_is_raised_with_its_code():
    with pytest.raises(Refused) as raised:
        await api_of(JSONResponse({"code": "not_found"}, 404)).stream("archive")
    assert (raised.value.status, raised.value.code) == (404, "not_found")


async def echo(scope, receive, send):
    request = Request(scope)
    seen = [scope["raw_path"].decode(), str(request.url), request.headers["authorization"]]
    await JSONResponse(seen, 201)(scope, receive, send)


@pytest.mark.parametrize("path", ["/v1/me", "/v1/a%2Fb?q=%E5%85%AC+x", "/v1/公约?q=a b"])
async def test_a_direct_request_arrives_as_httpx_would_send_it(path):
    http, headers = InProcessClient(echo, "http://inside"), {"Authorization": "Bearer a"}
    direct = await http.request("GET", path, headers=headers)
    usual = await http.send(http.build_request("GET", path, headers=headers))
    assert (direct.status_code, direct.json(), direct.url) == (201, usual.json(), usual.url)
