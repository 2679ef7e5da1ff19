"""From the text in a group chat to a sent reply, in Chinese on a phone."""

from pathlib import Path

import pytest
from playwright.async_api import Browser, expect

from deploy.demo.caller import Caller
from services.portal.sign_in import ACCESS_TOKEN_COOKIE
from shared.kernel.actor import Role
from tests.support.eventually import eventually
from tests.support.notifications.circulars import wait_until_circular_reaches
from tests.support.pages.audit import PHONE_SCREEN
from tests.support.pages.first_member import ADDRESS, admit_a_member
from tests.support.pages.guests import Guest, guest_of_new_installation
from tests.support.pages.portal_client import page_of
from tests.support.postgres import TestPostgres
from tests.support.requests.world import a_circular

TITLE = "关于召开会员大会的通知"


async def copied_text(browser: Browser, they: Guest, token: str, path: str) -> str:
    """Open a sent circular as a secretary, click Copy, and return the clipboard."""
    permissions = ["clipboard-read", "clipboard-write"]
    async with await browser.new_context(viewport=PHONE_SCREEN, permissions=permissions) as phone:
        await phone.add_cookies([{"name": ACCESS_TOKEN_COOKIE, "value": token, "url": they.url}])
        they.page = await phone.new_page()
        await they.page.goto(f"{they.url}/zh{path}")
        await they.page.get_by_role("button", name="复制").click()
        await expect(they.page.get_by_role("button", name="已复制")).to_be_visible()
        await they.keep_snapshot("text to paste")
        return str(await they.page.evaluate("navigator.clipboard.readText()"))


async def sign_in_by_mail(they: Guest) -> None:
    await they.page.fill('[name="address"]', ADDRESS)
    await they.click(they.page.locator("button").first)
    await they.type_code(they.mails.latest_code(ADDRESS))


@pytest.mark.timeout(300)
async def test_a_signed_out_member_follows_the_pasted_link_signs_in_and_replies(
    postgres: TestPostgres, monkeypatch: pytest.MonkeyPatch, screenshots: Path | None
) -> None:
    async with guest_of_new_installation(postgres, monkeypatch, screenshots) as they:
        await admit_a_member(they.suite)
        token = they.suite.issuer.token(sub="secretary@unit.example", roles=[Role.SECRETARY])
        secretary = Caller(they.suite.http, token)
        content = a_circular(title={"zh": TITLE}, reply_slip="是否参加：参加/不参加")
        circular = await secretary.post("/v1/circulars", content, 201)
        await wait_until_circular_reaches(secretary, circular, 1)
        await secretary.act(circular, "issue")
        await eventually(lambda: secretary.list_all(f"/v1/notices?about_id={circular['id']}"))
        await they.become("public")
        text = await copied_text(they.page.context.browser, they, token, page_of(circular))

        await they.become("public")
        await they.page.goto(text.splitlines()[-1])
        assert TITLE not in await they.page.content()
        await they.keep_snapshot("pasted link")
        await sign_in_by_mail(they)

        await expect(they.page.get_by_role("heading", name=TITLE).first).to_be_visible()
        await they.keep_snapshot("circular with its reply form")
        await they.do("提交回执", {"q0": "参加"})
        await they.keep_snapshot("sent reply")
        assert (await secretary.list_all("/v1/circulars"))[0]["replied"] == 1
