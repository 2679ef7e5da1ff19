"""HTTP headers are parsed in every form that their specifications allow."""

import httpx
import pytest
from starlette.requests import Request
from starlette.responses import JSONResponse
from starlette.routing import request_response

from services.portal.redirects import to_browser_language
from shared.http.server.framing import FramingMiddleware
from shared.kernel.headers import allows_utf8, credentials_in, network_of, preferred_media_type
from tests.support.strict_app import post_application


@pytest.mark.parametrize(
    ("accept", "expected"),
    [
        (None, "application/json"),
        (" ", "application/json"),
        ("*/*", "application/json"),
        ("text/csv, application/json", "application/json"),
        ("text/csv;q=0.5, application/json;q=0.50", "application/json"),
        ("text/csv;q=0, */*", "application/json"),
        ("text/html, application/xhtml+xml, */*;q=0.8", "application/json"),
        ("text/html, *; q=.2, */*; q=.2", "application/json"),
        ('text/csv;note="a,b";q=0.1, application/json;q=0.2', "application/json"),
        ("text/*, */*", "application/json"),
        ("application/json, text/csv, */*", "application/json"),
        ("text/csv;q=0.5, */*", "application/json"),
        ("text/csv, */*", "text/csv"),
        ("*/*;q=0.5, application/*;q=0.5, text/csv;q=0.5", "text/csv"),
        ("text/*", "text/csv"),
        ("Text/CSV ; header=present,text/html", "text/csv"),
        ("application/json ; Q=0.5, text/csv;q=0.9", "text/csv"),
        ("*/*, application/json;q=0", "text/csv"),
        ("text/html", None),
        ("application/json;q=0", None),
        ("nonsense", None),
        ("*/*;q=x", None),
    ],
)
def test_media_type_is_chosen_by_weight_and_defaults_to_the_first_offered(
    accept: str | None, expected: str | None
) -> None:
    assert preferred_media_type(accept, ["application/json", "text/csv"]) == expected


def test_the_default_header_of_an_http_library_gets_json() -> None:
    offered = ["application/json", "text/plain"]
    assert preferred_media_type("text/plain, */*", offered) == "application/json"
    assert preferred_media_type("text/plain", offered) == "text/plain"


@pytest.mark.parametrize(
    "parameters", ["CHARSET=gbk", "charset=", "charset=utf-8;charset=gbk", "charset*=a;charset*0=b"]
)
def test_charset_other_than_utf8_is_detected(parameters: str) -> None:
    assert not allows_utf8(f"application/json; v=1; {parameters}")


def test_a_content_type_that_is_too_long_to_parse_quickly_is_refused() -> None:
    assert not allows_utf8('multipart/form-data; boundary="' + ";" * 5_000)


@pytest.mark.parametrize(
    "content_type", ['Application/JSON ; Charset="UTF-8"', "application/json;v=1;charset=utf-8;"]
)
async def test_json_content_type_is_case_insensitive_and_may_have_parameters(
    content_type: str,
) -> None:
    assert (await post_application(b'{"name": "a"}', content_type)).is_success


def test_authorization_scheme_is_case_insensitive() -> None:
    found = [credentials_in(one, "Bearer") for one in ("bEARER  aB", "Basic aB", "BeareraB", None)]
    assert found == ["aB", None, None, None]


def test_ip_addresses_are_normalized_to_their_network() -> None:
    assert (
        network_of("2001:DB8::7:8:9")
        == network_of("2001:db8:0:0:1::")
        != network_of("2001:db8:0:1::")
    )
    assert network_of("::ffff:198.18.0.1") == "198.18.0.1"


async def test_form_content_type_is_case_insensitive() -> None:
    async def fields(request: Request) -> JSONResponse:
        return JSONResponse(dict(await request.form()))

    headers = {"Content-Type": "Application/X-WWW-Form-Urlencoded; Charset=UTF-8"}
    transport = httpx.ASGITransport(FramingMiddleware(request_response(fields)))
    async with httpx.AsyncClient(transport=transport) as http:
        assert (await http.post("http://x", content="a=B", headers=headers)).json() == {"a": "B"}


@pytest.mark.parametrize("name", ["accept", "accept-language"])
@pytest.mark.parametrize("body", [b"", b"{}"])
async def test_repeated_headers_are_merged_into_one_list(name: str, body: bytes) -> None:
    async def echo(request: Request) -> JSONResponse:
        return JSONResponse(request.headers.getlist(name))

    transport = httpx.ASGITransport(FramingMiddleware(request_response(echo)))
    async with httpx.AsyncClient(transport=transport) as http:
        answer = await http.post("http://x", content=body, headers=[(name, "a;q=0.5"), (name, "b")])
    assert answer.json() == ["a;q=0.5, b"]


@pytest.mark.parametrize(
    ("wanted", "language"),
    [("ja, zh;q=0.9, en;q=0.8", "zh"), ("zh;q=0.1, EN", "en"), ("en;q=0", "zh"), ("fr", "zh")],
)
async def test_the_pages_open_in_the_preferred_language(wanted: str, language: str) -> None:
    transport = httpx.ASGITransport(request_response(to_browser_language))
    async with httpx.AsyncClient(transport=transport) as http:
        answer = await http.get("http://x/", headers={"Accept-Language": wanted})
    assert answer.headers["location"] == f"/{language}/"
