"""Access to the portal's pages without a browser, backed by the cases service only.

Page sections that need another service stay empty.
"""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from typing import Any

import httpx
from starlette.applications import Starlette

from services.portal.app import portal_routes
from services.portal.sign_in import ACCESS_TOKEN_COOKIE, ACTING_FOR_COOKIE, SignIn
from services.portal.web.page import CONFIRMATION_COOKIE
from services.portal.web.site import Site
from shared.kernel.actor import Role
from tests.support.cases.office import CaseOffice
from tests.support.pages.html_form import Fields, HtmlForm
from tests.support.pages.portal_client import text_of
from tests.support.postgres import ZONE
from tests.support.suite import token

Who = tuple[str, Role] | int


class CasePages:
    """A client that requests portal pages and submits their forms.

    The ``who`` argument of its methods is either a ``(subject, role)`` pair or the index of a member. A ``path`` is
    the address of a page, or an API path, which stands for its English page.
    """

    def __init__(self, office: CaseOffice, http: httpx.AsyncClient) -> None:
        self._office = office
        self._http = http
        self.headers = http.headers

    async def open(self, who: Who, path: str) -> str:
        """Return the HTML of the English portal page for the API path ``path``, asserting status 200."""
        return (await self._get(who, path)).text

    async def text(self, who: Who, path: str) -> str:
        """Return the text of the page's ``<main>`` element, asserting status 200."""
        return text_of(await self._get(who, path))

    async def open_form(self, who: Who, path: str) -> HtmlForm:
        """Return the first form of the page, asserting status 200."""
        return HtmlForm(await self._get(who, path))

    async def send(self, who: Who, form: HtmlForm, fields: Fields | None = None) -> httpx.Response:
        """Submit ``form`` as a browser would, after changing these ``fields``."""
        options = form.request(fields or {})
        return await self.request(who, "POST", options.pop("url"), **options)

    async def submit(self, who: Who, path: str, fields: Fields | None = None) -> httpx.Response:
        """Open the form at ``path``, fill in these ``fields`` and submit it."""
        return await self.send(who, await self.open_form(who, path), fields)

    async def follow(self, who: Who, sent: httpx.Response) -> httpx.Response:
        """Follow the redirect after an accepted form. The next page includes the confirmation."""
        assert sent.status_code == 303, text_of(sent)
        return await self.request(
            who, "GET", sent.headers["location"], sent.cookies.get(CONFIRMATION_COOKIE, "")
        )

    async def complete(self, who: Who, path: str, fields: Fields | None = None) -> str:
        """Submit the form at ``path``, which must be accepted, and return the text of the next page."""
        page = await self.follow(who, await self.submit(who, path, fields))
        assert page.status_code == 200, text_of(page)
        return text_of(page)

    async def _get(self, who: Who, path: str) -> httpx.Response:
        page = await self.request(who, "GET", path)
        assert page.status_code == 200, text_of(page)
        return page

    async def request(
        self, who: Who, method: str, path: str, done: str = "", **options: Any
    ) -> httpx.Response:
        """Send a request to the English portal page for the API path ``path``. ``done`` is the confirmation message
        cookie.
        """
        if isinstance(who, int):
            unit = self._office.units[who]
            cookie = f"{ACCESS_TOKEN_COOKIE}={token(f'rep of {unit}')}; {ACTING_FOR_COOKIE}={unit}"
        else:
            cookie = f"{ACCESS_TOKEN_COOKIE}={token(*who)}"
        cookie += f"; {CONFIRMATION_COOKIE}={done}" if done else ""
        page = f"/en{path.removeprefix('/v1')}" if path.startswith("/v1/") else path
        return await self._http.request(method, page, headers={"Cookie": cookie}, **options)


@asynccontextmanager
async def pages_of(office: CaseOffice) -> AsyncIterator[CasePages]:
    """Run the portal on top of the cases service for the duration of the block, and yield a client for its pages."""
    app, url = office.app.app, "http://suite.test"
    async with httpx.AsyncClient(transport=httpx.ASGITransport(app), base_url=url) as api:
        sign_in = SignIn(
            api, api, provider="", client_id="x", audience="x", url=url, roles_claim="roles"
        )
        portal = Starlette(routes=portal_routes(Site(api, url, ZONE, sign_in)))
        async with httpx.AsyncClient(transport=httpx.ASGITransport(portal), base_url=url) as http:
            yield CasePages(office, http)
