"""Runs the portal alone, with a function in place of the API and the identity provider."""

from collections.abc import AsyncIterator, Callable, Mapping
from contextlib import asynccontextmanager
from typing import Any

import httpx
from starlette.applications import Starlette

from services.portal.app import portal_routes
from services.portal.sign_in import SignIn
from services.portal.web.site import Site
from tests.support.postgres import ZONE

URL = "http://portal.test"
PROVIDER = "http://provider.test"


def not_found(_request: httpx.Request) -> httpx.Response:
    return httpx.Response(404, json={"code": "not_found"})


@asynccontextmanager
async def portal_browser(
    network: Callable[[httpx.Request], Any],
    cookies: Mapping[str, str] | None = None,
    *,
    api_url: str | httpx.URL = "http://api.test",
    **settings: Any,
) -> AsyncIterator[httpx.AsyncClient]:
    """Yield a client for a portal with these ``Site`` settings. ``network`` answers the portal's own requests."""
    async with httpx.AsyncClient(transport=httpx.MockTransport(network), base_url=api_url) as api:
        sign_in = SignIn(
            api, api, provider=PROVIDER, client_id="", audience="", url=URL, roles_claim="roles"
        )
        app = Starlette(routes=portal_routes(Site(api, URL, ZONE, sign_in, **settings)))
        async with httpx.AsyncClient(
            transport=httpx.ASGITransport(app), base_url=URL, cookies=dict(cookies or {})
        ) as browser:
            yield browser
