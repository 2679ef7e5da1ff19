"""The API reference in a browser: it can be searched, sends requests to its own origin, and stores no token."""

import json

import pytest
from playwright.async_api import expect
from starlette.responses import JSONResponse
from starlette.routing import Route

from deploy.gateway.hub import create_hub
from deploy.service_definitions import services
from tests.support.pages.browser import chromium
from tests.support.sockets import listening

pytestmark = pytest.mark.slow

TOKEN = "a-token-that-must-not-be-stored"
ANSWERS = {
    "client credentials": "Client credentials",
    "revoke api key": "Revoke an API key",
    "sign in": "Sign-in",
    "sanction notice": "Sanction notice",
}


async def test_the_console_calls_its_own_origin_and_nothing_else():
    hub, received, requested = create_hub(services()), [], []

    async def me(request):
        received.append(request.headers.get("authorization"))
        return JSONResponse({"object": "answer-from-this-origin"})

    hub.router.routes.insert(0, Route("/v1/me", me))
    async with hub.router.lifespan_context(hub), listening(hub) as server, chromium() as browser:
        origin, page = f"http://127.0.0.1:{server.port}", await browser.new_page()
        # The first request builds the document, which must not count against the browser's timeouts.
        assert (await page.request.get(f"{origin}/openapi/for/systems.json", timeout=0)).ok
        page.on("request", lambda request: requested.append(request.url))
        await page.add_init_script(
            "window.blocked = []; addEventListener('securitypolicyviolation', e => blocked.push(e.blockedURI))"
        )
        await page.goto(f"{origin}/docs/membership#/representatives/read_me")  # a link of 0.3.0
        operation = page.locator('section[id$="/read_me"]')
        await expect(operation).to_contain_text("Who may call it: any signed-in caller")
        await expect(operation).not_to_contain_text("Keywords")
        await expect(page.get_by_role("button", name="Generate SDK")).to_have_count(0)
        await operation.get_by_role("button", name="Test Request").click()
        console = page.get_by_role("dialog", name="API Client")
        await console.get_by_label("Bearer Token").fill(TOKEN)
        await console.get_by_role("button", name="Send get request").click()
        await expect(console).to_contain_text("answer-from-this-origin")
        assert received == [f"Bearer {TOKEN}"]

        await page.goto(f"{origin}/docs/reference/systems")
        await page.get_by_role("button", name="Search").first.click()
        await page.keyboard.type("rotate secret")
        await expect(page.get_by_role("option").first).to_contain_text(
            "Rotate a webhook endpoint's"
        )
        await page.get_by_label("Enter search query").fill("push events")  # only in its keywords
        await expect(page.get_by_role("option").first).to_contain_text("Register (create)")
        for query, answer in ANSWERS.items():
            await page.get_by_label("Enter search query").fill(query)
            await expect(page.get_by_role("option").first).to_contain_text(answer)
        stored = await page.context.storage_state(indexed_db=True)
        assert TOKEN not in json.dumps([stored, await page.evaluate("({...sessionStorage})")])
        links = await page.locator("a[href^=http]:visible").evaluate_all(
            "all => all.map(a => a.href)"
        )
        contacted = [*requested, *links, *await page.evaluate("blocked")]
        assert [
            url for url in contacted if url.startswith("http") and not url.startswith(origin)
        ] == []
