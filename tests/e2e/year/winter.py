"""January to March: the office sets up the system, members get access, and the council is invited to a meeting."""

import csv
import io

from playwright.async_api import FilePayload

from shared.http.responses.spreadsheet import XLSX
from tests.e2e.year.days_off import paste_the_notice
from tests.e2e.year.member_list import COUNCIL, ROWS, UNITS, workbook
from tests.e2e.year.people import LIN, WANG, ZHAO, People, address_of
from tests.support.amendments.convention import published_page

ASSOCIATION = "云川市互联网行业协会"
MEETING = "关于召开理事会的通知"


async def january_the_office_sets_up_the_system(they: People) -> None:
    await they.wait_until(1, 2)
    await they.go(LIN, "首页", "填写协会名称")
    await they.do("修改名称", {"name_zh": ASSOCIATION, "telephone": "0571-88001234"})
    assert ASSOCIATION in await they.page.title()

    for who, name in ((LIN, "林晓"), (WANG, "王磊")):
        await they.go(LIN, "工作人员", address_of(who))
        await they.do("修改信息", {"name": name})
    await they.go(LIN, "工作人员")
    await they.follow("添加工作人员")
    await they.page.get_by_label("调解员").check()
    await they.do("保存", {"name": "赵敏", "account": address_of(ZHAO), "roles": "会籍管理员"})
    await they.go(LIN, "工作人员")
    await they.reads("林晓", "王磊", "赵敏")
    await they.follow("备用码")
    await they.do("打印新的备用码", {"number": await they.phones[LIN].next_code()})
    they.printed = await they.page.locator("main code").all_inner_texts()

    await they.go(LIN, "首页", "导入公约文本")
    await they.press("检查文本", {"title_zh": "云川自律公约", "text": published_page()})
    await they.do("确认导入", {"division": "使用互联网行业", "in_force_on": "2020-01-01"})
    await they.go(LIN, "公约文本")
    await they.reads("云川自律公约", "第三十一条的示例文字")

    await they.go(LIN, "节假日安排")
    await they.reads("顺延至下一个工作日", f"{they.year}年节假日安排")
    if "尚未录入" in await they.page.inner_text("main"):
        await paste_the_notice(they, they.year)
        await they.agrees(WANG, "节假日安排")


async def january_members_are_imported(they: People) -> None:
    await they.wait_until(1, 12)
    await they.go(WANG, "首页", "导入成员名单")
    await they.reads("只有单位名称和统一社会信用代码是必填项")
    await they.page.get_by_label("分支行业").select_option(label="应用服务")
    await they.page.get_by_label("加入日期").fill("2020-06-01")
    await they.attach("先检查名单", "会员通讯录.xlsx", XLSX, workbook())
    await they.sees("导入100家成员单位")
    await they.do("导入100家成员单位")
    await they.reads("已导入的单位", "会员编号", "会费")
    await they.go(WANG, "首页")
    await they.reads("补充邮箱", "100家成员单位")
    await they.look_up(LIN, UNITS["chen"])
    await they.reads("会长单位", "云川市文华路1号", "缓缴至6月", "2020年6月1日")
    await they.look_up("public", UNITS["chen"])
    await they.reads("应用服务", never="文华路")


async def february_letters_bring_access_codes(they: People) -> None:
    await they.wait_until(2, 24)
    await they.go(WANG, "启用码")
    file = await they.download("签发启用码")
    letters = {
        row["中文名称"]: row for row in csv.DictReader(io.StringIO(file.decode("utf-8-sig")))
    }
    for row in ROWS:
        letter = letters[row["单位名称"]]
        assert (letter["联系人"], letter["通讯地址"]) == (row["联系人"], row["通讯地址"])
    await they.go(ZHAO, "首页", "启用码")
    await they.do("审批启用码")

    await they.wait_until(2, 27)
    for who, unit in UNITS.items():
        await they.go(who, "首页")
        await they.do(
            "使用启用码", {"code": letters[unit]["启用码"], "name": letters[unit]["联系人"]}
        )
        await they.go(who, "首页")
        await they.reads("待补充：联系邮箱")
        await they.follow("去修改")
        own = {"contact_email": address_of(who), "legal_representative": letters[unit]["联系人"]}
        await they.do("保存", own)
    await they.go("liu", "我的单位")
    await they.do("变更单位信息", {"postal_address": "云川市滨江大道8号"})
    await they.reads("滨江大道8号", "理事单位", never="已缴")
    await they.go(WANG, "首页")
    await they.reads("补充邮箱", "97家成员单位")


async def march_the_council_replies(they: People) -> None:
    await they.wait_until(3, 8)
    await they.go(LIN, "首页", "发出第一份通知")
    text = {"title_zh": MEETING, "body_zh": "定于3月28日召开。", "category": "会议"}
    council = {"audience": "按会内职务", "functions": "理事"}
    await they.press("保存并预览", {**text, **council, "response": "填写自定义回执"})
    attends = {"questions-0-text": "是否参加", "questions-0-answer": "单选"}
    await they.press("添加问题", {**attends, "questions-0-choices": "参加\n不参加"})
    await they.press("添加问题", {"questions-1-text": "参加人数", "questions-1-answer": "整数"})
    await they.press("添加栏目", {"questions-2-text": "盖章件", "questions-2-answer": "上传文件"})
    await they.do("保存并预览", {"repeated-0-text": "姓名"})
    await they.reads("12家", *COUNCIL)
    await they.do("立即发出")
    await they.go(LIN, "通知", MEETING, "打印寄给无邮箱的单位")
    await they.reads("无可用邮箱", "云川市文华路12号", never=UNITS["chen"])
    assert await they.page.locator("main tbody tr").count() == 9
    await they.go(LIN, "通知", MEETING, "打印寄给无邮箱的单位", "按单位打印通知")
    await they.reads("9家收件单位", "云川市文华路12号", never=UNITS["chen"])

    await they.go("chen", "首页", MEETING)
    await they.press("再加一行", {"q0": "参加", "rows-0-q3": "陈静"})
    stamped = FilePayload(name="回执.pdf", mimeType="application/pdf", buffer=b"%PDF-1.7")
    await they.page.get_by_label("盖章件").set_input_files(stamped)
    await they.do("提交回执", {"q1": "2", "rows-1-q3": "周洋"})
    await they.go("liu", "首页", MEETING)
    await they.do("提交回执", {"q0": "不参加"})
    await they.wait_until(3, 12)
    await they.gets_mail("liu", MEETING)
    await they.go("liu", "消息", MEETING)
    await they.follow("修改回执")
    await they.do("提交回执", {"q0": "参加", "q1": "1"})
    await they.reads(f"已于{they.year}年3月12日提交回执")

    await they.go(LIN, "通知", MEETING)
    await they.reads("已反馈2家", "参加\n2\n不参加\n0")
    assert await they.saves(they.page.get_by_role("link", name="回执.pdf")) == b"%PDF-1.7"
    (rows,) = (await they.opens_workbook("导出Excel")).values()
    assert [row["姓名"] for row in rows if row["单位"] == UNITS["chen"]] == ["陈静", "周洋"]
    await they.follow("未反馈 10")
    await they.reads(UNITS["yang"], never=UNITS["liu"])
