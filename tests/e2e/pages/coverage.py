"""Checks that a scenario covers its pages, and passes each page to the audit."""

import json
import re
from collections.abc import AsyncIterator, Mapping, Sequence
from contextlib import aclosing, asynccontextmanager
from pathlib import Path
from urllib.parse import urlsplit

from fastapi import APIRouter
from lxml import html
from lxml.html import HtmlElement
from playwright.async_api import Browser

from services.portal.api import NO_MEMBER
from services.portal.api import Visitor as TokenHolder
from services.portal.sign_in import ACCESS_TOKEN_COOKIE, ACTING_FOR_COOKIE
from services.portal.web.page import PAGE_SECURITY_POLICY
from tests.e2e.pages.walker import Walker
from tests.e2e.pages.window import form_of
from tests.support.checks.caching import is_private
from tests.support.deployment.topologies import Suite
from tests.support.pages.audit import Snapshot, audit
from tests.support.pages.portal_routes import address_of, addresses_of

TEXT_FIELDS = ".//textarea/@name | .//input[@type='text' or @type='email']/@name"
INTERNAL_ID = re.compile(r"\b[a-z]{3}_[0-9a-f]{32}\b")


class CoveringVisitor(Walker):
    """A visitor that also follows one link to each other page, in both languages, for each role that is offered it.

    ``offered`` and ``sent`` hold the forms as a role and a route.
    """

    def __init__(self, suite: Suite) -> None:
        super().__init__(suite)
        self.routes: set[str] = set()
        self.opened: set[tuple[str, str]] = set()
        self.offered: set[tuple[str, str]] = set()
        self.sent: set[tuple[str, str]] = set()
        self.snapshots: list[Snapshot] = []
        self.errors: list[str] = []
        self._merged: set[str] = set()

    async def on_page(self) -> None:
        role, source = self._role(), self.page.source
        if self.page.url.startswith(f"{self.url}/en/"):
            await self._inspect(role, self.page.url, source)

    async def on_submit(self, url: str) -> None:
        self.sent.add((self._role(), _route_of(url)))

    async def before_submit(self, button: HtmlElement) -> None:
        await self._read_effect(form_of(button))
        await self._check_merging(button)

    async def _read_effect(self, form: HtmlElement) -> None:
        """Ask what the form will do, as its confirmation would, if it has one."""
        for dialog in form.xpath(".//dialog[@data-effect]"):
            address, names = dialog.get("data-effect"), dialog.get("data-fields").split()
            choices = {name: value or "" for name, value in form.form_values() if name in names}
            response = await self.page.http.get(self.url + address, params=choices)

            self.opened.add((self._role(), _route_of(address)))
            if not response.is_success or "Go back" in response.text:
                self.errors.append(f"{response.url} does not say what the form will do")

    async def _check_merging(self, button: HtmlElement) -> None:
        """Pretend that a colleague has changed a field of this form. It must then come back, and save nothing."""
        form = form_of(button)
        route = _route_of(form.get("action") or self.page.url)
        digests = json.loads(form.fields.get("initial_digests") or "{}")
        merged = [name for name in form.xpath(TEXT_FIELDS) if name in digests]
        if merged and route not in self._merged:
            self._merged.add(route)
            name, before = merged[0], dict(form.fields)
            form.fields["initial_digests"] = json.dumps(digests | {name: "of another value"})
            form.fields[name] = "typed meanwhile"
            response = await self.page.http.send(self.page.request_of(button))
            form.fields[name], form.fields["initial_digests"] = (
                before[name],
                before["initial_digests"],
            )
            if response.status_code != 412 or "You both changed this" not in response.text:
                self.errors.append(f"{route} does not show a colleague's change of {name}")

    async def follow_download(self, name: str) -> None:
        """Fetch the file behind a link."""
        link = self.page.links(name)[0].get("href")
        await self._fetch(self._role(), f"{self.url}{link}", self.page.url)
        self.opened.add((self._role(), _route_of(link)))

    async def keep_snapshot(self, name: str) -> None:
        """Also check this state of a page that has been seen before, and include it in the screenshots."""
        role, url = self._role(), self.page.url
        route = f"{_route_of(url)} {name}"
        self.snapshots.append(Snapshot(role, route, url, self.page.source))
        if chinese := await self._fetch(role, url.replace("/en/", "/zh/", 1)):
            self.snapshots.append(Snapshot(role, route, url.replace("/en/", "/zh/", 1), chinese))

    def keep_response(self, name: str) -> None:
        """Also check a page that exists only as the response to a form."""
        self.snapshots.append(Snapshot(self._role(), name, self.page.url, self.page.source))

    async def keep_posted(self, name: str) -> None:
        """Also check, in both languages, the response to this page's form if no button of it is pressed."""
        button, url = self.page.document.xpath("//main//form/button[@hidden]")[0], self.page.url
        for address in (url, url.replace("/en/", "/zh/", 1)):
            response = await self.page.http.send(self.page.request_of(button, address))
            self.snapshots.append(Snapshot(self._role(), name, address, response.text))

    async def _inspect(self, role: str, url: str, source: str) -> None:
        route = _route_of(url)
        is_new = (role, route) not in self.opened
        self.opened.add((role, route))
        if route not in self.routes:
            return
        if is_new:
            self.snapshots.append(Snapshot(role, route, url, source))
            in_chinese = url.replace("/en/", "/zh/", 1)
            if "GET" in address_of(_path_of(url)).methods and (
                text := await self._fetch(role, in_chinese)
            ):
                self.snapshots.append(Snapshot(role, route, in_chinese, text))
        (main,) = html.fromstring(source).xpath("//main")
        for form in main.xpath(".//form[@method='post']"):
            self.offered.add((role, _route_of(form.get("action") or url)))
            if form.xpath(".//input[@type='file'][not(@data-max-bytes)]"):
                self.errors.append(f"{url} has a file field without a limit")
            has_key = "data-keeps-key" in form.attrib and "key" in form.inputs
            if form.xpath(".//textarea") and has_key == (route == "/oversight"):
                self.errors.append(
                    f"{url} must keep its key after Back, unless it is for complainants"
                )
        for link in main.xpath(".//a/@href"):
            target = (role, _route_of(link))
            if link.startswith("/en/") and "/try/" not in link and target not in self.opened:
                if text := await self._fetch(role, self.url + link, url):
                    await self._inspect(role, self.url + link, text)
                self.opened.add(target)

    async def _fetch(self, role: str, url: str, linked_from: str = "") -> str | None:
        """Return the HTML of a page, or None for a download, a redirect or an error."""
        response = await self.page.http.get(url)
        if response.status_code >= 400 and not (role == "public" and response.status_code == 401):
            self.errors.append(
                f"{role} gets {response.status_code} at {url}, linked from {linked_from}"
            )
        is_page = response.status_code == 200 and "text/html" in response.headers["content-type"]
        if is_page and response.headers.get("content-security-policy") != PAGE_SECURITY_POLICY:
            self.errors.append(f"{url} lacks the content security policy")
        if is_page and response.headers.get("referrer-policy") != "same-origin":
            self.errors.append(f"the forms of {url} would be sent with the origin null")
        if role != "public" and response.is_success and not is_private(response):
            self.errors.append(f"{url} may enter a shared cache")
        return response.text if is_page else None

    def _role(self) -> str:
        cookies = self.page.cookies
        if ACCESS_TOKEN_COOKIE not in cookies:
            return "public"
        is_member = cookies.get(ACTING_FOR_COOKIE, "") not in ("", NO_MEMBER)
        return "+".join(sorted(TokenHolder(cookies[ACCESS_TOKEN_COOKIE]).roles)) or (
            "member" if is_member else "guest"
        )


