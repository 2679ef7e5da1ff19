"""A portal session: the member acted for, an unavailable identity provider, a damaged token, the return address."""

import time

import httpx
import jwt
import pytest

from deploy.issuer import DevelopmentIssuer
from services.portal.api import NO_MEMBER, Visitor
from services.portal.return_addresses import safe_return_path
from services.portal.sign_in.cookies import ACCESS_TOKEN_COOKIE, ACTING_FOR_COOKIE
from services.portal.sign_in.renewal import UPLOAD_SECONDS
from services.signin.signer import LIFETIME_SECONDS
from tests.support.pages.portal_app import PROVIDER, not_found, portal_browser


async def test_the_choice_to_act_privately_lasts_until_somebody_else_signs_in() -> None:
    """Otherwise a complaint could be filed in the name of the member, whose other representatives could read it."""
    issuer = DevelopmentIssuer(None, issuer=PROVIDER, environment="development")

    def network(request: httpx.Request) -> httpx.Response:
        if request.url.path == "/token":
            person = httpx.QueryParams(request.content.decode())["code"]
            return httpx.Response(200, json={"access_token": issuer.token(sub=person)})
        if str(request.url).startswith(PROVIDER):
            endpoints = {"authorization_endpoint": PROVIDER, "token_endpoint": f"{PROVIDER}/token"}
            return httpx.Response(200, json=endpoints)
        if request.url.path == "/v1/mandates":
            return httpx.Response(200, json={"items": [{"member_id": "mem_1"}]})
        return not_found(request)

    async with portal_browser(network) as browser:

        async def member_after_sign_in(person: str) -> str:
            state = httpx.URL((await browser.get("/sign-in")).headers["location"]).params["state"]
            await browser.get("/signed-in", params={"state": state, "code": person})
            return browser.cookies[ACTING_FOR_COOKIE]

        assert await member_after_sign_in("a") == "mem_1"
        await browser.post("/en/mandates", data={"act_for": NO_MEMBER})
        assert await member_after_sign_in("a") == NO_MEMBER
        assert await member_after_sign_in("b") == "mem_1"


async def test_a_token_due_for_renewal_stays_in_use_while_the_provider_is_down() -> None:
    def network(request: httpx.Request) -> httpx.Response:
        if str(request.url).startswith(PROVIDER):
            raise httpx.ConnectError("the provider is down")
        return not_found(request)

    issuer = DevelopmentIssuer(None, issuer=PROVIDER, environment="development")
    old = issuer.token(sub="a", now=lambda: time.time() - LIFETIME_SECONDS + 60)
    async with portal_browser(network, {ACCESS_TOKEN_COOKIE: old}) as browser:
        assert (await browser.get("/en/oversight")).status_code == 200, "it never renews a token"
        page = await browser.get("/en/claims/new", follow_redirects=True)
        assert [response.status_code for response in (*page.history, page)] == [303, 303, 200]
        assert browser.cookies[ACCESS_TOKEN_COOKIE] == old
        assert (await browser.get("/sign-in")).status_code == 503


def token_with(seconds_left: int) -> dict[str, str]:
    issuer = DevelopmentIssuer(None, issuer=PROVIDER, environment="development")
    token = issuer.token(sub="a", now=lambda: time.time() - LIFETIME_SECONDS + seconds_left)
    return {ACCESS_TOKEN_COOKIE: token}


@pytest.mark.parametrize(("seconds_left", "is_usable"), [(300, True), (60, False), (-60, False)])
async def test_with_an_outside_provider_a_form_is_held_if_the_token_may_end_during_the_upload(
    seconds_left: int, is_usable: bool
) -> None:
    async with portal_browser(not_found, token_with(seconds_left)) as browser:
        status = await browser.get("/sign-in/status?files")

    assert status.json() == {"is_usable": is_usable}
    assert status.headers["cache-control"] == "no-store"


@pytest.mark.parametrize(("seconds_left", "is_usable"), [(30, True), (-1, False)])
async def test_a_form_without_files_is_held_only_if_the_token_has_expired(
    seconds_left: int, is_usable: bool
) -> None:
    issuer = DevelopmentIssuer(None, issuer=PROVIDER, environment="development")
    issued_at = time.time() - 300 + seconds_left
    token = issuer.token(sub="a", lifetime_seconds=300, now=lambda: issued_at)

    async with portal_browser(not_found, {ACCESS_TOKEN_COOKIE: token}) as browser:
        status = await browser.get("/sign-in/status")

    assert status.json() == {"is_usable": is_usable}


