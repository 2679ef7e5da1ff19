"""December of the year-long scenario: next year's holidays, the annual report, and the year-end member list."""

from playwright.async_api import expect

from tests.e2e.year.days_off import paste_the_notice
from tests.e2e.year.member_list import ROWS, UNITS
from tests.e2e.year.people import LIN, WANG, People, format_day
from tests.e2e.year.spring import NEW_NAME, NEWCOMER


async def december_the_secretary_is_reminded_of_next_year(they: People) -> None:
    await they.wait_until(12, 6)
    year = they.year + 1
    await they.go(LIN, "消息")
    await they.reads(f"请录入{year}年节假日安排")
    await they.go(LIN, "首页", f"登记{year}年节假日安排")
    saturday = await paste_the_notice(they, year)
    await they.agrees(WANG, "节假日安排")
    await they.go("chen", "节假日安排")
    await they.reads(
        f"{year}年节假日安排", "10月1日至10月7日", f"{format_day(saturday)}\n上班", never="尚未录入"
    )
    await they.go(LIN, "首页")
    await they.reads("目前没有待办事项")


async def december_report_and_member_export_are_complete(they: People) -> None:
    await they.wait_until(12, 31)
    await they.go(LIN, "工作数据与年报")
    report = await they.opens_workbook(f"下载{they.year}年至今的报告")
    assert [row["中文名称"] for row in report["加入的单位"]] == [NEWCOMER]
    assert [row["中文名称"] for row in report["退出的单位"]] == [UNITS["yang"]]
    (renamed,) = report["更名的单位"]
    assert (renamed["原中文名称"], renamed["中文名称"]) == (UNITS["liu"], NEW_NAME)

    await they.go(WANG, "成员名录")
    (rows,) = (await they.opens_workbook("导出Excel")).values()
    register = {row["中文名称"]: {**row, "单位名称": row["中文名称"]} for row in rows}
    expected = {row["单位名称"]: row for row in ROWS}
    expected[NEW_NAME] = {
        **expected.pop(UNITS["liu"]),
        "单位名称": NEW_NAME,
        "通讯地址": "云川市滨江大道8号",
    }
    del expected[UNITS["yang"]]
    assert register.keys() == {*expected, NEWCOMER}
    assert [
        name for name, row in expected.items() if not row.items() <= register[name].items()
    ] == []


async def december_help_explains_the_year_end_tasks(they: People) -> None:
    await they.go(LIN, "节假日安排")
    async with they.page.context.expect_page() as window:
        await (await they.in_menu("帮助")).click()
    they.page = await window.value
    await expect(they.page.get_by_role("heading", level=1)).to_contain_text("年终工作")
    await they.reads("保存日期", "年度报告")
