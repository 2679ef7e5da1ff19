"""A sign-in ends on the wanted page, whatever has happened to its attempt."""

import httpx
import pytest
import pytest_asyncio

from services.portal.app import routers
from services.portal.return_addresses import is_download
from services.portal.sign_in import ACCESS_TOKEN_COOKIE
from services.portal.sign_in.attempts import ATTEMPT_COOKIES, Attempt, State
from tests.support.pages.portal_app import PROVIDER, not_found, portal_browser
from tests.support.pages.portal_client import text_of


class Tabs:
    """A browser's tabs, and an outside provider that accepts any code. ``redeemed`` has the codes that it was given."""

    browser: httpx.AsyncClient

    def __init__(self):
        self.redeemed = []
        self.is_down = False

    def network(self, request):
        if request.url.path.endswith("openid-configuration"):
            ends = ("authorization_endpoint", "token_endpoint")
            return httpx.Response(200, json={end: f"{PROVIDER}/{end}" for end in ends})
        if request.url.path == "/token_endpoint":
            self.redeemed.append(httpx.QueryParams(request.content.decode())["code"])
            return httpx.Response(503 if self.is_down else 200, json={"access_token": "a.b.c"})
        if request.url.path.endswith("mandates"):
            return httpx.Response(200, json={"items": []})
        return not_found(request)

    async def start(self, to="/en/inbox", **parameters):
        return await self.browser.get("/sign-in", params={"to": to, **parameters})

    async def answer(self, started, **result):
        """Come back from the provider, to which ``started`` has redirected."""
        state = parameters_of(started)["state"]
        return await self.browser.get(
            "/signed-in", params={"state": state, **(result or {"code": "1"})}
        )

    @property
    def attempts(self):
        return [value for name, value in self.browser.cookies.items() if name in ATTEMPT_COOKIES]


def parameters_of(redirect):
    return httpx.URL(redirect.headers["location"]).params


@pytest_asyncio.fixture
async def tabs():
    tabs = Tabs()
    async with portal_browser(tabs.network) as tabs.browser:
        yield tabs


async def test_each_of_four_tabs_returns_to_its_own_page(tabs):
    pages = [f"/en/case-results/{number}" for number in range(4)]
    started = [await tabs.start(page) for page in pages]

    finished = [await tabs.answer(tab) for tab in started]

    assert [response.headers["location"] for response in finished] == pages
    assert tabs.attempts == []


async def test_an_attempt_is_kept_for_two_hours(tabs):
    assert "Max-Age=7200" in (await tabs.start()).headers["set-cookie"]


async def test_another_site_can_fill_only_four_small_cookies(tabs):
    for length in [499, 5_000] * 5:
        await tabs.start("/" + "a" * length)

    assert len(tabs.attempts) == 4
    assert max(map(len, tabs.attempts)) < 800


async def test_an_address_that_is_too_long_loses_only_its_query(tabs):
    finished = await tabs.answer(await tabs.start("/en/members?q=" + "a" * 600))

    assert finished.headers["location"] == "/en/members"


async def test_a_fifth_attempt_displaces_the_oldest(tabs):
    _oldest, second, *_ = [await tabs.start() for _ in range(5)]

    assert (await tabs.answer(second)).headers["location"] == "/en/inbox"


async def test_a_fifth_attempt_displaces_a_renewal_first(tabs):
    oldest = await tabs.start()
    await tabs.start(prompt="none")
    for _ in range(3):
        await tabs.start()

    assert (await tabs.answer(oldest)).headers["location"] == "/en/inbox"


async def test_a_renewal_never_displaces_an_interactive_attempt(tabs):
    for _ in range(4):
        await tabs.start()
    before = tabs.attempts

    renewal = await tabs.start("/en/members", prompt="none")

    assert renewal.headers["location"] == "/en/members"
    assert tabs.attempts == before


async def test_signing_out_clears_all_attempts(tabs):
    for _ in range(4):
        await tabs.start()

    await tabs.browser.get("/sign-out")

    assert tabs.attempts == []


