"""Founding a new industry's convention in the browser by following the manual, with a real mail server."""

import asyncio
import re
from collections.abc import AsyncIterator
from contextlib import AsyncExitStack
from dataclasses import dataclass
from datetime import datetime, time, timedelta

import pytest
from babel.messages.pofile import read_po
from playwright.async_api import Browser, Page

from deploy.demo.caller import Caller
from deploy.trial.suite import SERVICES, EmbeddedSuite, prepare, serving
from services.portal.sign_in import ACCESS_TOKEN_COOKIE
from services.portal.web.i18n import CATALOGUE
from shared.kernel.actor import Role
from shared.kernel.time_limits import civil_day, next_working_day
from tests.support.deployment.visitors import SignInCodes
from tests.support.eventually import eventually
from tests.support.notifications.mailbox import Mailbox, mailbox
from tests.support.pages.browser import chromium
from tests.support.postgres import ZONE, TestPostgres
from tests.support.scenarios.tea_association import (
    CHINESE_GUIDE,
    CONVENTION_TEXT,
    ENGLISH_GUIDE,
    LI,
    SECTORS,
    WANG,
    ZHAO,
    first_table_in,
)

SECRETARY, OPERATOR = "lin@tea.example", "it@tea.example"
SIGN = "Sign the convention"


def quoted_in(manual: str) -> list[str]:
    return re.findall(r"“\*\*(.+?)\*\*”", manual)


@dataclass(frozen=True)
class Industry:
    suite: EmbeddedSuite
    browser: Browser
    mails: Mailbox
    operator: Caller
    clicked: set[str]

    async def tab(self, sub: str = "", *roles: Role) -> Page:
        context = await self.browser.new_context(base_url=self.suite.url, locale="en")
        if sub:
            token = self.suite.issuer.token(sub=sub, roles=roles)
            await context.add_cookies(
                [{"name": ACCESS_TOKEN_COOKIE, "value": token, "url": self.suite.url}]
            )
        tab = await context.new_page()
        await tab.goto("/en/")
        return tab

    async def click(self, tab: Page, *buttons: str) -> str:
        """Click the links or buttons with these labels in turn, and return the text of the resulting page."""
        for words in buttons:
            self.clicked.add(words)
            async with tab.expect_navigation():
                found = tab.locator("a, button").get_by_text(words, exact=True)
                await found.locator("visible=true").last.click()
        return await tab.inner_text("main")

    async def paste(self, tab: Page, table: str) -> str:
        await tab.goto("/en/founding/new")
        await tab.fill("[name=table]", table)
        return await self.click(tab, "Save the list")

    async def wait_for_email(self, address: str, subject: str, count: int = 1) -> str:
        """Wait for the ``count``-th e-mail to ``address`` with this subject and return its text."""

        async def arrived() -> list[str]:
            found = [one for one in self.mails.to(address) if subject in one["Subject"]]
            bodies = (one.get_body(("plain",)) for one in found[count - 1 :])
            return [body.get_content() for body in bodies if body]

        return (await eventually(arrived))[0]


@pytest.fixture
async def industry(
    postgres: TestPostgres, monkeypatch: pytest.MonkeyPatch
) -> AsyncIterator[Industry]:
    """An empty suite with e-mail sign-in, whose clock is set to the next working day, when e-mails are sent."""
    monkeypatch.setenv("GONGYUE_OFFICERS", f"{SECRETARY} secretary, {OPERATOR} operator")
    monkeypatch.setenv("NOTIFICATIONS_MAIL_FROM", "office@tea.example")
    await asyncio.to_thread(postgres.server.drop_databases, SERVICES)
    async with AsyncExitStack() as stack:
        browser = await stack.enter_async_context(chromium())
        mails = await stack.enter_async_context(mailbox())
        monkeypatch.setenv("NOTIFICATIONS_SMTP_URL", mails.url)
        suite = await asyncio.to_thread(prepare, postgres.server, port=0, keys=None)
        await stack.enter_async_context(serving(suite))
        http = await stack.enter_async_context(suite.client())
        operator = Caller(http, suite.issuer.token(sub=OPERATOR, roles=[Role.OPERATOR]))
        now = datetime.fromisoformat((await operator.get("/v1/test-clock"))["now"])
        day = next_working_day(civil_day(now, ZONE) + timedelta(days=1), "CN")
        step = datetime.combine(day, time(10), ZONE) - now
        await operator.post("/v1/test-clock", {"days": step.days, "seconds": step.seconds})
        yield Industry(suite, browser, mails, operator, set())


async def enter_text(industry: Industry, lin: Page, text: str, link: str) -> str:
    await industry.click(lin, "Convention", link)
    await lin.fill("[name=title_zh]", "茶业自律公约")
    await lin.fill("[name=text]", text)
    await industry.click(lin, "Check the text")
    await lin.get_by_label(division := "Our own sectors").check()
    industry.clicked.add(division)
    for number, (_key, zh, en) in enumerate(SECTORS):
        await lin.fill(f"[name=sectors-{number}-name_zh]", zh)
        await lin.fill(f"[name=sectors-{number}-name_en]", en)
    await lin.get_by_label(option := "The founding members still have to sign").check()
    industry.clicked.add(option)
    return await industry.click(lin, "Import now")


