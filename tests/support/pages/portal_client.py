"""An HTTP client that reads the portal's pages and submits their forms without a browser."""

from collections.abc import Mapping
from typing import Any

import httpx
from markupsafe import Markup

from deploy.demo.caller import Caller, path_of
from services.portal.sign_in import ACCESS_TOKEN_COOKIE, ACTING_FOR_COOKIE
from services.portal.web.page import CONFIRMATION_COOKIE
from shared.kernel.actor import Role
from tests.support.deployment.topologies import Suite
from tests.support.pages.html_form import Fields, HtmlForm


class PortalClient:
    """A portal client signed in as ``sub``, or anonymous without it. ``api`` is an API client for the same person."""

    def __init__(
        self, suite: Suite, sub: str = "", *roles: Role, member: str | None = None
    ) -> None:
        token = suite.issuer.token(sub=sub, roles=roles) if sub else None
        self.api = Caller(suite.http, token, member)
        cookies = {ACCESS_TOKEN_COOKIE: token, ACTING_FOR_COOKIE: member}
        self._headers = {"Cookie": "; ".join(f"{k}={v}" for k, v in cookies.items() if v)}
        self._http = suite.http

    @classmethod
    def of_unit(cls, suite: Suite, unit: str) -> PortalClient:
        """Return a portal client for the legal representative of the imported member ``unit``."""
        return cls(suite, f"dev:{unit}", member=unit)

    @classmethod
    async def of_caller(cls, suite: Suite, caller: Caller) -> PortalClient:
        """Return a portal client for the officer who uses the API client ``caller``."""
        sent = (await caller.request("GET", "/v1/me")).request.headers
        token = sent["Authorization"].removeprefix("Bearer ")

        client = cls(suite)
        client.api = caller
        client._headers = {"Cookie": f"{ACCESS_TOKEN_COOKIE}={token}"}
        return client

    async def get(self, address: str) -> httpx.Response:
        """GET a URL that a page links to. Raise an exception unless the response is successful."""
        return (await self._http.get(address, headers=self._headers)).raise_for_status()

    async def download(self, address: str) -> bytes:
        """Download the URL ``address`` and return the response body."""
        return (await self.get(address)).content

    async def request(self, method: str, path: str, headers: Mapping[str, str]) -> httpx.Response:
        """Request the English page at ``path`` with further headers."""
        return await self._http.request(method, f"/en{path}", headers={**self._headers, **headers})

    async def get_page(self, path: str, language: str = "en") -> httpx.Response:
        """GET the portal page at ``path`` and return the response, whatever its status."""
        return await self._http.get(f"/{language}{path}", headers=self._headers)

    async def html(self, path: str, language: str = "en") -> str:
        """Return the HTML of the page's ``<main>`` element, asserting status 200."""
        page = await self.get_page(path, language)
        assert page.status_code == 200, page.text
        return main_of(page)

    async def text(self, path: str, language: str = "en") -> str:
        """Return the text of the page's ``<main>`` element, without HTML tags."""
        return Markup(await self.html(path, language)).striptags()

    async def open_form(self, path: str, language: str = "en") -> HtmlForm:
        """GET the page at ``path``, asserting status 200, and return its first form."""
        page = await self.get_page(path, language)
        assert page.status_code == 200, text_of(page)
        return HtmlForm(page)

    async def send(self, form: HtmlForm, fields: Fields | None = None) -> httpx.Response:
        """Submit ``form`` as a browser would, after changing these ``fields``."""
        return await self._http.post(headers=self._headers, **form.request(fields or {}))

    async def submit(
        self, path: str, fields: Fields | None = None, language: str = "en"
    ) -> httpx.Response:
        """Open the form at ``path``, fill in these ``fields`` and submit it."""
        return await self.send(await self.open_form(path, language), fields)

    async def follow(self, sent: httpx.Response) -> httpx.Response:
        """Follow the redirect after an accepted form. The next page includes the confirmation."""
        assert sent.status_code == 303, text_of(sent)
        cookies = f"{self._headers['Cookie']}; {CONFIRMATION_COOKIE}={sent.cookies.get(CONFIRMATION_COOKIE, '')}"
        return await self._http.get(sent.headers["location"], headers={"Cookie": cookies})

    async def complete(self, path: str, fields: Fields | None = None, language: str = "en") -> str:
        """Submit the form at ``path``, which must be accepted, and return the text of the next page."""
        return text_of(await self.follow(await self.submit(path, fields, language)))


def main_of(page: httpx.Response) -> str:
    """Return the HTML inside the page's ``<main>`` element, which excludes the menus."""
    return page.text.partition('<main id="content">')[2].partition("</main>")[0]


def text_of(page: httpx.Response) -> str:
    """Return the text of the page's ``<main>`` element, without HTML tags."""
    return Markup(main_of(page)).striptags()


def page_of(resource: Mapping[str, Any]) -> str:
    """Return the portal page path of an API resource, without the language prefix."""
    return path_of(resource).removeprefix("/v1")