async def test_a_code_without_its_attempt_is_replaced_by_a_new_request(tabs):
    lost = await tabs.start()
    tabs.browser.cookies.clear()

    again = await tabs.answer(lost, code="first")
    await tabs.answer(again, code="second")

    assert parameters_of(again)["prompt"] == "none"
    assert parameters_of(again)["code_challenge"] != parameters_of(lost)["code_challenge"]
    assert tabs.redeemed == ["second"]
    assert ACCESS_TOKEN_COOKIE in tabs.browser.cookies


async def test_the_code_of_another_attempt_is_not_redeemed_with_an_open_one(tabs):
    await tabs.start()

    await tabs.browser.get("/signed-in", params={"state": "forged", "code": "of a third party"})

    assert tabs.redeemed == []


async def test_a_code_without_a_state_is_not_redeemed_with_a_cookie_that_has_none_either(tabs):
    tabs.browser.cookies.set(ATTEMPT_COOKIES[0], str(Attempt.start(State(""), "/en/inbox")))

    await tabs.browser.get("/signed-in", params={"code": "1"})

    assert tabs.redeemed == []


async def test_a_browser_without_cookies_is_told_so_after_one_new_request(tabs):
    response = await tabs.start()
    for _ in range(2):
        tabs.browser.cookies.clear()
        response = await tabs.answer(response)

    assert response.status_code == 403
    assert "Cookie" in text_of(response)
    assert tabs.redeemed == []


async def test_a_provider_without_a_session_asks_the_visitor_again(tabs):
    lost = await tabs.start()
    tabs.browser.cookies.clear()

    asked = await tabs.answer(await tabs.answer(lost), error="login_required")

    assert asked.headers["location"].startswith(PROVIDER)
    assert "prompt" not in parameters_of(asked)


async def test_a_provider_that_needs_consent_for_the_new_request_asks_the_visitor(tabs):
    lost = await tabs.start()
    tabs.browser.cookies.clear()

    asked = await tabs.answer(await tabs.answer(lost), error="consent_required")

    assert asked.status_code == 303
    assert asked.headers["location"].startswith(PROVIDER)
    assert "prompt" not in parameters_of(asked)


async def test_a_provider_that_could_already_ask_the_visitor_gets_no_second_request(tabs):
    """The wanted page would send the visitor straight back to the provider."""
    finished = await tabs.answer(await tabs.start(), error="login_required")

    assert finished.status_code == 403


async def test_a_forged_state_cannot_lead_to_another_site(tabs):
    state = State("forged", to="https://evil.example/")

    again = await tabs.browser.get("/signed-in", params={"state": str(state), "code": "1"})

    assert (await tabs.answer(again)).headers["location"] == "/"


async def test_an_outside_provider_is_not_told_the_wanted_page(tabs):
    assert State.parse(parameters_of(await tabs.start())["state"]).to == ""


async def test_an_outage_after_the_code_is_reported(tabs):
    tabs.is_down = True

    assert "not possible at the moment" in (await tabs.answer(await tabs.start())).text


@pytest.mark.parametrize(
    "file", ["/files/documents/1", "/en/circulars/1.docx", "/en/report.xlsx?to_day=1"]
)
async def test_a_sign_in_for_a_file_ends_on_a_page_that_offers_it(tabs, file):
    finished = await tabs.answer(await tabs.start(file))

    page = await tabs.browser.get(finished.headers["location"])
    assert f'href="{file}"' in page.text


async def test_a_renewal_delivers_a_file_directly(tabs):
    finished = await tabs.answer(await tabs.start("/files/documents/1", prompt="none"))

    assert finished.headers["location"] == "/files/documents/1"


@pytest.mark.parametrize(
    "to",
    [
        "//evil.example/a.docx",
        "/\t\\evil.example/a.csv",
        "javascript:a.docx",
        "/sign-out",
        "/sign-out#a.csv",
    ],
)
async def test_the_page_offers_only_files_of_this_site(tabs, to):
    page = await tabs.browser.get("/en/download", params={"to": to})

    assert page.headers["location"] == "/en/"


def test_every_route_with_an_extension_counts_as_a_download():
    paths = [route.path for router in routers() for route in router.routes]
    files = [path for path in paths if "." in path and not path.endswith("}")]

    assert files
    assert [path for path in files if not is_download(path)] == []


def test_a_state_with_a_damaged_address_has_none():
    assert State.parse("nonce.L2Vu/2Vu").to == ""
