"""Simulated users who sign in to a ``SmallServer`` by e-mail, and helpers that import members and issue a circular."""

import asyncio
import csv
import io
import re
from http.cookies import SimpleCookie
from typing import Any
from urllib.parse import urljoin

import httpx

from deploy.demo.caller import Caller
from deploy.demo.member_list import invented_member_list
from shared.kernel.actor import Role
from tests.support.deployment.small_server import OFFICER, PUBLIC_URL, SmallServer
from tests.support.eventually import eventually
from tests.support.notifications.mailbox import Mailbox
from tests.support.postgres import raw_connection

RELOAD_SECONDS = 5
TITLE = "关于开展自律检查的通知"
CODE = re.compile(r"(\d{4} \d{4}) 登录验证码")


class PageError(Exception):
    """Raised when a page returns an HTTP error. ``args`` holds the status code and the URL."""


class Browser:
    """A simulated browser with the IP ``address``, behind a reverse proxy that sends its requests through
    ``transport``.

    After a 503, the user waits and reloads, up to ``reloads`` times. ``refusals`` counts these responses.
    """

    def __init__(
        self,
        server: SmallServer,
        transport: httpx.AsyncBaseTransport,
        address: str,
        reloads: int = 0,
    ) -> None:
        self._url, self._wire = server.url, transport
        self._reloads, self.refusals = reloads, 0
        self._headers = {"X-Forwarded-For": address, "Accept": "text/html"}
        self._cookies: dict[str, str] = {}
        self.at = f"{PUBLIC_URL}/"

    async def open(self, link: str, **form: str) -> str:
        """GET ``link``, or POST ``form`` to it, follow redirects and return the HTML. Raise ``PageError`` on an HTTP
        error.
        """
        self.at = urljoin(self.at, link)
        assert self.at.startswith(f"{PUBLIC_URL}/")
        cookies = "; ".join(f"{name}={value}" for name, value in self._cookies.items() if value)
        request = httpx.Request(
            "POST" if form else "GET",
            self._url + self.at.removeprefix(PUBLIC_URL),
            headers=self._headers | ({"Cookie": cookies} if cookies else {}),
            data=form or None,
        )
        answer = await self._wire.handle_async_request(request)
        page = (await answer.aread()).decode()
        for line in answer.headers.get_list("set-cookie"):
            self._cookies |= {name: cookie.value for name, cookie in SimpleCookie(line).items()}
        if answer.status_code == 503 and self.refusals < self._reloads:
            self.refusals += 1
            await asyncio.sleep(RELOAD_SECONDS)
            return await self.open(self.at, **form)
        if answer.is_error:
            raise PageError(answer.status_code, self.at)
        return await self.open(answer.headers["location"]) if answer.is_redirect else page


class SignInCodes:
    """A collector of the sign-in codes in received e-mails."""

    def __init__(self, mails: Mailbox) -> None:
        self._mails, self._read = mails, 0
        self._codes: dict[str, str] = {}

    async def wait_for(self, address: str) -> str:
        """Return the latest sign-in code sent to ``address``, waiting for the e-mail if necessary."""

        async def arrived() -> str:
            for email in self._mails.received[self._read :]:
                if code := CODE.match(str(email["Subject"])):
                    self._codes[str(email["To"])] = code[1]
            self._read = len(self._mails.received)
            return self._codes.pop(address, "")

        return await eventually(arrived)


def officer(server: SmallServer, http: httpx.AsyncClient, sub: str = OFFICER) -> Caller:
    """Return an API client for an officer with the secretary and registrar roles."""
    return Caller(http, server.signer.token(sub=sub, roles=[Role.SECRETARY, Role.REGISTRAR]))


def representative(number: int) -> str:
    """Return the e-mail address of the representative of the imported member in row ``number``, counted from 0."""
    return f"chief@unit{number}.example"


async def begin_import(server: SmallServer, http: httpx.AsyncClient, count: int) -> str:
    """Start importing ``count`` generated members with their representatives, and return the import's API path."""
    header, *rows = csv.reader(io.StringIO(invented_member_list(count).decode()))
    named = io.StringIO()
    csv.writer(named).writerow([*header, "representative_email"])
    csv.writer(named).writerows([*row, representative(n)] for n, row in enumerate(rows))
    headers = {"Content-Type": "text/csv"}
    job = await officer(server, http).post(
        "/v1/imports", content=named.getvalue(), headers=headers, expect=202
    )
    return f"/v1/imports/{job['id']}"


async def finish_import(server: SmallServer, http: httpx.AsyncClient, path: str) -> None:
    """Wait for a member import to finish, then have a second registrar approve access for its representatives."""
    second = officer(server, http, "wang@association.example")

    async def is_done() -> bool:
        return bool((await second.get(path))["status"] == "done")

    await eventually(is_done, within=600)
    for batch in (await second.get("/v1/claim-codes"))["items"]:
        await second.post(f"/v1/claim-codes/{batch['id']}/release")


async def issue_circular(server: SmallServer, http: httpx.AsyncClient, count: int) -> Any:
    """Issue a circular to all members, once the notifications service has received ``count`` representatives."""
    secretary = officer(server, http)

    async def knows_all() -> bool:
        async with raw_connection(server.settings["NOTIFICATIONS_DATABASE_URL"]) as database:
            return bool(await database.fetchval("SELECT count(*) FROM roster_mandates") == count)

    await eventually(knows_all, within=600)
    content = {
        "category": "self_discipline",
        "title": {"zh": TITLE},
        "body": {"zh": "请阅知。"},
        "audience": {"kind": "all"},
    }
    return await secretary.act(await secretary.post("/v1/circulars", content, 201), "issue")


async def read_circular(browser: Browser, codes: SignInCodes, address: str) -> str:
    """Sign in, navigate from the home page through the inbox to the circular, and return its HTML.

    Raise ``PageError`` if a page returns an HTTP error.
    """
    await browser.open("/sign-in?to=/zh/")
    await _sign_in(browser, codes, address)
    inbox = await browser.open("/zh/inbox")
    link = re.search(rf'href="(/zh/inbox/[^"]+)">[^<]*{TITLE}', inbox)
    assert link, inbox
    return await browser.open(link[1])


async def follow_link(browser: Browser, codes: SignInCodes, address: str, link: str) -> str:
    """Open the link in the circular's e-mail, sign in if it leads to that form, and return the circular's HTML."""
    page = await browser.open(link)
    return await _sign_in(browser, codes, address) if "/issuer/" in browser.at else page


async def _sign_in(browser: Browser, codes: SignInCodes, address: str) -> str:
    await browser.open("", address=address)
    return await browser.open("", address=address, code=await codes.wait_for(address))
