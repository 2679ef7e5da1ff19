"""The API reference in a browser: it can be searched, sends requests to its own origin, and stores no token."""

import json

import pytest
import pytest_asyncio
from playwright.async_api import expect
from starlette.responses import JSONResponse
from starlette.routing import Route

from deploy.gateway.hub import create_hub
from deploy.service_definitions import services
from tests.support.pages.browser import chromium
from tests.support.sockets import listening

pytestmark = [pytest.mark.slow, pytest.mark.asyncio(loop_scope="module")]

TOKEN = "a-token-that-must-not-be-stored"
READ_ME = 'section[id$="/read_me"]'
ANSWERS = {
    "client credentials": "Client credentials",
    "revoke api key": "Revoke an API key",
    "sign in": "Sign-in",
    "sanction notice": "Sanction notice",
}


@pytest.fixture(scope="module")
def received():
    """The ``Authorization`` headers that ``/v1/me`` has received in the current test."""
    return []


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def origin(received):
    async def me(request):
        received.append(request.headers.get("authorization"))
        return JSONResponse({"object": "answer-from-this-origin"})

    hub = create_hub(services())
    hub.router.routes.insert(0, Route("/v1/me", me))
    async with hub.router.lifespan_context(hub), listening(hub) as server:
        yield f"http://127.0.0.1:{server.port}"


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def browser():
    async with chromium() as browser:
        yield browser


@pytest_asyncio.fixture(loop_scope="module")
async def page(browser, origin, received):
    received.clear()
    async with await browser.new_page() as page:
        # The first request builds the document, which must not count against the browser's timeouts.
        assert (await page.request.get(f"{origin}/docs/search/systems.json", timeout=0)).ok
        yield page


async def open_operation(page, origin):
    """Open ``GET /v1/me`` with a link."""
    await page.goto(f"{origin}/docs/membership#tag/representatives/read_me")
    await expect(page.locator(READ_ME)).to_contain_text("Who may call it: any signed-in caller")


async def send_token_from_console(page):
    await page.locator(READ_ME).get_by_role("button", name="Test Request").click()
    console = page.get_by_role("dialog", name="API Client")
    await console.get_by_label("Bearer Token").fill(TOKEN)
    await console.get_by_role("button", name="Send get request").click()
    await expect(console).to_contain_text("answer-from-this-origin")


async def open_reference_and_search(page, origin):
    await page.goto(f"{origin}/docs/reference/systems")
    await page.get_by_role("button", name="Search").first.click()
    await page.keyboard.type("rotate secret")
    await expect(page.get_by_role("option").first).to_contain_text("Rotate a webhook endpoint's")


async def test_a_link_of_release_0_3_0_opens_the_operation_without_keywords_or_sdk_button(
    page, origin
):
    await open_operation(page, origin)

    operation = page.locator(READ_ME)
    await expect(operation).not_to_contain_text("Keywords")
    await expect(page.get_by_role("button", name="Generate SDK")).to_have_count(0)


async def test_search_shows_the_best_match_first(page, origin):
    await open_reference_and_search(page, origin)

    await page.get_by_label("Enter search query").fill("push events")  # only in its keywords
    await expect(page.get_by_role("option").first).to_contain_text("Register (create)")

    for query, answer in ANSWERS.items():
        await page.get_by_label("Enter search query").fill(query)
        await expect(page.get_by_role("option").first).to_contain_text(answer)


async def test_the_console_sends_the_token_to_its_own_origin_and_does_not_store_it(
    page, origin, received
):
    await open_operation(page, origin)

    await send_token_from_console(page)
    await open_reference_and_search(page, origin)  # A page may save its state when it is left.

    assert received == [f"Bearer {TOKEN}"]
    stored = await page.context.storage_state(indexed_db=True)
    assert TOKEN not in json.dumps([stored, await page.evaluate("({...sessionStorage})")])


async def test_no_other_origin_is_requested_or_linked(page, origin):
    """Requests that the content security policy blocks count too."""
    requested = []
    page.on("request", lambda request: requested.append(request.url))
    await page.add_init_script(
        "window.blocked = []; addEventListener('securitypolicyviolation', e => blocked.push(e.blockedURI))"
    )

    await open_operation(page, origin)
    await send_token_from_console(page)
    await open_reference_and_search(page, origin)

    links = await page.locator("a[href^=http]:visible").evaluate_all("all => all.map(a => a.href)")
    contacted = [*requested, *links, *await page.evaluate("blocked")]
    assert [url for url in contacted if url.startswith("http") and not url.startswith(origin)] == []
