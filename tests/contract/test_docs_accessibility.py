"""The documentation pages in a browser, checked by axe-core."""

import pytest
from axe_playwright_python.async_playwright import Axe

from deploy.gateway.hub import create_hub
from deploy.service_definitions import services
from tests.support.pages.browser import chromium
from tests.support.sockets import listening

pytestmark = pytest.mark.slow

PAGES = ("", "/webhooks", "/events", "/problems", "/problems/not_found", "/notifications")
PAGES += ("/proofs", "/changes", "/walkthroughs")


async def test_axe_finds_no_problem_on_the_documentation_pages() -> None:
    """On the API reference page, the content rendered by Scalar is excluded."""
    async with listening(create_hub(services())) as server, chromium() as browser:
        page = await browser.new_page()
        found = []
        for path in PAGES:
            await page.goto(f"http://127.0.0.1:{server.port}/docs{path}")
            await page.locator("main").wait_for()
            options = {"exclude": ["#reference"]} if path == "/notifications" else None
            results = await Axe().run(page, context=options)
            found += [(path, problem["id"]) for problem in results.response["violations"]]
        assert found == []
