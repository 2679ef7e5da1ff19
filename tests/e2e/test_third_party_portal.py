"""A third-party portal on another site, built from unmodified OIDC libraries and the sample code in ``/docs``.

It is tested against a trial installation and against e-mail sign-in.
"""

import asyncio
import json
import re
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from html import unescape
from pathlib import Path
from typing import Any

import pytest
from playwright.async_api import Page, expect
from starlette.applications import Starlette
from starlette.requests import Request
from starlette.responses import HTMLResponse, Response
from starlette.routing import Route

from deploy.demo.caller import Caller, path_of
from shared.kernel.actor import Role
from tests.support.deployment.topologies import Suite, embedded
from tests.support.eventually import eventually
from tests.support.node import FOLDER, node_with
from tests.support.pages.browser import chromium
from tests.support.pages.guests import guest_of_new_installation
from tests.support.postgres import TestPostgres
from tests.support.scenario import Scenario, association, ensure_convention
from tests.support.scenarios.proposals import NOTICE_DAYS, PROPOSAL
from tests.support.sign_in.credentials import create_client_credentials
from tests.support.sign_in.oauth_client import authorization_url, code_exchange_form, refresh_form
from tests.support.sockets import listening

HERE = Path(__file__).parent / "frontend"
PACKAGES = ("oidc-client-ts@3.5.0", "openapi-fetch@0.17.0", "openid-client@6.9.1")
SCRIPTS = {
    "/oidc-client-ts.js": "oidc-client-ts/dist/browser/oidc-client-ts.min.js",
    "/openapi-fetch.js": "openapi-fetch/dist/index.mjs",
}
WAIT_MS = 20_000


class Portal:
    """The third-party portal's web server. ``suite`` is the Gongyue installation that the portal calls."""

    origin: str
    suite: Suite

    @property
    def api(self) -> str:
        return str(self.suite.http.base_url).rstrip("/")

    async def serve(self, request: Request) -> Response:
        if script := SCRIPTS.get(request.url.path):
            code = (FOLDER / "node_modules" / script).read_bytes()
            return Response(code, media_type="text/javascript")
        docs = (await self.suite.http.get("/docs")).text
        (lines,) = re.findall('<pre id="person"[^>]*><code>(.*?)</code>', docs, re.DOTALL)
        page = (HERE / "portal.html").read_text().replace("API", self.api)
        return HTMLResponse(page.replace("SIGN_IN", unescape(lines)))


@asynccontextmanager
async def allowed_portal(patch: pytest.MonkeyPatch) -> AsyncIterator[Portal]:
    """Serve the portal on ``localhost`` and add it to the allowed origins.

    Browsers treat ``localhost`` and 127.0.0.1 as different sites, so the portal's requests carry none of the suite's
    cookies.
    """
    await asyncio.to_thread(node_with, *PACKAGES)
    portal = Portal()
    async with listening(Starlette(routes=[Route("/{path:path}", portal.serve)])) as site:
        portal.origin = f"http://localhost:{site.port}"
        patch.setenv("GONGYUE_ALLOWED_ORIGINS", portal.origin)
        patch.setenv("GONGYUE_SIGN_IN_ORIGINS", portal.origin)
        yield portal


async def expect_output(tab: Page, text: str) -> None:
    await expect(tab.locator("output")).to_have_text(text, timeout=WAIT_MS)


async def stored_tokens(tab: Page) -> Any:
    """Return the tokens that the OIDC library has stored in the browser."""
    (user,) = await tab.evaluate("Object.values(sessionStorage)")
    return json.loads(user)


async def start_sign_in(tab: Page, portal: Portal) -> None:
    """Open the portal and click a button that requires a token."""
    await tab.clock.install()
    await tab.goto(portal.origin)
    await expect_output(tab, "signed out")
    await tab.click("#units")


async def check_automatic_renewal(tab: Page) -> None:
    await expect_output(tab, "signed in")
    first = await stored_tokens(tab)
    await tab.clock.fast_forward("14:01")
    await expect_output(tab, "renewed")
    assert (await stored_tokens(tab))["access_token"] != first["access_token"]


async def check_sign_out(tab: Page, portal: Portal) -> None:
    """Sign out, and check that the user returns to the portal and that a copy of the refresh token is rejected."""
    copy = refresh_form(await stored_tokens(tab))
    await tab.click("#leave")
    await expect_output(tab, "signed out")
    assert tab.url == f"{portal.origin}/"
    assert (await portal.suite.http.post("/issuer/token", data=copy)).status_code == 400


