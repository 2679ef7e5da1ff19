"""A member without e-mail or an account is expelled, on the Chinese pages."""

from datetime import date, timedelta

import pytest

from deploy.demo.postal_member import ADDRESS, POSTAL_MEMBER
from services.portal.views.cases import postings
from shared.kernel.actor import Role
from tests.e2e.pages.coverage import CoveringVisitor, covering
from tests.e2e.pages.postal_member import go, import_member
from tests.support.pages.documents import printed_text
from tests.support.pages.portal_client import page_of
from tests.support.scenario import Scenario

pytestmark = pytest.mark.asyncio(loop_scope="module")


@pytest.mark.timeout(600)
async def test_a_member_without_an_account_gets_its_papers_by_post(
    browser, suite, office, screenshots
):
    member = await import_member(suite, office)
    path = page_of(await member.case(0))
    async with covering(browser, suite, [postings.router], screenshots) as they:
        posted_on = await post_the_allegations_late(they, path)
        await expel(they, path)
        await check_the_decision(they, path, posted_on)
        await publish_and_reopen(they, path)
        await remove_the_address(they, member, path)


def in_chinese(day: date) -> str:
    return f"{day.year}年{day.month}月{day.day}日"


async def post_the_allegations_late(they: CoveringVisitor, path: str) -> date:
    await go(they, "case_officer", path)
    await they.do("承办此案", {"no_conflict": True})
    await they.follow("制发调查通知书")
    assert "送达" not in they.page.text()
    await they.do("制发调查通知书", {"text": "请书面说明情况。"})
    assert "送达" not in they.page.text()
    await they.sees("尚未寄出：调查通知书")
    await they.sees(ADDRESS)

    await they.suite.advance(3)
    today = await they.today()
    await go(they, "case_officer", "/")
    await they.sees("打印并寄出调查通知书")
    await they.click(they.links_in("task", "打印并寄出调查通知书")[0])
    letter = printed_text(they.page.source)
    assert f"100000{ADDRESS}{POSTAL_MEMBER}" in letter
    assert "登录" not in letter
    assert f"届满日不早于{in_chinese(today + timedelta(15))}" in letter
    they.keep_response("cover")
    await they.sees("协会尚未登记办公地址")
    await they.follow("标记为已寄出")
    they.keep_response("posting")
    await they.do("标记为已寄出")

    await they.sees("期限重新起算")
    until = today + timedelta(18)
    extension = {"deadline": "答辩", "until": str(until), "text": "该单位来电申请延期。"}
    await they.do("延期或中止", extension)
    await they.sees("尚未寄出：期限变更通知书")
    await they.do("标记为已寄出")
    await they.follow("调查通知书")
    await they.sees(f"本文书所载期限已改为{in_chinese(until)}")
    they.keep_response("allegations")
    return today


async def expel(they: CoveringVisitor, path: str) -> None:
    await they.suite.advance(20)
    await go(they, "case_officer", path)
    findings = {
        "findings-0-verdict": "经查属实，造成不良影响",
        "findings-0-reasons": "传输记录与合作协议相互印证。",
        "intended": "取消",
        "text": "涉嫌事实成立。",
    }
    await they.do("提交调查结论", findings)
    await they.follow("打印文书")
    await they.sees("调查人建议取消公约成员资格")
    they.keep_response("findings")

    await they.suite.advance(20)
    await go(they, "case_officer", path)
    await they.sees("该单位的期限暂停计算")
    they.keep_response("on-hold")
    await they.do("标记为已寄出", {"by_hand": True})

    await they.suite.advance(20)
    ends_on = await they.today() + timedelta(40)
    await go(they, "case_officer-2", path)
    await they.do("承办此案", {"no_conflict": True})
    decision = {"measure": "取消", "effective_on": str(ends_on), "text": "情节严重，造成不良影响。"}
    await they.do("作出处理决定", decision)
    await they.sees("取消成员资格暂不生效")
    they.keep_response("decided")

    await go(they, "case_officer-2", "/")
    await they.sees("打印并寄出处理决定书")
    they.keep_response("tasks")


async def check_the_decision(they: CoveringVisitor, path: str, posted_on: date) -> None:
    await go(they, "case_officer-2", path)
    await they.follow("处理决定书")
    they.keep_response("decision")
    decision = printed_text(they.page.source)
    assert f"《调查通知书》已于{in_chinese(posted_on)}向被调查单位寄出" in decision
    assert "直接送交被调查单位" in decision
    assert "送达" not in decision

    await go(they, "case_officer-2", path)
    await they.do("标记为已寄出")
    await they.sees("成员资格终止日期")
    await they.follow("处理决定书")
    assert printed_text(they.page.source) == decision


async def publish_and_reopen(they: CoveringVisitor, path: str) -> None:
    await go(they, "case_officer-2", path)
    await they.do("发布通报")
    await they.do("提起重审", {"text": "发现新的证据，应听取该单位意见。"})
    await they.sees("尚未寄出：重审通知书")
    await they.follow("重审通知书")
    await they.sees("寄达协会")
    they.keep_response("reopening")


async def remove_the_address(they: CoveringVisitor, member: Scenario, path: str) -> None:
    extras = dict.fromkeys(["contact_person", "postal_address", "function", "remark"])
    await member.with_role(Role.REGISTRAR).request(
        "PUT",
        f"/v1/members/{member.units[0]}/extras",
        extras,
        headers={"If-Match": "*"},
        expect=200,
    )

    await go(they, "case_officer-2", path)
    await they.sees("该单位未登记通讯地址")
    await they.follow("打印文书")
    await they.sees("该单位未登记通讯地址")
    assert ADDRESS not in they.page.source
