"""Browser driver for the users in the year-long scenario.

They use the Chinese pages, sign in by e-mail, and type no URL except that of the home page.
"""

import asyncio
import io
import re
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from datetime import date, datetime, timedelta
from pathlib import Path

import pytest
from holidays import country_holidays
from openpyxl import load_workbook
from playwright.async_api import Browser, Locator, expect

from deploy.demo.caller import Caller
from shared.kernel.actor import Role
from tests.support.deployment.topologies import Suite, embedded
from tests.support.eventually import eventually
from tests.support.notifications.mailbox import Mailbox, mailbox
from tests.support.pages.browser import chromium
from tests.support.pages.visitor import Visitor, visiting
from tests.support.postgres import ZONE, TestPostgres
from tests.support.sign_in.authenticator import AuthenticatorApp

LIN, WANG, ZHAO = "secretary-lin", "registrar-wang", "registrar-zhao"
"""The officers. ``Visitor`` uses a desktop screen for names that start with a role, and a phone screen for all
others.
"""

SENDER = "office@association.example"
MENUS = ".masthead, .sidebar, .tab-bar, .directory"
Sheets = dict[str, list[dict[str, str]]]


def address_of(who: str) -> str:
    return f"{who}@unit.example"


def format_date(day: date) -> str:
    """Format a date as the Chinese pages do."""
    return f"{day.year}年{format_day(day)}"


def format_day(day: date) -> str:
    return f"{day.month}月{day.day}日"


class People(Visitor):
    """A browser that acts as each user of the scenario in turn.

    ``year`` is the scenario's year. ``phones`` holds the officers' authenticator apps, ``printed`` the recovery codes,
    and ``days_off`` the holidays that the officers have recorded.
    """

    locale = "zh-CN"
    mails: Mailbox
    year: int

    def __init__(self, browser: Browser, suite: Suite) -> None:
        super().__init__(browser, suite)
        self.phones: dict[str, AuthenticatorApp] = {}
        self.printed: list[str] = []
        self.days_off: set[date] = set()

    async def wait_until(self, month: int, day: int) -> None:
        """Advance the test clock to 10:00 on this date. This is the only step that bypasses the browser."""
        token = self.suite.issuer.token(sub="dev:clock", roles=[Role.OPERATOR])
        clock = Caller(self.suite.http, token)
        now = datetime.fromisoformat((await clock.get("/v1/test-clock"))["now"])
        step = datetime(self.year, month, day, 10, tzinfo=ZONE) - now
        await clock.post("/v1/test-clock", {"days": step.days, "seconds": step.seconds})

    def working_day(self, month: int, day: int, *, plus: int = 0) -> date:
        """Return the first working day in China on or after this date plus ``plus`` days."""
        found = date(self.year, month, day) + timedelta(days=plus)
        while found in self.days_off or not country_holidays("CN").is_working_day(found):
            found += timedelta(days=1)
        return found

    async def sign_in(self, hint: str) -> None:
        await self.page.goto(self.url)
        await self.ask_for_code(hint)
        await expect(self.page.get_by_label("邮件验证码")).to_be_visible()
        titles = [str(one["Subject"]) for one in self.mails.to(address_of(hint))]
        await self.enter("邮件验证码", next(one[:9] for one in reversed(titles) if "验证码" in one))
        if hint in (LIN, WANG, ZHAO):
            if hint not in self.phones:
                self.phones[hint] = AuthenticatorApp(await self.page.locator("code").inner_text())
            await self.enter("六位验证码", await self.phones[hint].next_code())
        await expect(await self.in_menu("退出登录")).to_be_visible()

    async def ask_for_code(self, who: str) -> None:
        await self.click(await self.in_menu("登录"))
        await self.enter("电子邮箱", address_of(who))

    async def enter(self, label: str, text: str) -> None:
        """Fill in the field with this label and press Enter."""
        field = self.page.get_by_label(label).first
        await field.fill(text)
        async with self.page.expect_navigation():
            await field.press("Enter")

    async def in_menu(self, name: str) -> Locator:
        """Return a link of the header or menu. If this screen does not show it, open the page "More" first."""
        # The link to the inbox ends with the number of unread messages.
        text = re.compile(rf"^{name}[ \d+]*$")
        link = self.page.locator(MENUS).get_by_role("link", name=text).first
        if not await link.count():
            await self.click(self.page.locator(MENUS).get_by_role("link", name="更多"))
        return link

    async def go(self, who: str, entry: str, *links: str) -> None:
        """Switch to the user ``who``, open the menu item ``entry``, and follow each of ``links`` once it appears."""
        await self.become(who)
        if not self.page.url.startswith(self.url):
            await self.page.goto(self.url)
        await self.click(await self.in_menu(entry))
        for link in links:
            await self.sees(link)
            await self.follow(link)

    async def look_up(self, who: str, unit: str) -> None:
        """Switch to the user ``who``, search for a unit by name, and open its page."""
        await self.go(who, "成员名录")
        await self.enter("名称", unit)
        await self.follow(unit)

    async def agrees(self, who: str, title: str) -> None:
        """Approve a pending request as the second officer ``who``, starting from the home page."""
        await self.go(who, "首页", title)
        await self.do("审批通过")

    async def reads(self, *texts: str, never: str = "") -> None:
        """Assert that the page shows all ``texts``, no internal ids outside links, and not the text ``never``."""
        for text in texts:
            await self.sees(text)
        page = await self._text()
        assert not re.search(r"(?<!/)\b[a-z]{3}_[0-9a-f]{32}\b", page), page
        assert not never or never not in page, page

    async def gets_mail(self, who: str, text: str) -> None:
        async def has_arrived() -> bool:
            bodies = (one.get_body(("plain",)) for one in self.mails.to(address_of(who)))
            return any(body and text in body.get_content() for body in bodies)

        await eventually(has_arrived, within=30)

    async def saves(self, target: Locator) -> bytes:
        """Click ``target`` and return the content of the downloaded file."""
        async with self.page.expect_download() as download:
            await target.click()
        file = Path(await (await download.value).path())
        return await asyncio.to_thread(file.read_bytes)

    async def opens_workbook(self, link: str) -> Sheets:
        """Download the workbook behind a link and return each sheet's rows as dicts of strings, keyed by heading."""
        content = await self.saves(self.page.get_by_role("link", name=link).first)
        sheets: Sheets = {}
        for sheet in load_workbook(io.BytesIO(content)):
            head, *rows = (["" if c is None else str(c) for c in row] for row in sheet.values)
            sheets[sheet.title] = [dict(zip(head, row, strict=True)) for row in rows]
        return sheets


@asynccontextmanager
async def installed(postgres: TestPostgres, patch: pytest.MonkeyPatch) -> AsyncIterator[People]:
    """Start an empty installation with two officers. The scenario runs in the next calendar year, because the clock
    cannot go back.
    """
    async with mailbox() as mails, chromium() as browser:
        officers = f"{address_of(LIN)} secretary, {address_of(WANG)} registrar mediator"
        patch.setenv("GONGYUE_OFFICERS", officers)
        patch.setenv("GONGYUE_SECOND_FACTOR", "true")
        patch.setenv("NOTIFICATIONS_SMTP_URL", mails.url)
        patch.setenv("NOTIFICATIONS_MAIL_FROM", SENDER)
        async with embedded(postgres) as suite, visiting(browser, suite, People) as they:
            they.mails, they.year = mails, (await they.today()).year + 1
            yield they
