"""Checks that a browser scenario covers its pages, and that each page is accessible and fits a phone."""

import asyncio
import re
from collections.abc import AsyncIterator, Mapping, Sequence
from contextlib import asynccontextmanager
from dataclasses import dataclass
from pathlib import Path
from urllib.parse import urljoin, urlsplit

from axe_playwright_python.async_playwright import Axe
from fastapi import APIRouter
from lxml import html
from playwright.async_api import Browser, Page

from services.portal.api import NO_MEMBER
from services.portal.api import Visitor as TokenHolder
from services.portal.sign_in import MEMBER, TOKEN
from services.portal.web.page import POLICY
from tests.e2e.pages.visitor import PHONE, Visitor, visiting
from tests.support.portal_routes import address_of, addresses_of
from tests.support.topologies import Suite

PHONE_SCREEN = {"width": PHONE, "height": 844}
DESK_SCREEN = {"width": 1280, "height": 700}
RUN_AXE = """async () => {
    const {violations} = await axe.run({resultTypes: ["violations"]});
    return violations.map((one) => `${one.id}: ${one.nodes[0].html}`);
}"""
INTERNAL_ID = re.compile(r"\b[a-z]{3}_[0-9a-f]{32}\b")


@dataclass(frozen=True)
class Snapshot:
    """A page as one role saw it."""

    role: str
    route: str
    url: str
    source: str


class CoveringVisitor(Visitor):
    """A visitor that also follows one link to each other page, in both languages, for each role that is offered it.

    ``offered`` and ``sent`` hold the forms as a role and a route.
    """

    def __init__(self, browser: Browser, suite: Suite) -> None:
        super().__init__(browser, suite)
        self.routes: set[str] = set()
        self.opened: set[tuple[str, str]] = set()
        self.offered: set[tuple[str, str]] = set()
        self.sent: set[tuple[str, str]] = set()
        self.snapshots: list[Snapshot] = []
        self.errors: list[str] = []

    async def on_page(self) -> None:
        role, source = await self._role(), await self.page.content()
        if self.page.url.startswith(f"{self.url}/en/"):
            await self._inspect(role, self.page.url, source)

    async def on_submit(self, url: str) -> None:
        self.sent.add((await self._role(), _route_of(url)))

    async def follow_download(self, name: str) -> None:
        """Fetch the file behind a link."""
        link = await self.page.get_by_role("link", name=name, exact=True).get_attribute("href")
        await self._fetch(await self._role(), f"{self.url}{link}", self.page.url)
        self.opened.add((await self._role(), _route_of(link or "")))

    async def keep_snapshot(self, name: str) -> None:
        """Also check this state of a page that has been seen before, and include it in the screenshots."""
        role, url = await self._role(), self.page.url
        route = f"{_route_of(url)} {name}"
        self.snapshots.append(Snapshot(role, route, url, await self.page.content()))
        if chinese := await self._fetch(role, url.replace("/en/", "/zh/", 1)):
            self.snapshots.append(Snapshot(role, route, url.replace("/en/", "/zh/", 1), chinese))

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
        for link in main.xpath(".//a/@href"):
            target = (role, _route_of(link))
            if link.startswith("/en/") and "/try/" not in link and target not in self.opened:
                if text := await self._fetch(role, self.url + link, url):
                    await self._inspect(role, self.url + link, text)
                self.opened.add(target)

    async def _fetch(self, role: str, url: str, linked_from: str = "") -> str | None:
        """Return the HTML of a page, or None for a download, a redirect or an error."""
        response = await self.page.context.request.get(url, max_redirects=0)
        if response.status >= 400 and not (role == "public" and response.status == 401):
            self.errors.append(f"{role} gets {response.status} at {url}, linked from {linked_from}")
        is_page = response.status == 200 and "text/html" in response.headers["content-type"]
        if is_page and response.headers.get("content-security-policy") != POLICY:
            self.errors.append(f"{url} lacks the content security policy")
        return await response.text() if is_page else None

    async def _role(self) -> str:
        cookies = {
            one["name"]: one["value"].strip('"') for one in await self.page.context.cookies()
        }
        if TOKEN not in cookies:
            return "public"
        is_member = cookies.get(MEMBER, "") not in ("", NO_MEMBER)
        return "+".join(sorted(TokenHolder(cookies[TOKEN]).roles)) or (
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
    async with visiting(browser, suite, CoveringVisitor) as they:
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


async def audit(
    browser: Browser, snapshots: Sequence[Snapshot], screenshots: Path | None
) -> list[str]:
    """Check the width of every snapshot, and run axe on each route: alternately in the light and the dark scheme.

    axe needs scripts, which the visitor's browser lacks, so the saved pages are written into another window. That
    window never navigates, so axe is loaded only once.
    """
    if not snapshots:
        return []
    async with await browser.new_context(bypass_csp=True, viewport=PHONE_SCREEN) as context:
        page, errors, audited = await context.new_page(), [], set()
        await page.goto(urljoin(snapshots[0].url, "/en/menu"))
        await page.evaluate(Axe().axe_script)
        for snapshot in snapshots:
            found = []
            await page.set_content(snapshot.source)
            if await page.evaluate("document.documentElement.scrollWidth > innerWidth"):
                found.append(f"scrolls sideways at {PHONE} px")
            if snapshot.route not in audited:
                audited.add(snapshot.route)
                await page.emulate_media(color_scheme="dark" if len(audited) % 2 else "light")
                found += await page.evaluate(RUN_AXE)
            if snapshot is snapshots[0]:  # a phone hides the sidebar, which all pages share
                await page.set_viewport_size(DESK_SCREEN)
                found += await page.evaluate(RUN_AXE)
                await page.set_viewport_size(PHONE_SCREEN)
            errors += [f"{snapshot.role} at {snapshot.url}: {error}" for error in found]
            if screenshots and not urlsplit(snapshot.url).path.startswith("/en/"):
                await _take_screenshot(page, snapshot, screenshots)
    return errors


async def _take_screenshot(page: Page, snapshot: Snapshot, folder: Path) -> None:
    name = re.sub(r"\W+", "-", f"{snapshot.route} {snapshot.role}").strip("-")
    await asyncio.to_thread(folder.mkdir, parents=True, exist_ok=True)
    await page.emulate_media(color_scheme="light")
    if snapshot.role in ("member", "guest", "public"):
        await page.screenshot(path=folder / f"{name}.phone.png", full_page=True)
    await page.set_viewport_size(DESK_SCREEN)
    await page.screenshot(path=folder / f"{name}.png", full_page=True)
    await page.set_viewport_size(PHONE_SCREEN)
