"""April to July: a unit joins, another is renamed, and a dispute gets a new mediator and a postponed deadline."""

from tests.e2e.year.member_list import UNITS
from tests.e2e.year.people import LIN, WANG, ZHAO, People, address_of, format_date, format_day

NEWCOMER, NEW_NAME = "云川新芽软件有限公司", "云川星河智能科技有限公司"
TITLE, DISPUTE = "数据抓取", "对方未经许可抓取数据。"


async def april_a_unit_joins(they: People) -> None:
    await they.wait_until(4, 1)
    await they.go("sun", "如何加入", "申请加入公约")
    application: dict[str, str | bool] = {
        "identifier": "91110108QTY458N227",
        "legal_name_zh": NEWCOMER,
        "sectors": "信息服务",
        "legal_representative": "孙悦",
        "is_legal_representative": "是",
        "contact_email": address_of("sun"),
        "accepts_rules": True,
    }
    await they.do("提交申请", application)
    await they.go(ZHAO, "首页", NEWCOMER)
    # The 30-day deadline falls on Labour Day.
    await they.reads(format_date(they.working_day(5, 1)), never="5月1日")
    await they.do("批准申请")
    await they.go("sun", "首页", NEWCOMER)
    await they.do("签署加入书")
    await they.go("public", "成员名录")
    await they.reads("101家成员单位")


async def may_a_unit_is_renamed(they: People) -> None:
    await they.wait_until(5, 18)
    await they.look_up(WANG, UNITS["liu"])
    await they.do("变更单位信息", {"legal_name_zh": NEW_NAME})
    await they.go("public", "成员名录")
    await they.enter("名称", UNITS["liu"])
    await they.reads("共1家", NEW_NAME)


async def june_a_mediator_is_ill(they: People) -> None:
    await they.wait_until(6, 1)
    last_day = format_date(they.working_day(6, 1, plus=60))
    await they.go("chen", "争议调解")
    await they.do("提出争议", {"parties": NEW_NAME, "title": TITLE, "text": DISPUTE})
    await they.do("申请调解")
    await they.go("liu", "首页", TITLE)
    await they.do("同意调解")
    await they.go(WANG, "首页")
    await they.reads("待跟进调解")
    await they.follow(NEW_NAME)
    await they.do("承办调解", {"no_conflict": True})

    await they.wait_until(6, 21)
    await they.go(LIN, "工作人员", "王磊")
    await they.reads(f"调解一件，{last_day}截止", never=NEW_NAME)
    await they.do("寻找接替人")
    await they.go(ZHAO, "工作人员", "王磊")
    await they.reads(NEW_NAME, last_day)
    await they.do("接手", {"no_conflict": True})
    await they.go("chen", "争议调解")
    await they.follow(TITLE)
    await they.reads("赵敏", "原承办人暂时不在岗", last_day)


async def july_a_holiday_is_announced_late(they: People) -> None:
    await they.wait_until(7, 12)
    holiday = they.working_day(6, 1, plus=60)
    they.days_off.add(holiday)
    moved = they.working_day(holiday.month, holiday.day)
    await they.go(LIN, "节假日安排")
    await they.press("录入节假日", {"days_off": format_day(holiday)})
    await they.do("保存日期")
    await they.agrees(ZHAO, "节假日安排")
    await they.go("chen", "消息")
    await they.reads("节假日安排有调整", f"截止日期：{format_date(moved)}")
    await they.go(ZHAO, "首页")
    await they.reads(f"{format_day(moved)}截止", never=format_day(holiday))

    await they.follow(TITLE)
    await they.do("提出和解方案", {"text": "停止抓取，各担费用。"})
    for party in ("chen", "liu"):
        await they.go(party, "争议调解")
        await they.follow(TITLE)
        await they.do("接受方案")
    await they.reads("已和解")
