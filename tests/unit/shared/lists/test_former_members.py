import pytest

from shared.lists.doubts import membership_doubt
from shared.lists.former_members import MembershipHint, standing_in_cell
from shared.lists.table import find_table

UNIT = ["甲公司", "91110108QTY458N227"]


@pytest.mark.parametrize(
    ("column", "texts", "standing"),
    [
        (
            "会员状态",
            "退会|已退出|注销|除名|2023年自动退会|取消会员资格|Resigned",
            MembershipHint.LEFT,
        ),
        (
            "Status",
            "暂停|失联|拟退会|未入会|Suspended|inactive|cancelled|0|其他",
            MembershipHint.UNCLEAR,
        ),
        ("状态", "在会|正常|正式会员|在会（欠费）|未退会|Active|member|/", None),
        ("状态", "已退会（欠费）|2023.5退会", MembershipHint.LEFT),
        (
            "状态",
            "退出理事会|已退群|退会中|退会？|2019年退会，2021年入会|吊销",
            MembershipHint.UNCLEAR,
        ),
        ("状态", "2019年退会后重新入会", None),
        ("是否退群", "是", MembershipHint.UNCLEAR),
        ("是否有效", "否", MembershipHint.UNCLEAR),
        ("退会", "2023.5", MembershipHint.UNCLEAR),
        ("退会原因", "未缴费", MembershipHint.UNCLEAR),
        ("退会原因", "/|无", None),
        ("是否在会", "否|N", MembershipHint.LEFT),
        ("是否在会", "是|TRUE|√", None),
        ("是否退会", "是", MembershipHint.LEFT),
        ("是否退会", "否|无", None),
        ("备注", "2023年退会|已注销|暂停会籍|left in 2020", MembershipHint.UNCLEAR),
        ("备注", "公司注销|不再续会|已被吊销执照|无注销记录，已退会", MembershipHint.UNCLEAR),
        ("备注", "2019年重新入会，2023年退会|已退会，不得重新入会", MembershipHint.UNCLEAR),
        ("备注", "2019年退会后重新入会|曾退会，2022年恢复会籍|已退会费500元", None),
        ("备注", "申请中，待理事会审批|拟入会|意向会员|待审核|pending", MembershipHint.UNCLEAR),
        ("备注", "专利申请中|发票待开|有合作意向|待缴费", None),
        ("备注", "未退会|代办注销业务|破产清算服务|second door on the left", None),
    ],
)
def test_a_cell_can_say_that_a_unit_has_left(column, texts, standing):
    found = {text: standing_in_cell(column, text) for text in texts.split("|")}
    assert found == dict.fromkeys(found, standing)


@pytest.mark.parametrize(
    ("headings", "kind"),
    [
        (["三、已退会单位（2家）"], "has_left"),
        (["以下单位已注销："], "has_left"),
        (["退会"], "has_left"),
        (["Former members"], "has_left"),
        (["已退会单位", "小计 3"], "has_left"),
        (["暂停会籍单位"], "status"),
        (["已退会单位", "上海"], "status"),
        (["已退会单位", "理事单位"], "status"),
        (["已退会单位", "新入会单位"], None),
        (["已退会单位", "二、理事单位"], None),
        (["说明：退会单位请标红"], None),
        (["示例市破产管理人协会会员名单"], None),
        (["注：不含已退会单位"], None),
    ],
)
def test_a_heading_applies_until_one_for_current_members(headings, kind):
    rows = [["单位名称", "信用代码"], *([text, ""] for text in headings), UNIT]
    table = find_table(list(enumerate(rows, start=1)))
    (row,) = table.rows
    doubt = membership_doubt(table, *row)
    assert (doubt and doubt.kind) == kind
