"""Chromium for tests, driven by Playwright."""

import os
import shutil
import time
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from urllib.parse import urljoin

import jwt
import pytest
from playwright.async_api import Browser, Page, async_playwright, expect

from deploy.issuer import DevelopmentIssuer
from services.portal.api import Visitor
from services.portal.sign_in.cookies import ACCESS_TOKEN_COOKIE, RENEWAL_PAUSE_COOKIE
from services.signin.signer import LIFETIME_SECONDS

PROGRAMS = ("chromium-headless-shell", "chromium", "google-chrome")
"""Browser executables in order of preference. The headless shell takes a quarter less time, as it has no window."""

NO_BACKGROUND_NETWORK = (
    "--disable-quic",
    "--disable-background-networking",
    "--disable-component-update",
)
"""Flags that stop Chromium from contacting its vendor's servers."""

NO_GPU = "--disable-gpu"
"""Flag that disables software GPU emulation, which would take a sixth of Chromium's time."""

TAKE_PHOTO = """async (input, page) => {
  const canvas = Object.assign(document.createElement("canvas"), { width: 800, height: 600 });
  Object.assign(canvas.getContext("2d"), { fillStyle: "white" }).fillText(page, 50, 50);
  const photo = await new Promise((done) => canvas.toBlob(done, "image/jpeg"));
  const files = new DataTransfer();
  files.items.add(new File([photo, new Uint8Array(12 * 2 ** 20 + page)], "image.jpg", photo));
  input.files = files.files;
  input.dispatchEvent(new Event("change", { bubbles: true }));
}"""
"""Script that puts a 12 MB photo of a numbered page into a file input, as a phone's camera does."""

EXPECT_MS = 30_000
"""How long ``expect`` waits. A busy machine can need more than its default of five seconds."""


@asynccontextmanager
async def chromium(*, in_chinese: bool = False) -> AsyncIterator[Browser]:
    """Launch a headless Chromium for the duration of the block. Skip the test if it is not installed.

    ``in_chinese`` sets the language of the browser itself, which decides how its date fields work. That needs the full
    browser and its translations (``chromium-l10n``).
    """
    programs = PROGRAMS[1:] if in_chinese else PROGRAMS
    path = next(filter(None, map(shutil.which, programs)), None)
    if path is None:
        pytest.skip("needs Chromium")

    environment = {**os.environ, "LANGUAGE": "zh_CN"} if in_chinese else None  # noqa: TID251 - passed on
    expect.set_options(timeout=EXPECT_MS)
    async with async_playwright() as playwright:
        browser = await playwright.chromium.launch(
            executable_path=path, args=[*NO_BACKGROUND_NETWORK, NO_GPU], env=environment
        )
        try:
            yield browser
        finally:
            await browser.close()


async def reload_with_expiring_token(tab: Page, issuer: DevelopmentIssuer) -> None:
    """Reload a portal page with an access token that is about to expire, and assert that the token is renewed."""
    (present,) = [
        c["value"] for c in await tab.context.cookies() if c["name"] == ACCESS_TOKEN_COOKIE
    ]
    sub = jwt.decode(present, options={"verify_signature": False})["sub"]
    old = issuer.token(sub=sub, now=lambda: time.time() - LIFETIME_SECONDS + 60)
    url = urljoin(tab.url, "/")
    await tab.context.clear_cookies(name=RENEWAL_PAUSE_COOKIE)
    await tab.context.add_cookies([{"name": ACCESS_TOKEN_COOKIE, "value": old, "url": url}])
    await tab.reload()
    (token,) = [c["value"] for c in await tab.context.cookies() if c["name"] == ACCESS_TOKEN_COOKIE]
    assert token != old


async def let_token_expire(tab: Page, issuer: DevelopmentIssuer) -> None:
    """Replace the access token with one that has just expired, as after a long time on one page."""
    (token,) = [c["value"] for c in await tab.context.cookies() if c["name"] == ACCESS_TOKEN_COOKIE]
    old = issuer.token(sub=Visitor(token).sub, now=lambda: time.time() - LIFETIME_SECONDS - 60)

    await tab.context.clear_cookies(name=RENEWAL_PAUSE_COOKIE)
    cookie = {"name": ACCESS_TOKEN_COOKIE, "value": old, "url": urljoin(tab.url, "/")}
    await tab.context.add_cookies([cookie])
