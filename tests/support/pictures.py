"""Makes the picture of the README in each language: ``make pictures``."""

import asyncio
from pathlib import Path
from tempfile import TemporaryDirectory

from rich.console import Console

from deploy.embedded.playing import fill_example
from deploy.embedded.postgres import EmbeddedPostgres
from deploy.embedded.suite import EmbeddedSuite, prepare, serving
from shared import logs
from tests.support.browser import chromium

FOLDER = Path("docs/pictures")
FILES = {"en": "ballot.png", "zh": "ballot.zh-CN.png"}
WIDTH, MARGIN = 1280, 24
LEFT_OUT = ".people, .try { display: none !important }"


async def take_pictures(suite: EmbeddedSuite, keys: Path) -> None:
    """Fill the suite with the example association, and show its open ballot as member A sees it, down to what changes."""
    async with serving(suite), chromium() as browser:
        await fill_example(suite, Console(quiet=True), keys)
        page = await browser.new_page(viewport={"width": WIDTH, "height": WIDTH}, bypass_csp=True)
        for language, name in FILES.items():
            await page.goto(f"{suite.url}/{language}/try/vote")
            await page.add_style_tag(content=LEFT_OUT)
            await page.evaluate("scrollTo(0, 0)")
            end = await page.locator(".law").evaluate("law => law.getBoundingClientRect().bottom")
            await page.screenshot(
                path=FOLDER / name, clip={"x": 0, "y": 0, "width": WIDTH, "height": end + MARGIN}
            )


def main() -> None:
    """Start a suite and take the pictures."""
    logs.configure(json=False, level="WARNING")
    FOLDER.mkdir(exist_ok=True)
    with TemporaryDirectory() as keys, EmbeddedPostgres() as postgres:
        suite = prepare(postgres, port=0, keys=Path(keys), is_demo=True)
        asyncio.run(take_pictures(suite, Path(keys)))


if __name__ == "__main__":
    main()
