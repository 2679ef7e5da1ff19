"""User-facing messages for validation errors in a member list."""

import pytest

from services.membership.imports.domain.list_problems import explain_problem
from services.membership.register.domain.particulars import check_name


@pytest.mark.parametrize(
    ("problem", "column", "zh"),
    [
        ("identifier: length", "identifier", "统一社会信用代码须为18位"),
        (
            "identifier: twice in the file, first on line 3",
            "identifier",
            "该单位重复，首次出现在第 3 行。",
        ),
        ("contact_email: missing", "contact_email", "必填"),
        ("more than 100000 rows", None, "名单超过 100000 行。"),
        ("already_member", None, "该单位已是成员单位"),
        ("legal_name_zh: longer than 200 characters", "legal_name_zh", "最多200个字符"),
    ],
)
def test_each_problem_has_a_translated_message(problem: str, column: str | None, zh: str) -> None:
    found, text = explain_problem(problem)
    assert (found, text.zh) == (column, zh)


@pytest.mark.parametrize("name", ["", "=1", "甲" * 201, "甲\x01", "a" + "\u0301" * 9])
def test_name_validation_errors_are_translated(name: str) -> None:
    for problem in check_name("group", name):
        _, text = explain_problem(str(problem))
        assert text.zh != text.en
