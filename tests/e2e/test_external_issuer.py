"""Sign-in with a generic OIDC provider, from a page on another origin and from Gongyue's own portal."""

import asyncio
import json
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from dataclasses import dataclass, replace

import httpx
import pytest
import pytest_asyncio
from playwright.async_api import Browser, expect
from starlette.applications import Starlette
from starlette.requests import Request
from starlette.responses import HTMLResponse, Response
from starlette.routing import Route

from deploy.demo.caller import path_of
from deploy.issuer import DevelopmentIssuer
from services.portal.app import portal_routes
from services.portal.sign_in import SignIn
from services.portal.web.site import Site
from shared.settings import SuiteSettings
from tests.support.pages.browser import chromium, let_token_expire, reload_with_expiring_token
from tests.support.ports import free_port
from tests.support.postgres import TestPostgres
from tests.support.requests.proposal import proposal_with_open_ballot
from tests.support.requests.world import World, fresh_services, running_world
from tests.support.sign_in.external_issuer import FRONTEND, oidc_provider, signed_in_at
from tests.support.sockets import listening
from tests.support.suite import SUITE

pytestmark = pytest.mark.asyncio(loop_scope="module")


@dataclass(frozen=True)
class Installation:
    """The services, the portal and a third party's page, which all trust one external issuer."""

    browser: Browser
    world: World
    issuer: DevelopmentIssuer
    portal_url: str
    other_origin: str
    unit: str


@asynccontextmanager
async def portal_on(
    pages: Starlette, url: str, api_url: str, suite: SuiteSettings
) -> AsyncIterator[None]:
    """Serve Gongyue's portal from ``pages``, with sign-in at the suite's issuer."""
    async with httpx.AsyncClient(base_url=api_url, trust_env=False) as http:
        sign_in = SignIn(
            http,
            http,
            provider=suite.issuer,
            client_id="page",
            audience="gongyue",
            url=url,
            roles_claim="roles",
        )
        pages.router.routes.extend(portal_routes(Site(http, url, suite.organ_zone, sign_in)))
        yield


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def installation(
    postgres: TestPostgres, tmp_path_factory: pytest.TempPathFactory
) -> AsyncIterator[Installation]:
    """The issuer's tokens carry no Gongyue roles or ids. The tests sign their own with a second key of that issuer."""
    issuer_url = f"http://127.0.0.1:{free_port()}"
    key_file = tmp_path_factory.mktemp("issuer") / "issuer.json"
    own = DevelopmentIssuer(key_file, issuer=issuer_url, environment="development")
    settings: dict[str, str] = {}

    async def page(_: Request) -> Response:
        text = (FRONTEND / "page.html").read_text().replace("CONFIGURATION", json.dumps(settings))
        return HTMLResponse(text)

    pages = Starlette()
    async with (
        listening(Starlette(routes=[Route("/", page)])) as frontend,
        listening(pages) as own_pages,
        chromium() as browser,
    ):
        own_url = f"http://127.0.0.1:{own_pages.port}"
        origin = f"http://127.0.0.1:{frontend.port}"
        suite = SUITE.model_copy(
            update={
                "issuer": issuer_url,
                "jwks_url": f"{issuer_url}/jwks",
                "allowed_origins": origin,
            }
        )
        fresh = await asyncio.to_thread(fresh_services, postgres)
        services = [replace(service, suite=suite) for service in fresh]
        async with (
            oidc_provider(
                int(issuer_url.rpartition(":")[2]), f"{origin}/,{own_url}/signed-in", key_file
            ),
            running_world(services, issuer=own, verifies=False) as world,
            listening(world.host) as api,
        ):
            await world.populate()
            unit = await world.create_member("li.min")
            settings.update(issuer=issuer_url, api=f"http://127.0.0.1:{api.port}")

            async with portal_on(pages, own_url, settings["api"], suite):
                yield Installation(browser, world, own, own_url, origin, unit)


async def test_a_page_on_another_origin_can_vote_with_a_token_of_the_external_issuer(
    installation: Installation,
) -> None:
    world, unit = installation.world, installation.unit
    ballot = await proposal_with_open_ballot(world)

    tab = await signed_in_at(installation.browser, installation.other_origin)
    await tab.get_by_text("voted for").wait_for(timeout=20_000)

    shown = await world.caller("li.min", member=unit).get(path_of(ballot))
    assert shown["own_vote"] == "for"


async def test_the_portal_signs_in_at_the_external_issuer_and_renews_its_token_there(
    installation: Installation,
) -> None:
    url = f"{installation.portal_url}/sign-in?to=/en/mandates"
    tab = await signed_in_at(installation.browser, url)
    signed_in = tab.get_by_text("Current choice")
    await signed_in.wait_for(timeout=20_000)

    await reload_with_expiring_token(tab, installation.issuer)

    await signed_in.wait_for(timeout=20_000)


async def test_a_form_keeps_its_file_while_the_visitor_signs_in_again_in_another_tab(
    installation: Installation, tmp_path
) -> None:
    (tmp_path / "证据.pdf").write_bytes(b"%PDF-1.7")
    url = f"{installation.portal_url}/sign-in?to=/en/reports/new"
    tab = await signed_in_at(installation.browser, url)
    await tab.set_input_files("[name=documents]", tmp_path / "证据.pdf")
    send = tab.locator("main form button.primary")
    await let_token_expire(tab, installation.issuer)

    await send.click()
    async with tab.expect_popup() as popup:
        await tab.get_by_role("link", name="Sign in in a new tab").click()
    await expect((await popup.value).get_by_text("Sign out").first).to_be_attached()
    await send.click()  # other fields are missing, so the form comes back

    await expect(tab.get_by_role("checkbox", name="证据.pdf")).to_be_checked()


async def test_the_issuers_sign_in_page_works_in_a_browser_that_did_not_start_it(
    installation: Installation,
) -> None:
    async with httpx.AsyncClient(trust_env=False) as other_browser:
        started = await other_browser.get(f"{installation.portal_url}/sign-in?to=/en/mandates")

    tab = await signed_in_at(installation.browser, started.headers["location"])

    await expect(tab.locator("a[href^='/sign-out']").first).to_be_attached()
