"""Locating the table in an imported file and recognizing its column headers."""

import pytest

from services.membership.imports.domain.columns import COLUMNS, MEMBER_ABOVE, found_table
from services.membership.members.domain.cells import Cell
from services.membership.register.errors import Problem
from shared.kernel.list_columns import NAMES, meaning_of
from tests.unit.membership.examples import IDENTIFIER

ROW = ("甲公司", IDENTIFIER, "x")


def test_no_name_means_two_columns() -> None:
    for column, names in NAMES.items():
        assert {meaning_of(name) for name in (column, *names.split())} == {column}


@pytest.mark.parametrize(
    ("name", "column"),
    [
        ("单位名称（必填）", "legal_name_zh"),
        ("单位名称*", "legal_name_zh"),
        ("Name (English)", "legal_name_en"),
        ("统一社会信用代码 (18位)", "identifier"),
        ("E-Mail", "contact_email"),
        ("Date of accession", "acceded_on"),
        ("Day of accession", "acceded_on"),
        ("Ｔｅｌ．", "contact_phone"),
        ("备注", ""),
        ("", ""),
    ],
)
def test_a_column_is_known_by_its_usual_names(name: str, column: str) -> None:
    assert meaning_of(name) == column


def test_titles_above_the_table_are_skipped_and_other_columns_named() -> None:
    rows: list[tuple[int, list[Cell]]] = [
        (1, ["会员单位名单"]),
        (2, ["填写说明：每家单位一行"]),
        (4, ["单位名称", "信用代码", "备注", "", ""]),
        (5, ["甲公司", IDENTIFIER, "x", "y"]),
    ]
    table = found_table(rows)
    assert (table.line, table.problems) == (4, ())
    assert table.named() == {"legal_name_zh": "单位名称", "identifier": "信用代码"}
    assert table.left_out(COLUMNS) == ["备注"]
    assert table.cells_of(["甲公司", IDENTIFIER, "x", ""]) == {
        "legal_name_zh": "甲公司",
        "identifier": IDENTIFIER,
    }


def test_a_column_without_a_name_is_left_out_by_its_place_if_it_has_values() -> None:
    table = found_table([(1, ["名称", "", "代码", "邮箱"]), (2, ["甲", "x", "", ""])])
    assert table.left_out(COLUMNS) == ["#2", "代码"]
    assert found_table([(1, ["名称", "", "邮箱"]), (2, ["甲", "", ""])]).left_out(COLUMNS) == []


def test_a_unit_above_the_column_names_is_not_lost() -> None:
    """Sorting a list together with its header row moves the header into the middle."""
    table = found_table([(1, ROW), (2, ("单位名称", "信用代码", "备注")), (3, ROW)])
    assert table.problems == (Problem(None, MEMBER_ABOVE),)


def test_two_columns_with_the_same_meaning_leave_a_doubt() -> None:
    table = found_table([(1, ("单位名称", "电话", "手机")), (2, ("甲", "1", "2"))])
    assert table.problems == (Problem("contact_phone", "duplicate column"),)
