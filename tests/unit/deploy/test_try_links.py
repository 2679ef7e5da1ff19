"""The example's "Try this" links before the example is complete."""

import httpx
from starlette.applications import Starlette

from deploy.trial.try_links import try_routes


async def test_a_link_waits_while_the_example_is_loading():
    loading = [True]
    app = Starlette(routes=try_routes({}, lambda: bool(loading), None, None, None))
    async with httpx.AsyncClient(transport=httpx.ASGITransport(app), base_url="http://x") as http:
        waiting = await http.get("/en/try/vote")
        assert (waiting.status_code, waiting.headers["refresh"]) == (503, "3")
        assert "still loading" in waiting.text
        loading.clear()
        assert (await http.get("/en/try/vote")).status_code == 303