@pytest.fixture
async def trial(
    postgres: TestPostgres, monkeypatch: pytest.MonkeyPatch
) -> AsyncIterator[tuple[Portal, Scenario]]:
    """The third-party portal, and the three members of the trial installation that it calls."""
    async with allowed_portal(monkeypatch) as portal, embedded(postgres) as portal.suite:
        await ensure_convention(portal.suite)
        async with association(portal.suite, 3) as scenario:
            yield portal, scenario


@pytest.mark.soak
async def test_openid_client_signs_in_as_a_person_and_as_a_members_system(trial) -> None:
    portal, scenario = trial
    node = await asyncio.to_thread(node_with, *PACKAGES)
    script = FOLDER / "strict.mjs"
    script.write_text((HERE / "strict.mjs").read_text())
    given = (
        f"{portal.api}/issuer",
        portal.origin,
        *await create_client_credentials(portal.api, scenario.units[0]),
    )

    run = await asyncio.create_subprocess_exec(node, script, *given, stdout=asyncio.subprocess.PIPE)
    got = json.loads((await run.communicate())[0])

    assert got["person"] == "dev:secretary"

    async def reads() -> bool:
        return (
            await Caller(portal.suite.http, got["system"]).request("GET", "/v1/inbox")
        ).is_success

    await eventually(reads)


@pytest.mark.soak
async def test_a_renewed_token_has_no_mandate_that_was_removed(trial) -> None:
    portal, scenario = trial
    chief, unit = scenario.unit(0), scenario.units[0]
    http, path = portal.suite.http, f"/v1/members/{unit}/representatives"
    colleague = {"kind": "entrusted", "name": "王芳", "scopes": ["vote"]}
    mandate = await chief.post(path, {**colleague, "subject": {"sub": "dev:wang"}}, expect=201)
    back = await http.get(
        authorization_url(redirect_uri=f"{portal.origin}/signed-in", login_hint="wang")
    )
    tokens = (await http.post("/issuer/token", data=code_exchange_form(back))).json()
    assert (await Caller(http, tokens["access_token"]).get("/v1/mandates"))["items"]

    await chief.post(f"{path}/{mandate['id']}/removal")

    renewed = (await http.post("/issuer/token", data=refresh_form(tokens))).json()
    assert (await Caller(http, renewed["access_token"]).get("/v1/mandates"))["items"] == []


@pytest.mark.soak
async def test_gongyues_own_portal_offers_a_member_to_connect_a_system(trial) -> None:
    portal, _ = trial
    async with chromium() as browser:
        own = await browser.new_page()
        await own.goto(f"{portal.api}/sign-in?login_hint=member-a&to=/en/mandates")

        await own.get_by_role("link", name="Connected systems").click()

        await expect(own.get_by_role("button", name="Connect a system")).to_be_visible()


@pytest.mark.soak
async def test_a_portal_built_on_oidc_client_ts_signs_in_renews_votes_and_signs_out(trial) -> None:
    portal, scenario = trial
    ballot = await scenario.with_role(Role.SECRETARY).post("/v1/proposals", PROPOSAL, expect=201)
    await scenario.advance_days(NOTICE_DAYS)

    async with chromium() as browser:
        tab = await browser.new_page(locale="en")
        await start_sign_in(tab, portal)
        await tab.get_by_role("link", name="Member A").click()
        await check_automatic_renewal(tab)

        await tab.click("#vote")
        await expect_output(tab, "voted for")
        unit = (await stored_tokens(tab))["profile"]["sub"].removeprefix("dev:")
        voter = scenario.unit(scenario.units.index(unit))
        assert (await voter.get(path_of(ballot)))["own_vote"] == "for"

        await check_sign_out(tab, portal)


@pytest.mark.soak
async def test_email_sign_in_renews_and_is_required_again_after_sign_out(
    postgres: TestPostgres, monkeypatch: pytest.MonkeyPatch
) -> None:
    async with (
        allowed_portal(monkeypatch) as portal,
        guest_of_new_installation(postgres, monkeypatch) as they,
    ):
        portal.suite = they.suite
        await they.become("public")
        browser, address = they.page.context.browser, "zhao@unit.example"
        assert browser
        tab = they.page = await browser.new_page()  # A new page with JavaScript enabled.

        await start_sign_in(tab, portal)
        await tab.fill('[name="address"]', address)
        await tab.click("button")
        await expect(tab.locator('[name="code"]')).to_be_visible()
        await they.type_code(they.mails.latest_code(address))

        await check_automatic_renewal(tab)
        await tab.click("#units")
        await expect_output(tab, "0 units")

        await check_sign_out(tab, portal)
        await tab.click("#units")
        await expect(tab.locator('[name="address"]')).to_be_visible()
