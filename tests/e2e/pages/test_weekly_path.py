"""The weekly loop with a real mail server: from a copied draft to a reply on a phone, and again a week later."""

import json
import time
from datetime import datetime, timedelta

import pytest
from playwright.async_api import expect

from deploy.demo.caller import Caller
from shared.kernel.actor import Role
from shared.kernel.rulebook import REFERENCE_RULEBOOK
from shared.kernel.time_limits import civil_day, morning_of
from tests.support.eventually import eventually
from tests.support.notifications.circulars import wait_until_circular_reaches
from tests.support.pages.audit import PHONE_SCREEN
from tests.support.pages.browser import TAKE_PHOTO
from tests.support.pages.first_member import ADDRESS, admit_a_member
from tests.support.pages.guests import guest_of_new_installation
from tests.support.pages.portal_client import page_of
from tests.support.postgres import ZONE
from tests.support.requests.world import a_circular

SECRETARY = "secretary@unit.example"
STAMPED_FORM = {"text": "盖章件", "kind": "file", "required_if": ["已完成"], "max_answers": 10}
SELF_CHECK = {
    "body": {"zh": "各成员单位：\n项目\t要求\n隐私政策\t逐条核对"},
    "reply_slip": f"进度：已完成/未完成\n{json.dumps(STAMPED_FORM)}",
}
WEEK = timedelta(days=7)


class Association:
    """An installation with one member. ``phone`` is its representative's browser, with scripts."""

    def __init__(self, they, phone):
        self.they = they
        self.phone = phone

    def officer(self, role):
        token = self.they.suite.issuer.token(sub=f"{role}@unit.example", roles=[role])
        return Caller(self.they.suite.http, token)

    async def go_to_a_working_morning(self, after):
        operator = self.officer(Role.OPERATOR)
        now = datetime.fromisoformat((await operator.get("/v1/test-clock"))["now"])
        day = REFERENCE_RULEBOOK.working_day(civil_day(now + after, ZONE))
        step = morning_of(day, ZONE) + timedelta(hours=1) - now
        await operator.post("/v1/test-clock", {"days": step.days, "seconds": step.seconds})

    async def send_circular(self, title):
        secretary = self.officer(Role.SECRETARY)
        content = a_circular(title={"zh": title}, **SELF_CHECK)
        draft = await secretary.post("/v1/circulars", content, 201)
        await wait_until_circular_reaches(secretary, draft, 1)
        return await secretary.act(draft, "issue")

    async def emails(self, address, title, count=1):
        async def arrived():
            found = [email for email in self.they.mails.to(address) if title in email["Subject"]]
            return found if len(found) >= count else None

        return await eventually(arrived)

    async def tap_the_button(self, email):
        """Show an e-mail on the phone, and tap its button."""
        self.they.page = await self.phone.new_page()
        await self.they.page.set_content(email.get_body("html").get_content())
        await expect(
            self.they.page.get_by_role("cell", name="逐条核对", exact=True)
        ).to_be_visible()
        await self.they.click(self.they.page.get_by_role("link", name="填写回执"))

    async def expire_cookies(self, after):
        """Keep only the cookies that the phone still has after a restart, when that much time has passed."""
        then = time.time() + after.total_seconds()
        kept = [cookie for cookie in await self.phone.cookies() if cookie["expires"] > then]
        await self.phone.clear_cookies()
        await self.phone.add_cookies(kept)


async def copy_test_and_send(association, earlier, title):
    they = association.they
    await they.become("secretary")
    await they.page.goto(f"{they.url}/zh{page_of(earlier)}")
    await they.do("复制为新草稿")
    await they.do("保存并预览", {"title_zh": title})
    await they.do("给我发测试邮件")
    await they.keep_snapshot("tested draft")

    (test,) = await association.emails(SECRETARY, title)
    assert test["Subject"].startswith("【测试】")
    await they.do("立即发出")


