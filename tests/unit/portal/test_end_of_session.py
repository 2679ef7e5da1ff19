"""How a session ends or is renewed, with an imitation of an external OpenID Connect provider."""

import asyncio
import time

import httpx
import pytest
import pytest_asyncio

from deploy.issuer import DevelopmentIssuer
from services.portal.api import Visitor
from services.portal.sign_in.cookies import (
    ACCESS_TOKEN_COOKIE,
    ID_TOKEN_COOKIE,
    RENEWAL_PAUSE_COOKIE,
)
from shared.kernel.actor import Role
from tests.support.pages.portal_app import PROVIDER, not_found, portal_browser
from tests.support.pages.portal_client import text_of

ISSUER = DevelopmentIssuer(None, issuer=PROVIDER, environment="development")
ROLES = {"secretary": [Role.SECRETARY], "authority": [Role.AUTHORITY]}
PAGE = "/en/help"
ENDPOINTS = {
    name: f"{PROVIDER}/{name}"
    for name in ("authorization_endpoint", "token_endpoint", "end_session_endpoint")
}


def metadata():
    return httpx.Response(200, json=ENDPOINTS)


def connection_refused():
    raise httpx.ConnectError("the provider is down")


OUTAGES = {
    "down": connection_refused,
    "bad gateway": lambda: httpx.Response(502),
    "maintenance page": lambda: httpx.Response(200, text="<h1>Back soon</h1>"),
    "maintenance notice": lambda: httpx.Response(200, json={"message": "Back soon"}),
    "other JSON": lambda: httpx.Response(200, json=["Back soon"]),
}


class Computer:
    """A browser, and a provider whose code is the name of the person. Its tokens are due for renewal."""

    browser: httpx.AsyncClient

    def __init__(self):
        self.discovery = metadata
        self.rejects_tokens = False

    def network(self, request):
        if request.url.path.endswith("openid-configuration"):
            return self.discovery()
        if request.url.path == "/token_endpoint":
            person = httpx.QueryParams(request.content.decode())["code"]
            token = ISSUER.token(sub=person, roles=ROLES.get(person, ()), now=self.issued_at)
            return httpx.Response(200, json={"access_token": token, "id_token": "d.e.f"})

        if self.rejects_tokens:
            return httpx.Response(401, json={"code": "sign_in_required"})
        if request.url.path == "/v1/mandates":
            return httpx.Response(200, json={"items": []})
        if request.url.path == "/v1/officers/self":
            caller = Visitor(request.headers["authorization"].removeprefix("Bearer ")).sub
            if caller == "outside counsel":
                return httpx.Response(200, json={"only_case": "cas_1"})
        return not_found(request)

    def issued_at(self):
        return time.time() - 600

    async def come_back(self, asked, **result):
        state = parameters_of(asked)["state"]
        response = await self.browser.get("/signed-in", params={"state": state, **result})
        self.browser.cookies.delete(RENEWAL_PAUSE_COOKIE)  # a minute passes
        return response

    async def sign_in(self, person="li"):
        await self.come_back(await self.browser.get("/sign-in"), code=person)

    async def open(self, path=PAGE):
        """Open a page, and follow its redirects as far as the provider."""
        response = await self.browser.get(path)
        while response.is_redirect and response.headers["location"].startswith("/"):
            response = await self.browser.get(response.headers["location"])
        return response

    async def next_prompt(self):
        self.discovery = metadata
        return parameters_of(await self.browser.get("/sign-in")).get("prompt")

    def restart_browser(self):
        self.browser.cookies.jar.clear_session_cookies()

    @property
    def person(self):
        return Visitor(self.browser.cookies.get(ACCESS_TOKEN_COOKIE)).sub


def parameters_of(redirect):
    return httpx.URL(redirect.headers["location"]).params


@pytest_asyncio.fixture
async def computer():
    computer = Computer()
    async with portal_browser(computer.network) as computer.browser:
        yield computer


@pytest.mark.parametrize("officer", ["secretary", "authority", "outside counsel"])
async def test_an_officers_tokens_end_with_the_browser(computer, officer):
    await computer.sign_in(officer)
    assert computer.person == officer

    computer.restart_browser()

    assert not {ACCESS_TOKEN_COOKIE, ID_TOKEN_COOKIE} & computer.browser.cookies.keys()


async def test_anybody_else_stays_signed_in_after_closing_the_browser(computer):
    await computer.sign_in("li")

    computer.restart_browser()

    assert computer.person == "li"


@pytest.mark.parametrize("outage", OUTAGES)
async def test_signing_out_during_an_outage_ends_our_session_and_says_what_is_left(
    computer, outage
):
    await computer.sign_in()
    computer.discovery = OUTAGES[outage]

    page = await computer.open("/sign-out?to=/en/")

    assert computer.person is None
    assert "could not be ended" in text_of(page)
    assert await computer.next_prompt() == "login"


