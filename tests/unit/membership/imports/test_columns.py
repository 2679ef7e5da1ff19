"""Locating the table in an imported file and recognizing its column headers."""

import pytest

from services.membership.imports.domain.columns import COLUMNS
from shared.kernel.problem import FieldProblem
from shared.lists.cells import Cell
from shared.lists.columns import COLUMN_ALIASES, column_for_header
from shared.lists.table import MEMBER_ABOVE_HEADER, find_table
from tests.unit.membership.examples import IDENTIFIER

ROW = ("甲公司", IDENTIFIER, "x")


def test_each_header_alias_maps_to_exactly_one_column() -> None:
    for column, names in COLUMN_ALIASES.items():
        assert {column_for_header(name) for name in (column, *names.split())} == {column}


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
def test_common_header_variants_are_recognized(name: str, column: str) -> None:
    assert column_for_header(name) == column


def test_title_rows_are_skipped_and_unknown_columns_are_reported() -> None:
    rows: list[tuple[int, list[Cell]]] = [
        (1, ["会员单位名单"]),
        (2, ["填写说明：每家单位一行"]),
        (4, ["单位名称", "信用代码", "备注", "", ""]),
        (5, ["甲公司", IDENTIFIER, "x", "y"]),
    ]
    table = find_table(rows)
    assert (table.line, table.problems) == (4, ())
    assert table.column_names_by_key() == {"legal_name_zh": "单位名称", "identifier": "信用代码"}
    assert table.ignored_columns(COLUMNS) == ["备注"]
    assert table.cells_of(["甲公司", IDENTIFIER, "x", ""]) == {
        "legal_name_zh": "甲公司",
        "identifier": IDENTIFIER,
    }


def test_unnamed_column_with_values_is_reported_by_position() -> None:
    table = find_table([(1, ["名称", "", "代码", "邮箱"]), (2, ["甲", "x", "", ""])])
    assert table.ignored_columns(COLUMNS) == ["#2", "代码"]
    assert (
        find_table([(1, ["名称", "", "邮箱"]), (2, ["甲", "", ""])]).ignored_columns(COLUMNS) == []
    )


def test_member_row_above_the_header_is_reported() -> None:
    """Sorting a list together with its header row moves the header into the middle."""
    table = find_table([(1, ROW), (2, ("单位名称", "信用代码", "备注")), (3, ROW)])
    assert table.problems == (FieldProblem(None, MEMBER_ABOVE_HEADER),)


def test_two_headers_for_the_same_field_are_reported_as_duplicates() -> None:
    table = find_table([(1, ("单位名称", "电话", "手机")), (2, ("甲", "1", "2"))])
    assert table.problems == (FieldProblem("contact_phone", "duplicate column"),)
