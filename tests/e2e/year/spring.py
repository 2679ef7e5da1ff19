"""April to July: a unit joins, another is renamed, and a dispute gets a new mediator and a postponed deadline."""

from tests.e2e.year.member_list import UNITS
from tests.e2e.year.people import LIN, WANG, ZHAO, People, address_of, format_date

NEWCOMER, NEW_NAME = "云川新芽软件有限公司", "云川星河智能科技有限公司"
DISPUTE = "对方未经许可抓取数据。"


async def april_a_unit_joins(they: People) -> None:
    await they.wait_until(4, 1)
    await they.go("sun", "如何加入", "申请加入公约")
    application: dict[str, str | bool] = {
        "identifier": "91110108QTY458N227",
        "particulars.legal_name_zh": NEWCOMER,
        "particulars.sectors": "信息服务",
        "particulars.legal_representative": "孙悦",
        "is_legal_representative": "是",
        "particulars.contact_email": address_of("sun"),
        "accepts_rules": True,
    }
    await they.do("申请加入公约", application)
    await they.go(ZHAO, "首页", NEWCOMER)
    # The 30-day deadline falls on Labour Day.
    await they.reads(format_date(they.working_day(5, 1)), never="5月1日")
    await they.do("批准")
    await they.go("sun", "首页", "签署加入书")
    await they.do("签署加入书")
    await they.go("public", "成员")
    await they.reads("101 家成员单位")


async def may_a_unit_is_renamed(they: People) -> None:
    await they.wait_until(5, 18)
    await they.look_up(WANG, UNITS["liu"])
    await they.do("修改登记事项", {"legal_name_zh": NEW_NAME})
    await they.go("public", "成员")
    await they.enter("名称", UNITS["liu"])
    await they.reads("共1家", NEW_NAME)


async def june_a_mediator_is_ill(they: People) -> None:
    await they.wait_until(6, 1)
    last_day = format_date(they.working_day(6, 1, plus=60))
    await they.go("chen", "争议")
    await they.do("提出争议", {"parties": NEW_NAME, "text": DISPUTE})
    await they.do("申请或同意调解")
    await they.go("liu", "首页", "答复调解申请")
    await they.do("申请或同意调解")
    await they.go(WANG, "首页", "调解")
    await they.do("承办调解", {"no_conflict": True})

    await they.wait_until(6, 21)
    await they.go(LIN, "官员", "王磊")
    await they.reads(f"一件调解，期限至{last_day}", never=NEW_NAME)
    await they.do("为调解寻找接替人")
    await they.go(ZHAO, "官员", "王磊")
    await they.reads(NEW_NAME, last_day)
    await they.do("接手", {"no_conflict": True})
    await they.go("chen", "争议")
    await they.follow_first()
    await they.reads("赵敏", "原承办人暂时不在岗", last_day)


async def july_a_holiday_is_announced_late(they: People) -> None:
    await they.wait_until(7, 12)
    holiday = they.working_day(6, 1, plus=60)
    they.days_off.add(holiday)
    moved = format_date(they.working_day(holiday.month, holiday.day))
    await they.go(LIN, "休息日")
    await they.do("保存日期", {"days_off": f"{holiday.month}月{holiday.day}日"})
    await they.agrees(ZHAO, "休息日")
    await they.go("chen", "收件箱")
    await they.reads("节假日安排有调整", f"截止日期：{moved}")
    await they.go(ZHAO, "首页")
    await they.reads(moved, never=format_date(holiday))

    await they.follow("调解")
    await they.do("提出方案", {"text": "停止抓取，各担费用。"})
    for party in ("chen", "liu"):
        await they.go(party, "争议")
        await they.follow_first()
        await they.do("接受方案")
    await they.reads("已和解")
