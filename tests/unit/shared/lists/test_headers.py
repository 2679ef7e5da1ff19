import pytest

from shared.lists.cells import Cells
from shared.lists.table import find_table

UNIT = "甲公司,91110108QTY458N227"


def names(*lines, spans=None):
    rows = [Cells(line.split(",")) for line in (*lines, UNIT)]
    rows[0].spans = spans or {}
    table = find_table(list(enumerate(rows, start=1)))
    assert table.count == 1
    return ",".join(table.names)


@pytest.mark.parametrize(
    ("lines", "expected"),
    [
        (["名称,税号,法人,手机,联系人,手机"], "法人,法人手机,联系人,手机"),
        (["名称,税号,法人,职务,邮箱,联系人,邮箱"], "法人,职务,法人的邮箱,联系人,邮箱"),
        (["名称,税号,法人,电话,联系人电话"], "法人,法人电话,联系人电话"),
        (["名称,税号,法人,联系电话,联系人,手机"], "法人,联系电话,联系人,手机"),
        (["名称,税号,法人,手机"], "法人,手机"),
        (["名称,税号,法人信息,", ",,姓名,手机"], "法人姓名,法人信息手机"),
        (["名称,税号,负责人,", ",,姓名,邮箱"], "负责人姓名,邮箱"),
        (["名称,税号,负责人,,联系方式", ",,姓名,电话,电话"], "负责人姓名,负责人电话,电话"),
        (["名称,税号,推荐方,", ",,名称,意见"], "推荐方名称,推荐方意见"),
        (["名称,税号,Fees,", ",,2024,2025"], "Fees 2024,Fees 2025"),
        ([",,法人,,联系人,", "名称,税号,姓名,手机,姓名,手机"], "法人姓名,法人手机,联系人姓名,手机"),
        (["单位,示例协会,电话,62550001", "名称,税号,备注"], "备注"),
        (
            ["名称,税号,会费,,,", ",,2024,,2025,", ",,应缴,实缴,应缴,实缴"],
            "会费2024应缴,会费2024实缴,会费2025应缴,会费2025实缴",
        ),
    ],
)
def test_columns_are_named_after_the_headings_they_belong_to(lines, expected):
    assert names(*lines) == f"名称,税号,{expected}"


@pytest.mark.parametrize(
    ("upper", "expected"),
    [("基本信息,,,会费,", "会费2024,会费2025"), ("填报单位：示例协会,,,2025年12月,", "2024,2025")],
)
def test_merged_cells_above_the_header_group_its_columns_unless_they_are_titles(upper, expected):
    found = names(upper, "名称,税号,邮编,2024,2025", spans={0: 3, 3: 2})
    assert found == f"名称,税号,邮编,{expected}"
