"""Reads the pages and sends their forms over HTTP, without a browser."""

from collections.abc import Mapping
from typing import Any

import httpx
from markupsafe import Markup

from deploy.demo.caller import Caller, path_of
from services.portal.app import DONE
from services.portal.sign_in import MEMBER, TOKEN
from shared.kernel.actor import Role
from tests.support.topologies import Suite


class Reader:
    """One person, or without ``sub`` the public. ``api``: the same person as a caller of the API."""

    def __init__(
        self, suite: Suite, sub: str = "", *roles: Role, member: str | None = None
    ) -> None:
        token = suite.issuer.token(sub=sub, roles=roles) if sub else None
        self.api = Caller(suite.http, token, member)
        cookies = {TOKEN: token, MEMBER: member}
        self._headers = {"Cookie": "; ".join(f"{k}={v}" for k, v in cookies.items() if v)}
        self._http = suite.http

    @classmethod
    def of_unit(cls, suite: Suite, unit: str) -> "Reader":
        """The legal representative of an imported unit."""
        return cls(suite, f"dev:{unit}", member=unit)

    async def get(self, address: str) -> httpx.Response:
        """What a link on a page leads to."""
        return (await self._http.get(address, headers=self._headers)).raise_for_status()

    async def file(self, address: str) -> bytes:
        """Its content."""
        return (await self.get(address)).content

    async def answer(self, path: str, language: str = "en") -> httpx.Response:
        """A page, also if it is refused."""
        return await self._http.get(f"/{language}{path}", headers=self._headers)

    async def html(self, path: str, language: str = "en") -> str:
        """The main part of a page."""
        page = await self.answer(path, language)
        assert page.status_code == 200, page.text
        return main_of(page)

    async def text(self, path: str, language: str = "en") -> str:
        """What people read there."""
        return Markup(await self.html(path, language)).striptags()

    async def send(self, path: str, act: str, **fields: Any) -> httpx.Response:
        """Send the form of ``act`` on an English page."""
        form = {"act": act, **fields}
        return await self._http.post(f"/en{path}", data=form, headers=self._headers)

    async def upload(
        self, path: str, act: str, file: bytes, at: str = "file", **fields: Any
    ) -> httpx.Response:
        """Send the form of ``act`` with a file. ``at``: the name of its field, and its own."""
        form, files = {"act": act, **fields}, {at: (at, file)}
        return await self._http.post(f"/en{path}", data=form, files=files, headers=self._headers)

    async def done(self, path: str, act: str, **fields: Any) -> str:
        """Send the form, and read what the next page says about it."""
        sent = await self.send(path, act, **fields)
        assert sent.status_code == 303, sent.text
        cookies = f"{self._headers['Cookie']}; {DONE}={sent.cookies[DONE]}"
        page = await self._http.get(sent.headers["location"], headers={"Cookie": cookies})
        return Markup(main_of(page).partition("</div>")[0]).striptags()


def main_of(page: httpx.Response) -> str:
    """The HTML of a page without its menus."""
    return page.text.partition('<main id="content">')[2].partition("</main>")[0]


def page_of(resource: Mapping[str, Any]) -> str:
    """The path of the page of a resource, without the language."""
    return path_of(resource).removeprefix("/v1")
