"""Generate the screenshots for the README and the Help pages in each language (``make pictures``)."""

import asyncio
from pathlib import Path
from tempfile import TemporaryDirectory

from playwright.async_api import Page
from rich.console import Console

from deploy.demo.meeting import INVITATION
from deploy.postgres.server import EmbeddedPostgres
from deploy.trial.demo_runner import fill_example
from deploy.trial.suite import EmbeddedSuite, prepare, serving
from services.portal.web.templating import PORTAL
from shared import logs
from tests.support.browser import chromium

FOLDER = Path("docs/pictures")
FILES = {"en": "ballot.png", "zh": "ballot.zh-CN.png"}
WIDTH, MARGIN = 1280, 24
HIDING_CSS = ".people, .try { display: none !important }"

HELP_SCREENSHOTS = {
    "home": ("secretary", "/", ".work", "main > section"),
    "import": ("registrar", "/imports", "main .card", "main .card"),
    "application": ("registrar", "/try/application", "main .over", "main .actions"),
    "replies": ("secretary", "/notices", "main h1", "main tbody tr:nth-child(2)"),
    "report": ("secretary", "/figures", "main h1", "main section"),
    "ballot": ("secretary", "/try/recount", "main .over", ".verdict"),
}
"""The Help screenshots by name: the user, the page path, and CSS selectors of the first and last element shown."""

NARROW, WITH_MENU = 720, 960
"""Screenshot widths in pixels. Narrow screenshots are readable on a phone and make small files."""


async def take_help_screenshots(page: Page, url: str, language: str) -> None:
    """Take the Help screenshots in one language and save them in the portal's static files, which every deployment
    has.
    """
    for name, (person, path, first, last) in HELP_SCREENSHOTS.items():
        width = WITH_MENU if first == ".work" else NARROW
        await page.set_viewport_size({"width": width, "height": 2000})
        await page.goto(f"{url}/sign-in?login_hint={person}&to=/{language}{path}")
        if name == "replies":
            await page.get_by_role("link", name=INVITATION["title"][language]).click()
            await page.goto(f"{page.url}/replies")
        await page.add_style_tag(content=HIDING_CSS)
        await page.evaluate("scrollTo(0, 0)")
        start, end = [await page.locator(one).first.bounding_box() for one in (first, last)]
        assert start
        assert end
        top = max(0, start["y"] - MARGIN / 2)
        height = end["y"] + end["height"] + MARGIN / 2 - top
        await page.screenshot(
            path=PORTAL / "static" / "help" / f"{name}.{language}.png",
            clip={"x": 0, "y": top, "width": width, "height": height},
        )


async def take_pictures(suite: EmbeddedSuite, keys: Path) -> None:
    """Load the demo data, then take the screenshots for the README and the Help pages.

    The README screenshot shows the open ballot as member A sees it, down to the proposed changes.
    """
    async with serving(suite), chromium() as browser:
        await fill_example(suite, Console(quiet=True), keys)
        page = await browser.new_page(viewport={"width": WIDTH, "height": WIDTH}, bypass_csp=True)
        for language, name in FILES.items():
            await page.goto(f"{suite.url}/{language}/try/vote")
            await page.add_style_tag(content=HIDING_CSS)
            await page.evaluate("scrollTo(0, 0)")
            end = await page.locator(".law").evaluate("law => law.getBoundingClientRect().bottom")
            await page.screenshot(
                path=FOLDER / name, clip={"x": 0, "y": 0, "width": WIDTH, "height": end + MARGIN}
            )
        for language in FILES:
            await take_help_screenshots(page, suite.url, language)


def main() -> None:
    """Start the suite on a temporary database and take the screenshots."""
    logs.configure(json=False, level="WARNING")
    FOLDER.mkdir(exist_ok=True)
    with TemporaryDirectory() as keys, EmbeddedPostgres() as postgres:
        suite = prepare(postgres, port=0, keys=Path(keys), is_demo=True)
        asyncio.run(take_pictures(suite, Path(keys)))


if __name__ == "__main__":
    main()