async def sign_in_and_remember_the_phone(they):
    await they.page.fill('[name="address"]', ADDRESS)
    await they.click(they.page.locator("button").first)
    await they.page.get_by_label("30天内记住此设备").check()
    await they.keep_snapshot("code with the box")
    await they.type_code(they.mails.latest_code(ADDRESS))


async def reply_with_two_photos(they):
    await expect(they.page.get_by_role("radio", name="已完成")).to_be_in_viewport()
    await they.page.get_by_role("radio", name="已完成").check()
    for number in (1, 2):
        await they.page.locator("[type=file]").evaluate(TAKE_PHOTO, number)
    await expect(they.page.locator(".chosen-files span")).to_have_text(["image-reduced.jpg"] * 2)

    await they.do("提交回执")

    await expect(they.page.get_by_role("link", name="image-reduced")).to_have_count(2)
    await expect(they.page.get_by_text("暂时无法加载")).to_have_count(0)


async def lose_the_email(association, circular, title):
    """The member rings, and gets the e-mail again."""
    they = association.they
    await association.emails(ADDRESS, title)
    await they.become("secretary")
    await they.page.goto(f"{they.url}/zh{page_of(circular)}?status=unanswered")
    await they.do("重发邮件")
    _, resent = await association.emails(ADDRESS, title, count=2)
    return resent


async def assert_only_circulars_open_without_a_code(they, other_notice):
    for path in ("/inbox", "/circulars", "/menu", "/mandates"):
        await they.page.goto(f"{they.url}/zh{path}")
        assert they.page.url == f"{they.url}/zh{path}"

    for path in (
        "/",
        "/proposals",
        "/petitions",
        "/violation-cases",
        f"/inbox/{other_notice['id']}",
    ):
        await they.page.goto(f"{they.url}/zh{path}")
        await expect(they.page.locator('[name="address"]')).to_have_value(ADDRESS)
    await they.keep_snapshot("code form on a remembered device")


async def assert_signing_out_forgets_the_phone(association, email):
    they = association.they
    await they.follow("退出登录")
    await association.tap_the_button(email)
    await expect(they.page.locator('[name="address"]')).to_have_value("")


async def notice_about_a_petition(association):
    member = Caller(association.they.suite.http, association.they.suite.issuer.token(sub=ADDRESS))
    petition = await member.post("/v1/petitions", {"title": "建议", "text": "请统一接口。"}, 201)
    answer = {"petitions": [petition["id"]], "text": "已采纳。"}
    await association.officer(Role.SECRETARY).post("/v1/petitions/answer", answer)
    (notice, *_) = await eventually(lambda: member.list_all("/v1/inbox?category=petition"))
    return notice


@pytest.mark.timeout(400)
async def test_a_member_replies_from_the_email_and_a_week_later_needs_no_code(
    postgres, monkeypatch, screenshots
):
    async with guest_of_new_installation(postgres, monkeypatch, screenshots) as they:
        await they.become("public")
        phone = await they.page.context.browser.new_context(viewport=PHONE_SCREEN, locale="zh-CN")
        association = Association(they, phone)
        await association.go_to_a_working_morning(timedelta(days=1))
        await admit_a_member(they.suite)
        earlier = await association.send_circular("关于第一季度自查的通知")

        await copy_test_and_send(association, earlier, "关于第二季度自查的通知")
        (email,) = await association.emails(ADDRESS, "第二季度")
        await association.tap_the_button(email)
        await sign_in_and_remember_the_phone(they)
        await reply_with_two_photos(they)

        await association.go_to_a_working_morning(WEEK)
        await association.expire_cookies(WEEK)
        later = await association.send_circular("关于第三季度自查的通知")
        email = await lose_the_email(association, later, "第三季度")
        await association.tap_the_button(email)
        await reply_with_two_photos(they)

        assert len(await association.emails(ADDRESS, "登录验证码")) == 1
        circulars = await association.officer(Role.SECRETARY).list_all("/v1/circulars")
        assert [circular["replied"] for circular in circulars] == [1, 1, 0]
        await assert_only_circulars_open_without_a_code(
            they, await notice_about_a_petition(association)
        )
        await assert_signing_out_forgets_the_phone(association, email)
