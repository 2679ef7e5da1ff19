"""How the page of a request for approval words its changes and texts."""

import pytest

from services.portal.client.approvals import RuleChange
from services.portal.views.office.approval_changes import highlighted, imported_lines, rule_value


@pytest.mark.parametrize(
    ("key", "value", "expected"),
    [
        ("organ.four_eyes", {"numerator": 2, "denominator": 2}, "on"),
        ("organ.four_eyes", {"numerator": 1, "denominator": 2}, "off"),
        ("organ.four_eyes", {"numerator": 1, "denominator": 2, "inclusive": False}, "on"),
        ("holidays.CN", {"days": 0}, "off"),
        ("holidays.CN", {"days": 1}, "on"),
        ("keeping.contacts", {}, "not set"),
        ("amendment.adoption", {"numerator": 2, "denominator": 3}, "at least 2/3"),
        ("annex.adoption", {"numerator": 1, "denominator": 2, "inclusive": False}, "more than 1/2"),
        ("ballot.voting_term", {"months": 1, "days": 2}, "1 month and 2 days"),
        ("withdrawal.notice_term", {}, "0 days"),
    ],
)
def test_a_rule_reads_as_a_switch_a_share_or_a_period(key, value, expected):
    assert rule_value(RuleChange(key=key, value=value)) == expected


def test_only_the_changed_words_are_highlighted():
    old, new = highlighted("成员单位应当在三十日内答复。", "成员单位可以在三十日内答复。")
    assert old == [("成员单位", False), ("应当", True), ("在三十日内答复。", False)]
    assert [words for words, is_changed in new if is_changed] == ["可以"]


def test_unrelated_or_missing_texts_have_no_highlights():
    assert highlighted("同意。", "请补充材料") == ([("同意。", False)], [("请补充材料", False)])
    assert highlighted("", "新增条款") == ([], [("新增条款", False)])


def test_the_marks_of_an_imported_text_become_styles():
    text = "// 网站导航\n# 第一章 总则\n\n## 第一条 目的\n+ 第二款"
    assert list(imported_lines(text)) == [
        ("omitted", "网站导航"),
        ("top", "第一章 总则"),
        ("text", "第一条 目的"),
        ("text", "第二款"),
    ]


def test_a_text_without_marks_is_shown_unchanged():
    assert list(imported_lines("第一条\n+ 附注")) == [("text", "第一条"), ("text", "+ 附注")]