async def follow_email_link(industry: Industry, address: str) -> Page:
    """Open the link in the invitation e-mail, sign in, and return the tab with the founding page."""
    (link,) = set(
        re.findall(r"http://\S+/founding", await industry.wait_for_email(address, "请签署公约"))
    )
    tab = await industry.tab()
    await tab.goto(link)
    await tab.goto(tab.url.replace("/zh/", "/en/"))
    await industry.click(tab, "Sign in to sign")
    await tab.fill("[name=address]", address)
    await industry.click(tab, "Send me a code")
    async with tab.expect_navigation(url="**/en/founding"):
        await tab.fill("[name=code]", await SignInCodes(industry.mails).wait_for(address))
        await tab.press("[name=code]", "Enter")
    return tab


async def import_the_text(industry: Industry, lin: Page) -> None:
    assert "have not been named" in await enter_text(
        industry, lin, CONVENTION_TEXT, "Import the text"
    )


async def assert_a_list_with_a_typo_comes_back_with_its_position(
    industry: Industry, lin: Page
) -> None:
    wrong = first_table_in(ENGLISH_GUIDE).replace("li@", "li at ")
    assert "Line 3, column “E-mail”: This value is not valid" in await industry.paste(lin, wrong)
    assert await lin.input_value("[name=table]") == wrong


async def name_the_founders(industry: Industry, lin: Page) -> None:
    assert "0 of 3 founding members" in await industry.paste(lin, first_table_in(ENGLISH_GUIDE))


async def assert_the_chinese_list_keeps_the_signature(industry: Industry, lin: Page) -> None:
    assert "1 of 3 founding members" in await industry.paste(lin, first_table_in(CHINESE_GUIDE)), (
        "it is the same list"
    )
    await industry.wait_for_email(ZHAO, "请签署公约", count=2)


async def assert_a_text_correction_voids_the_signatures(
    industry: Industry, lin: Page, li: Page
) -> None:
    assert "产第" in await industry.click(li, SIGN, SIGN)

    await enter_text(
        industry, lin, CONVENTION_TEXT.replace("产第", "产地"), "Import the text again"
    )

    stale = await industry.click(li, SIGN)
    assert "have changed since you read them" in stale
    assert "产地" in stale
    assert "1 of 3 founding members" in await industry.click(li, SIGN)
    assert "earlier signatures are no longer valid" in await industry.wait_for_email(
        WANG, "请重新阅读"
    )


async def assert_dropping_a_founder_is_announced(industry: Industry, lin: Page) -> None:
    assert "1 of 2 founding members" in await industry.paste(
        lin, first_table_in(ENGLISH_GUIDE).rpartition("\n")[0]
    )
    assert "has removed your organization" in await industry.wait_for_email(
        ZHAO, "不在发起单位名单上"
    )
    assert "Removed: 白云茶庄有限公司" in await industry.wait_for_email(LI, "名单有变动")


async def give_the_last_signature(industry: Industry, wang: Page) -> None:
    await wang.reload()
    assert "All signatures are in" in await industry.click(wang, SIGN, SIGN)


async def assert_the_convention_is_published_automatically(industry: Industry, lin: Page) -> None:
    await lin.goto("/en/")
    assert (await lin.inner_text("main")).count("Publish the convention") == 1
    assert "published automatically" in await industry.click(lin, "Deadlines")

    await lin.goto("/en/founding")
    await industry.click(lin, "Publish the convention")
    # The secretary never confirms the publication. Public holidays can extend her 30 days.
    await industry.operator.post("/v1/test-clock", {"days": 45})

    assert (await industry.operator.get("/v1/convention"))["is_in_force"]
    assert (await industry.operator.get("/v1/register"))["members_count"] == 2


def assert_every_button_that_the_manual_quotes_was_used(industry: Industry) -> None:
    assert set(quoted_in(ENGLISH_GUIDE)) <= industry.clicked


@pytest.mark.soak
@pytest.mark.timeout(300)
async def test_following_the_manual_brings_a_new_convention_into_force(
    industry: Industry,
) -> None:
    """The manual's buttons and tables lead from an empty installation to a convention in force.

    On the way, the secretary corrects the list of founders and the text, and neither means starting again.
    """
    lin = await industry.tab(SECRETARY, Role.SECRETARY)
    await import_the_text(industry, lin)
    await industry.click(lin, "Name the founding members")
    await assert_a_list_with_a_typo_comes_back_with_its_position(industry, lin)
    await name_the_founders(industry, lin)

    wang, li = await follow_email_link(industry, WANG), await industry.tab(LI)
    await industry.click(wang, SIGN, SIGN)
    await assert_the_chinese_list_keeps_the_signature(industry, lin)
    await assert_a_text_correction_voids_the_signatures(industry, lin, li)
    await assert_dropping_a_founder_is_announced(industry, lin)
    await give_the_last_signature(industry, wang)

    await assert_the_convention_is_published_automatically(industry, lin)
    assert_every_button_that_the_manual_quotes_was_used(industry)


def test_the_chinese_manual_quotes_the_same_buttons() -> None:
    with CATALOGUE.open("rb") as po:
        translations = {(one.id, one.string) for one in read_po(po)}
    assert set(zip(quoted_in(ENGLISH_GUIDE), quoted_in(CHINESE_GUIDE), strict=True)) <= translations