async def test_a_form_is_not_held_for_a_short_lived_token_that_is_still_new() -> None:
    """Another sign-in would give no longer token, so the form could never be sent."""
    issuer = DevelopmentIssuer(None, issuer=PROVIDER, environment="development")
    token = issuer.token(sub="a", lifetime_seconds=UPLOAD_SECONDS)

    async with portal_browser(not_found, {ACCESS_TOKEN_COOKIE: token}) as browser:
        status = await browser.get("/sign-in/status?files")

    assert status.json() == {"is_usable": True}


@pytest.mark.parametrize("mode", ["cors", "no-cors"])
async def test_the_request_of_a_script_or_picture_is_not_sent_to_the_provider(mode: str) -> None:
    async with portal_browser(not_found, token_with(300)) as browser:
        page = await browser.get("/en/claims/new", headers={"Sec-Fetch-Mode": mode})

    assert page.status_code == 200


@pytest.mark.parametrize(
    "claims", ["1", "[]", "null", "{", '{"roles": 1, "iat": "a", "exp": 2}', '{"roles": {"a": 1}}']
)
def test_a_damaged_token_gives_no_role_and_no_error(claims: str) -> None:
    visitor = Visitor(jwt.PyJWS().encode(claims.encode(), None, algorithm="none"))
    assert visitor.roles == frozenset()
    assert not visitor.is_half_over(time.time())


@pytest.mark.parametrize(
    "to",
    [
        "https://evil.example/",
        "//evil.example",
        "/\\evil.example",
        "/\t\\evil.example/a.csv",
        "/\t/evil.example",
        "/\n\\evil.example",
        "/.//evil.example",
        "/en/..//evil.example",
        "/files/%2e%2e/sign-out",
        "/en/inbox\n",
        "/en/inbox?a=\r\nb",
        "evil",
        "http://[",
        "",
    ],
)
def test_sign_in_returns_only_to_the_portal(to: str) -> None:
    assert safe_return_path(to) == "/"


@pytest.mark.parametrize(
    "to",
    [
        "/zh/",
        "/en/inbox?unread=true",
        "/en/members?q=北京 示例&to=%2Fen%2F",
        "/en/proposals/prp_1#content",
        "/files/case-results.csv",
        "/issuer/zh/systems/mem_1",
    ],
)
def test_sign_in_returns_to_any_page_of_the_portal(to: str) -> None:
    assert safe_return_path(to) == to


def needs_a_token(request: httpx.Request) -> httpx.Response:
    if request.url.path.endswith("/association"):
        return httpx.Response(200, json={"name_zh": "云川市互联网行业协会"})
    return httpx.Response(401, json={"code": "sign_in_required"})


async def test_a_signed_out_visitor_goes_straight_to_sign_in() -> None:
    async with portal_browser(needs_a_token) as browser:
        page = await browser.get("/zh/inbox/ntc_1?for=mem_1")

    assert page.headers["location"] == "/sign-in?to=%2Fzh%2Finbox%2Fntc_1%3Ffor%3Dmem_1"


async def test_a_preview_of_a_link_starts_no_sign_in_and_names_the_association() -> None:
    async with portal_browser(needs_a_token) as browser:
        page = await browser.get("/zh/inbox", headers={"Sec-Purpose": "prefetch"})

    assert page.status_code == 401
    assert "云川市互联网行业协会" in page.text


async def test_the_link_of_another_member_shows_nothing_while_the_mandates_cannot_be_read() -> None:
    asked = []

    def network(request: httpx.Request) -> httpx.Response:
        asked.append(request.url.path)
        return httpx.Response(503, json={"code": "unavailable"})

    async with portal_browser(network) as browser:
        browser.cookies.update({**token_with(LIFETIME_SECONDS), ACTING_FOR_COOKIE: "mem_1"})
        page = await browser.get("/zh/inbox/ntc_1?for=mem_2")

    assert page.status_code == 503
    assert "/v1/inbox/ntc_1" not in asked
