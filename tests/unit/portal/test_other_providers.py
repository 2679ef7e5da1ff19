"""Refusals and sign-out, with an imitation of an external OpenID Connect provider."""

from collections.abc import Callable

import httpx
import pytest
from structlog.testing import capture_logs

from services.portal.sign_in.cookies import (
    ID_TOKEN_COOKIE,
    MAX_LENGTH_OF_BOTH_TOKENS,
    RENEWAL_PAUSE_COOKIE,
)
from tests.support.pages.portal_app import PROVIDER, not_found, portal_browser

ENDPOINTS = ("authorization_endpoint", "token_endpoint", "end_session_endpoint")


def provider(
    status: int = 200, api_status: int = 200, **body: str
) -> Callable[[httpx.Request], httpx.Response]:
    """Return a network whose token endpoint responds with ``status`` and ``body``."""

    def network(request: httpx.Request) -> httpx.Response:
        if request.url.path.endswith("openid-configuration"):
            return httpx.Response(200, json={name: f"{PROVIDER}/{name}" for name in ENDPOINTS})
        if request.url.path == "/token_endpoint":
            return httpx.Response(status, json=body or None)
        if request.url.path.endswith("mandates"):
            return httpx.Response(api_status, json={"items": []})
        return not_found(request)

    return network


async def sign_in(
    browser: httpx.AsyncClient, query: str = "to=/en/inbox", **result: str
) -> httpx.Response:
    started = await browser.get(f"/sign-in?{query}")
    state = httpx.URL(started.headers["location"]).params["state"]
    return await browser.get("/signed-in", params={"state": state, **result})


async def refused_sign_in(language: str) -> httpx.Response:
    """Return the page after a refusal whose description has markup, a line break and 5,000 more characters."""
    description = "<b>No</b>\nrole" + "!" * 5_000
    async with portal_browser(provider()) as browser:
        return await sign_in(
            browser, f"to=/{language}/inbox", error="access_denied", error_description=description
        )


@pytest.mark.parametrize(("language", "title"), [("en", "Sign-in failed"), ("zh", "登录失败")])
async def test_a_refusal_is_shown_as_text_with_a_link_to_try_again(language, title):
    page = await refused_sign_in(language)

    assert page.status_code == 403
    assert title in page.text
    assert "access_denied: &lt;b&gt;No&lt;/b&gt; role" in page.text
    assert f"/sign-in?to=%2F{language}%2Finbox" in page.text


async def test_a_refusal_is_logged_as_one_line_of_at_most_500_characters():
    with capture_logs() as lines:
        await refused_sign_in("en")

    assert [line["reason"] for line in lines] == ["access_denied: <b>No</b> role".ljust(500, "!")]


@pytest.mark.parametrize(
    ("network", "reason"),
    [
        (provider(401, error="invalid_client"), "invalid_client"),
        (provider(200, error="invalid_grant"), "invalid_grant"),
        (provider(403), "HTTP 403"),
        (provider(api_status=401, access_token="a.b.c"), "token_refused"),
    ],
)
async def test_a_refused_code_or_token_is_shown(network, reason):
    async with portal_browser(network) as browser:
        assert reason in (await sign_in(browser, code="1")).text


async def test_an_api_outage_is_not_shown_as_a_refused_token():
    async with portal_browser(provider(api_status=503, access_token="a.b.c")) as browser:
        page = await sign_in(browser, code="1")

    assert "not possible at the moment" in page.text
    assert "token_refused" not in page.text


@pytest.mark.parametrize(
    ("error", "logged"),
    [("login_required", []), ("consent_required", []), ("invalid_scope", ["sign_in_refused"])],
)
async def test_a_refused_renewal_returns_to_its_page(error, logged):
    async with portal_browser(provider()) as browser:
        with capture_logs() as lines:
            back = await sign_in(browser, "prompt=none&to=/en/members", error=error)

    assert back.headers["location"] == "/en/members"
    assert RENEWAL_PAUSE_COOKIE in back.cookies
    assert [line["event"] for line in lines] == logged


async def test_an_error_with_another_state_is_ignored():
    async with portal_browser(provider()) as browser:
        assert (await sign_in(browser, state="其他", error="Call this number")).is_redirect


async def test_the_id_token_is_sent_only_at_sign_out():
    async with portal_browser(provider(access_token="a.b.c", id_token="d.e.f")) as browser:
        await sign_in(browser, code="1")
        assert "d.e.f" not in browser.build_request("GET", "/en/").headers["cookie"]

        left = await browser.get("/sign-out")
        assert httpx.URL(left.headers["location"]).params["id_token_hint"] == "d.e.f"
        assert ID_TOKEN_COOKIE not in browser.cookies


@pytest.mark.parametrize(
    ("length", "parameters"),
    [
        (
            MAX_LENGTH_OF_BOTH_TOKENS // 2,
            {"client_id", "post_logout_redirect_uri", "id_token_hint"},
        ),
        (2_500, {"client_id"}),
    ],
)
async def test_the_id_token_does_not_overflow_the_default_buffer_of_a_proxy(length, parameters):
    token = "a.b.".ljust(length, "c")
    async with portal_browser(provider(access_token=token, id_token=token)) as browser:
        back = await sign_in(browser, code="1")
        left = await browser.get("/sign-out")

    assert sum(len(name + value) for name, value in back.headers.raw) < 3_600
    assert set(httpx.URL(left.headers["location"]).params) == parameters