async def test_signing_out_does_not_wait_for_a_silent_provider(computer, monkeypatch):
    await computer.sign_in()
    monkeypatch.setattr("services.portal.sign_in.provider.DISCOVERY_SECONDS", 0)
    computer.discovery = asyncio.Event().wait

    await computer.open("/sign-out")

    assert computer.person is None


async def test_a_provider_without_sign_out_must_ask_for_a_new_login(computer):
    await computer.sign_in()
    computer.discovery = lambda: httpx.Response(
        200, json=ENDPOINTS | {"end_session_endpoint": None}
    )

    page = await computer.open("/sign-out?to=/en/")

    assert "could not be ended" in text_of(page)
    assert await computer.next_prompt() == "login"


async def test_a_sign_out_that_never_returns_is_followed_by_a_new_login(computer):
    await computer.sign_in()

    await computer.open("/sign-out")
    computer.restart_browser()

    assert await computer.next_prompt() == "login"


async def test_a_sign_out_that_the_provider_refuses_is_reported(computer):
    await computer.sign_in()
    await computer.open("/sign-out?to=/en/")

    page = await computer.open("/signed-in?error=server_error")

    assert "could not be ended" in text_of(page)
    assert await computer.next_prompt() == "login"


async def test_a_confirmed_sign_out_forces_no_login(computer):
    await computer.sign_in()
    await computer.open("/sign-out")

    await computer.browser.get("/signed-in")

    assert await computer.next_prompt() is None


async def test_a_new_login_is_asked_for_only_once(computer):
    await computer.open("/sign-out")

    await computer.sign_in()

    assert await computer.next_prompt() is None


async def test_a_session_that_is_left_at_the_provider_is_not_resumed_by_a_renewal(computer):
    await computer.open("/sign-out")

    renewal = await computer.browser.get(f"/sign-in?prompt=none&to={PAGE}")

    assert renewal.headers["location"] == PAGE


async def test_a_session_that_is_left_at_the_provider_is_not_resumed_from_the_history(computer):
    await computer.open("/sign-out")

    asked = await computer.browser.get("/signed-in?state=earlier&code=li")

    assert parameters_of(asked)["prompt"] == "login"


@pytest.mark.parametrize("outage", OUTAGES)
async def test_signing_in_during_an_outage_says_so(computer, outage):
    computer.discovery = OUTAGES[outage]

    page = await computer.browser.get("/sign-in")

    assert (page.status_code, page.headers["content-type"]) == (503, "text/plain; charset=utf-8")


async def test_a_renewal_keeps_the_same_person_signed_in(computer):
    await computer.sign_in("li")
    old = computer.browser.cookies[ACCESS_TOKEN_COOKIE]

    await computer.come_back(await computer.open(), code="li")

    assert computer.person == "li"
    assert computer.browser.cookies[ACCESS_TOKEN_COOKIE] != old


async def test_a_renewal_as_another_person_ends_the_session(computer):
    await computer.sign_in("li")

    await computer.come_back(await computer.open(), code="wang")

    assert computer.person is None
    assert await computer.next_prompt() == "login"


async def test_a_rejected_token_is_not_replaced_by_that_of_another_person(computer):
    computer.issued_at = time.time
    await computer.sign_in("li")
    computer.rejects_tokens = True
    asked = await computer.open("/en/my-data")
    computer.rejects_tokens = False

    await computer.come_back(asked, code="wang")

    assert computer.person is None


async def test_a_renewal_signs_nobody_in_who_was_not_signed_in(computer):
    await computer.come_back(await computer.open("/sign-in?prompt=none"), code="wang")

    assert computer.person is None


async def test_a_renewal_whose_attempt_was_lost_signs_nobody_in(computer):
    await computer.sign_in("li")
    asked = await computer.open()
    computer.browser.cookies.clear()

    back = await computer.come_back(asked, code="wang")

    assert back.headers["location"] == "/"


async def test_a_renewal_that_never_returned_is_not_repeated(computer):
    await computer.sign_in()
    assert (await computer.open()).headers["location"].startswith(PROVIDER)

    computer.restart_browser()

    assert (await computer.open()).status_code == 200
    assert (await computer.open(f"/sign-in?prompt=none&to={PAGE}")).status_code == 200


async def test_signing_in_allows_renewals_again(computer):
    await computer.sign_in()
    await computer.open()

    await computer.sign_in()

    assert parameters_of(await computer.open())["prompt"] == "none"


async def test_a_renewal_that_was_refused_may_be_repeated(computer):
    await computer.sign_in()

    await computer.come_back(await computer.open(), error="temporarily_unavailable")

    assert parameters_of(await computer.open())["prompt"] == "none"


async def test_an_unsent_form_starts_no_renewal_that_its_security_policy_would_block(computer):
    page = await computer.browser.post("/en/claims/new", data={"code": "1"})

    assert (page.status_code, "prompt=none" in page.text) == (401, False)
