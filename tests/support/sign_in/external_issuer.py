"""Runs a third-party OpenID Connect provider, and signs in to it in a browser."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from pathlib import Path

from playwright.async_api import Browser, Page

from tests.support.node import FOLDER, node_with

FRONTEND = Path(__file__).parents[2] / "e2e" / "frontend"


@asynccontextmanager
async def oidc_provider(port: int, redirect: str, key_file: Path) -> AsyncIterator[None]:
    """Run the npm package ``oidc-provider``."""
    node = await asyncio.to_thread(node_with, "oidc-provider@9")

    script = FOLDER / "issuer.mjs"
    script.write_text((FRONTEND / "issuer.mjs").read_text())
    process = await asyncio.create_subprocess_exec(
        node, str(script), str(port), redirect, str(key_file), stdout=asyncio.subprocess.PIPE
    )
    try:
        assert process.stdout is not None
        async with asyncio.timeout(30):
            while b"ready" not in await process.stdout.readline():
                assert process.returncode is None
        yield
    finally:
        process.kill()
        await process.wait()


async def signed_in_at(browser: Browser, url: str, name: str = "li.min") -> Page:
    """Open ``url``, which redirects to the issuer, sign in as ``name``, and return the tab."""
    tab = await browser.new_page()
    await tab.goto(url)
    await tab.fill("[name=login]", name)
    await tab.fill("[name=password]", "any")
    await tab.click("[type=submit]")
    await tab.click("[type=submit]")  # The consent screen.
    return tab
