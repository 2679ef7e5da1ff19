"""Detection of non-member rows in imported member lists, and normalization of pasted names and identifiers."""

import pytest
from pydantic import TypeAdapter

from shared.db.searching import split_search_terms
from shared.http.strict import PastedLine
from shared.kernel.credit_code import normalize_code
from shared.lists.cells import MergedAcross
from shared.lists.row_kinds import is_non_data_row, join_name_lines

MEANINGS = ("", "legal_name_zh", "identifier", "contact_email")
CODE = "91110000600037341L"


@pytest.mark.parametrize(
    "row",
    [
        *("合计|29", "|合 计|29家", "|华东地区小计|3", "华东|小计|3", "|共计 29 家", "|Total: 29"),
        *("|一、副会长单位（3家）", "|华东片区", "|北京市", "|第 1 页 共 3 页", "|以下空白", "7"),
        *("30|合计|29家", "1|带*者为新会员。", "|注：不含甲有限公司"),
        *("注：变更请告 office@unit.example", "|2.带*者为新会员。", "|制表人：|李敏"),
        *("||示例协会（盖章）", "|2026年12月1日", "|示例市互联网协会", "|填报单位：甲有限公司"),
    ],
)
def test_totals_headings_notes_and_signatures_are_not_unit_rows(row: str) -> None:
    assert is_non_data_row(row.split("|"), MEANINGS, "示例市互联网协会会员名单")


@pytest.mark.parametrize(
    "row",
    [
        *(
            "|甲有限公司",
            "|注册会计师协会",
            "|华联超市",
            "|示例产业园区",
            "|合计科技",
            "|Total Ltd.",
        ),
        *(
            "|3.示例研究院",
            "|新增：甲有限公司",
            "甲有限公司（待补）",
            "5|北京",
            "5||待补",
            "|示例网",
        ),
        *("|Total (China) Ltd.", "3|统计（北京）研究院", "4|甲有限公司。", "5|电子签章|待补"),
        *(f"注：||{CODE}", f"||{CODE[:-1]}", "|||a@unit.example", f"甲;{CODE};张磊"),
    ],
)
def test_ambiguous_row_is_treated_as_a_unit(row: str) -> None:
    assert not is_non_data_row(row.split("|"), MEANINGS)


def test_a_cell_that_is_merged_across_the_row_is_a_heading_unless_it_names_a_company() -> None:
    assert is_non_data_row(["", MergedAcross("长三角")], MEANINGS)
    assert not is_non_data_row(["", "长三角"], MEANINGS)
    assert not is_non_data_row(["", MergedAcross("甲有限公司")], MEANINGS)


@pytest.mark.parametrize(
    ("broken", "name"),
    [
        ("示例技术 \r\n（北京）\n有限公司", "示例技术（北京）有限公司"),
        ("TCL\n示例公司", "TCL示例公司"),
        ("Example Data\nCo., Ltd.", "Example Data Co., Ltd."),
        ("Hi-\nTech Ltd.", "Hi-Tech Ltd."),
        ("甲有限公司\n乙有限公司", None),
        (f"甲,{CODE}\n乙", None),
    ],
)
def test_wrapped_name_is_joined_but_two_separate_names_are_not(
    broken: str, name: str | None
) -> None:
    assert join_name_lines(broken) == (name or broken)


@pytest.mark.parametrize(
    "between", " \t\n\xa0\u2009\u3000-\u2011\u2212－\xad\u200b\u200e\u202a\u2066\ufeff·・"
)
def test_separators_in_identifiers_are_ignored_in_input_and_search(between: str) -> None:
    copied = between.join(["", "９１１１", "0000", "6000", "3734", "1ｌ", ""])
    sent = TypeAdapter(PastedLine).validate_python(copied)
    assert normalize_code(copied) == normalize_code(sent) == CODE
    searched = "".join(split_search_terms(sent))
    assert searched.replace("-", "").replace("·", "").upper() == CODE  # SQL drops these two


@pytest.mark.parametrize(
    "heading",
    [
        "（理事单位）",
        "副会长（常务理事单位）",
        "（城东区）",
        "理事（北京市）",
        "北京（朝阳区）",
        "Gold (full members)",
    ],
)
def test_a_heading_can_end_in_brackets(heading: str) -> None:
    assert is_non_data_row(["", heading], MEANINGS)
