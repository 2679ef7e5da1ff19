"""August to November of the year-long scenario: withdrawals, a one-day e-mail outage, and a ballot."""

from tests.e2e.year.member_list import UNITS
from tests.e2e.year.people import LIN, SENDER, WANG, People
from tests.e2e.year.winter import MEETING
from tests.support.eventually import eventually

MINUTES, AMENDMENT = "理事会会议纪要", "修改第一条"


async def august_one_withdrawal_is_reversed_and_one_is_final(they: People) -> None:
    await they.wait_until(8, 16)
    await they.go("chen", "我的单位")
    await they.do("退出公约")
    await they.go("chen", "首页", "贵单位已于今日退出")
    await they.do("撤回退出声明")
    await they.reads("会长单位", "2020年6月1日", never="已退出")

    await they.go("yang", "我的单位")
    await they.do("退出公约")
    await they.go(WANG, "消息")
    await they.reads(UNITS["yang"])
    await they.go("public", "成员名录")
    await they.reads("100家成员单位")


async def september_email_fails_for_a_day(they: People) -> None:
    today = they.working_day(9, 1)
    await they.wait_until(9, today.day)
    await they.become(LIN)
    await they.click(await they.in_menu("退出登录"))
    they.mails.refusals[SENDER] = "550 Daily sending limit exceeded"
    await they.ask_for_code(LIN)
    await they.enter("备用码", they.printed[0])
    await they.enter("六位验证码", await they.phones[LIN].next_code())
    await they.reads("无法发信", "上限", "邮件不会丢失")

    await they.go(LIN, "通知", MEETING, "给这些单位再发通知")
    minutes = {"title_zh": MINUTES, "body_zh": "请查收。", "category": "会议"}
    await they.refused("保存并预览", minutes, f"不再发送：{UNITS['yang']}")
    await they.do("保存并预览")
    await they.reads("11家")
    await they.do("立即发出")
    await they.become("public")
    await they.click(await they.in_menu("登录"))

    async def shows_telephone() -> bool:
        await they.page.reload()
        return "请致电协会。 0571-88001234" in await they.page.inner_text("main")

    # Sign-in caches the association's details for a minute, and the steps since January may have taken less than that.
    await eventually(shows_telephone, within=70)
    await they.page.go_back()

    they.mails.refusals.clear()
    await they.wait_until(9, today.day + 1)
    await they.gets_mail("chen", MINUTES)
    await they.go(LIN, "首页")
    await they.reads("待办事项", never="无法发信")


async def october_and_november_an_amendment_is_rejected(they: People) -> None:
    await they.wait_until(10, 9)
    await they.go(LIN, "公约文本", "提出修改提案")
    change = {"changes-0-texts": "新的条文。", "title": AMENDMENT, "reasons": "更清楚。"}
    await they.do("保存并预览", change)
    await they.do("提交提案")

    await they.wait_until(11, 3)
    for who in ("chen", "sun"):
        await they.go(who, "首页", AMENDMENT)
        await they.do("赞成")
        await they.reads("贵单位已投赞成票")
    await they.wait_until(11, 30)
    await they.go("public", "提案表决", AMENDMENT)
    await they.reads("未通过", "共100家，赞成2家，通过须67家")
