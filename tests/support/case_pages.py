"""Access to the portal's pages without a browser, backed by the cases service only.

Page sections that need another service stay empty.
"""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from typing import Any

import httpx
from starlette.applications import Starlette

from services.portal.app import DONE, Portal
from services.portal.sign_in import MEMBER, TOKEN, SignIn
from shared.kernel.actor import Role
from tests.support.case_office import CaseOffice
from tests.support.openapi_checks import document_of
from tests.support.postgres import ZONE
from tests.support.suite import token


class CasePages:
    """A client that requests portal pages and submits their forms.

    The ``who`` argument of its methods is either a ``(subject, role)`` pair or the index of a member.
    """

    def __init__(self, office: CaseOffice, http: httpx.AsyncClient) -> None:
        self._office = office
        self._http = http

    async def open(self, who: tuple[str, Role] | int, path: str) -> str:
        """Return the HTML of the English portal page for the API path ``path``, asserting status 200."""
        answer = await self.request(who, "GET", path)
        assert answer.status_code == 200, answer.text
        return answer.text

    async def open_after_submit(
        self, who: tuple[str, Role] | int, path: str, sent: httpx.Response
    ) -> str:
        """Return the HTML of the portal page for ``path``, including the confirmation message for the submitted form
        ``sent``.
        """
        return (await self.request(who, "GET", path, done=sent.cookies[DONE])).text

    async def request(
        self, who: tuple[str, Role] | int, method: str, path: str, done: str = "", **options: Any
    ) -> httpx.Response:
        """Send a request to the English portal page for the API path ``path``. ``done`` is the confirmation message
        cookie.
        """
        if isinstance(who, int):
            unit = self._office.units[who]
            cookie = f"{TOKEN}={token(f'rep of {unit}')}; {MEMBER}={unit}"
        else:
            cookie = f"{TOKEN}={token(*who)}"
        cookie += f"; {DONE}={done}" if done else ""
        page = path.replace("/v1/", "/en/", 1)
        return await self._http.request(method, page, headers={"Cookie": cookie}, **options)


@asynccontextmanager
async def pages_of(office: CaseOffice) -> AsyncIterator[CasePages]:
    """Run the portal on top of the cases service for the duration of the block, and yield a client for its pages."""
    app, url = office.app.app, "http://suite.test"
    async with httpx.AsyncClient(transport=httpx.ASGITransport(app), base_url=url) as api:
        sign_in = SignIn(
            api, api, provider="", client_id="x", audience="x", url=url, roles_claim="roles"
        )
        portal = Starlette(
            routes=Portal(api, lambda: [document_of(app)], ZONE, url, sign_in).routes()
        )
        async with httpx.AsyncClient(transport=httpx.ASGITransport(portal), base_url=url) as http:
            yield CasePages(office, http)
