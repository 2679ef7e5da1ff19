"""Checks in Chromium that saved pages are accessible, fit a phone and keep to their content security policy."""

import asyncio
import re
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from urllib.parse import urljoin, urlsplit

from axe_playwright_python.async_playwright import Axe
from playwright.async_api import Browser, Page

from tests.support.pages.visitor import PHONE

PHONE_SCREEN = {"width": PHONE, "height": 844}
DESK_SCREEN = {"width": 1280, "height": 700}
RUN_AXE = """async () => {
    const {violations} = await axe.run({resultTypes: ["violations"]});
    return violations.map((one) => `${one.id}: ${one.nodes[0].html}`);
}"""
LAYOUT_ERRORS = """() => [
    ...document.documentElement.scrollWidth > innerWidth ? [`scrolls sideways at ${innerWidth} px`] : [],
    ...[...document.querySelectorAll("main button.primary, main a.btn")]
        .filter((one) => !one.checkVisibility() && !one.closest("[hidden], details:not([open])"))
        .map((one) => `hidden button: ${one.textContent.trim()}`),
]"""
FIELD_ERRORS = """() => [
    ...document.querySelectorAll("[type=number], :is([type=date], [type=datetime-local]):not([max])"),
].map((one) => `field that loses input: ${one.outerHTML}`)"""
"""The wheel changes a number field. Without ``max``, a Chinese Chrome takes six digits for a year."""


@dataclass(frozen=True)
class Snapshot:
    """A page as one role saw it."""

    role: str
    route: str
    url: str
    source: str


async def audit(
    browser: Browser, snapshots: Sequence[Snapshot], screenshots: Path | None
) -> list[str]:
    """Check the layout and fields of every snapshot, and run axe on each route: alternately in the light and the dark scheme.

    The pages are written into a window that has the portal's content security policy. That window never navigates, so
    axe is loaded only once.
    """
    if not snapshots:
        return []
    async with await browser.new_context(viewport=PHONE_SCREEN) as context:
        page, errors, audited = await context.new_page(), [], set()
        messages: list[str] = []
        page.on("console", lambda message: messages.append(message.text))
        await page.goto(urljoin(snapshots[0].url, "/en/menu"))
        await page.evaluate(Axe().axe_script)
        for snapshot in snapshots:
            messages.clear()
            await page.set_content(snapshot.source)
            found = await page.evaluate(LAYOUT_ERRORS) + await page.evaluate(FIELD_ERRORS)
            found += [f"blocked: {one}" for one in messages if "Content Security Policy" in one]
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