def _path_of(url: str) -> str:
    return urlsplit(url).path[3:]


def _route_of(url: str) -> str:
    address = address_of(_path_of(url))
    return address.path if address else INTERNAL_ID.sub("{id}", _path_of(url))


@asynccontextmanager
async def covering(
    browser: Browser,
    suite: Suite,
    routers: Sequence[APIRouter],
    screenshots: Path | None,
    exempt: Mapping[str, str] | None = None,
) -> AsyncIterator[CoveringVisitor]:
    """Yield a visitor who must open every page of ``routers``, and send every form as each role that is offered it.

    ``exempt`` gives the reason why a route, or ``role route``, cannot be covered here.
    """
    addresses = addresses_of(routers)
    async with aclosing(CoveringVisitor(suite)) as they:
        they.routes = {one.path for one in addresses}
        yield they
    visited = {route for _, route in they.opened | they.sent}
    sent = {route for _, route in they.sent}
    gaps = dict.fromkeys(they.routes - visited, "never opened")
    gaps |= {a.path: "never sent" for a in addresses if "POST" in a.methods and a.path not in sent}
    gaps |= {
        f"{role} {route}": "offered to this role, but not sent"
        for role, route in they.offered - they.sent
        if route in they.routes & sent
    }
    errors = [f"{gap}: {why}" for gap, why in sorted(gaps.items()) if gap not in (exempt or {})]
    errors += they.errors + await audit(browser, they.snapshots, screenshots)
    assert errors == [], "\n".join(errors)
