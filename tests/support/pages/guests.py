"""Visitors who sign in to a new installation by e-mail, in Chromium."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from pathlib import Path

import pytest
from playwright.async_api import Browser, expect

from deploy.trial.suite import SERVICES, prepare, serving
from services.portal.sign_in import ACCESS_TOKEN_COOKIE
from tests.support.deployment.topologies import Suite
from tests.support.notifications.mailbox import Mailbox, mailbox
from tests.support.pages.audit import Snapshot, audit
from tests.support.pages.browser import chromium
from tests.support.pages.visitor import Visitor, visiting
from tests.support.postgres import TestPostgres

OFFICERS = (
    "registrar@unit.example registrar, registrar-2@unit.example registrar,"
    " secretary@unit.example secretary"
)
PETITION_TEXT = "请协调各单位采用统一的接口。" * 20


class Guest(Visitor):
    """A visitor who signs in by e-mail. The address of ``applicant`` is applicant@unit.example."""

    mails: Mailbox

    def __init__(self, browser: Browser, suite: Suite) -> None:
        super().__init__(browser, suite)
        self.snapshots: list[Snapshot] = []

    async def keep_snapshot(self, name: str) -> None:
        """Keep this page for the accessibility and width checks."""
        self.snapshots.append(Snapshot("guest", name, self.page.url, await self.page.content()))

    async def ask_for_code(self, name: str) -> str:
        """Ask for a code in this window. Returns the code from the e-mail."""
        address = f"{name}@unit.example"
        await self.page.goto(f"{self.url}/sign-in?to=/en/")
        await self.page.fill('[name="address"]', address)
        await self.click(self.page.locator("button").first)
        await expect(self.page.locator('[name="code"]')).to_be_visible()
        titles = [str(one["Subject"]) for one in self.mails.to(address)]
        return next(one[:9] for one in reversed(titles) if "Your code to sign in" in one)

    async def type_code(self, code: str) -> None:
        """Type a code in this window."""
        await self.page.fill('[name="code"]', code)
        await self.click(self.page.locator("button").first)

    async def sign_in(self, hint: str) -> None:
        """Sign in in this window. A session that is still valid needs no code."""
        await self.page.goto(f"{self.url}/sign-in?to=/en/")
        if await self.page.locator('[name="address"]').count():
            await self.type_code(await self.ask_for_code(hint))
        await self.is_signed_in()

    async def write_for_a_long_time(self) -> None:
        """Write a wish, and send it after the access token has ended."""
        await self.open("/petitions")
        button = await self._filled(
            "Contact the office", {"title": "统一接口", "text": PETITION_TEXT}
        )
        await self.page.context.clear_cookies(name=ACCESS_TOKEN_COOKIE)
        await button.click()
        await expect(self.page.get_by_role("heading", name="was not sent")).to_be_visible()
        await self.page.wait_for_load_state()  # the page renews the token by itself
        await self.keep_snapshot("unsent form")
        async with self.page.context.expect_page() as window:
            await self.page.get_by_role("link", name="Sign in in a new tab").click()
        signed_in = await window.value
        await expect(signed_in.get_by_text("Sign out")).to_be_attached()
        await self.do("Send again")
        await self.sees(PETITION_TEXT)


@asynccontextmanager
async def guest_of_new_installation(
    postgres: TestPostgres,
    patch: pytest.MonkeyPatch,
    screenshots: Path | None = None,
    officers: str = OFFICERS,
) -> AsyncIterator[Guest]:
    """Yield the first visitor of a new installation with a mail server. Afterwards, audit the visitor's snapshots."""
    await asyncio.to_thread(postgres.server.drop_databases, SERVICES)
    async with mailbox() as mails, chromium() as browser:
        patch.setenv("GONGYUE_OFFICERS", officers)
        patch.setenv("NOTIFICATIONS_SMTP_URL", mails.url)
        patch.setenv("NOTIFICATIONS_MAIL_FROM", "Association <office@association.example>")
        suite = await asyncio.to_thread(prepare, postgres.server, port=0, keys=None)

        async def advance(_: int) -> None:
            raise NotImplementedError

        async with (
            serving(suite),
            suite.client() as http,
            visiting(browser, Suite(http, suite.issuer, advance), Guest) as they,
        ):
            they.mails = mails
            yield they
            assert await audit(browser, they.snapshots, screenshots) == []
