"""Importing member lists that have custom columns or missing values."""

from collections.abc import Sequence
from datetime import date

import pytest

from services.membership.imports.domain.extras import read_extra_cells, with_extras
from services.membership.imports.domain.list_problems import explain_problem
from services.membership.imports.domain.member_list import (
    differences_from_register,
    validate_member_rows,
)
from services.membership.members.domain.extras import is_valid_custom_column
from services.membership.register.domain.particulars import (
    Particulars,
    ParticularsRow,
    history_with_changes,
)
from services.membership.register.errors import ParticularsNotValid
from shared.kernel.problem import FieldProblem
from shared.lists.cells import Cell, NotText
from shared.lists.table import ListTable, find_table

TODAY, CODE = date(2026, 3, 10), "91110108QTY458N227"


def table(*rows: Sequence[Cell]) -> ListTable:
    return with_extras(find_table(list(enumerate(rows, start=1))))


def test_duplicate_columns_become_extras_but_a_duplicate_identifier_is_rejected() -> None:
    found = table(
        ["单位名称", "电话", "手机", "联系人", "联络员", "微信", "微信", "=1", "信用代码"]
    )
    assert found.extras == ["手机", "contact_person", "联络员", "微信", "微信 2"]
    assert (found.problems, found.ignored_columns(set(found.meanings) - {""})) == ((), ["=1"])
    assert table(["单位名称", "信用代码", "税号"]).problems


def test_read_only_columns_are_dropped_only_from_exported_lists() -> None:
    assert table(["单位名称", "信用代码", "status"]).extras == ["status"]
    assert table(["单位名称", "id", "version", "status", "无法联系"]).extras == []


def test_custom_column_in_an_export_is_not_mistaken_for_a_contact_column() -> None:
    assert table(["单位名称", "集团", "手机", "id", "version"]).extras == ["手机"]


@pytest.mark.parametrize(
    ("cell", "text"),
    [
        (500.5, "500.5"),
        (100080, "100080"),
        (TODAY, "2026-03-10"),
        ('27"', '27"'),
        ("a\r\nb", "a\nb"),
    ],
)
def test_extra_field_contains_the_displayed_text_of_the_cell(cell: Cell, text: str) -> None:
    assert read_extra_cells({"x": cell, "identifier": CODE}) == ({"x": text}, [])


@pytest.mark.parametrize("cell", [NotText.NUMBER, "6.22E+18", 'a"\nb', "x" * 20_001], ids=type)
def test_invalid_extra_cell_is_reported_with_its_column_and_a_translated_message(
    cell: Cell,
) -> None:
    _, (problem,) = read_extra_cells({"账号: 旧": cell})
    column, text = explain_problem(str(problem))
    assert (column, text.zh.isascii()) == ("账号: 旧", False)


def test_custom_column_name_must_be_importable() -> None:
    names = ("微信", "手机", "公司名称", "remark", "=1")
    assert [name for name in names if is_valid_custom_column(name)] == ["微信", "手机"]


def test_default_values_fill_only_missing_fields() -> None:
    rows = table(["单位名称", "信用代码", "行业", "邮箱"], ["甲公司", CODE, "b", "无"])
    for_all = {"sectors": "a", "acceded_on": "2020-01-02"}
    (row,) = validate_member_rows([rows], TODAY, {"a": "a", "b": "b"}, for_all=for_all)
    assert row.entry
    assert row.entry.particulars == Particulars("甲公司", "甲公司", ("b",), "", "")
    assert row.entry.acceded_on == date(2020, 1, 2)


def test_missing_values_do_not_conflict_with_the_register_on_reimport() -> None:
    (row,) = validate_member_rows([table(["单位名称", "信用代码"], ["甲公司", CODE])], TODAY, {})
    assert row.entry
    assert row.entry.acceded_on == TODAY
    known = Particulars("甲公司", "甲公司", ("a",), "张磊", "a@unit.example")
    assert differences_from_register(row.entry, date(2025, 1, 1), known) == []


def test_missing_field_can_be_filled_alone_but_not_cleared_again() -> None:
    history = [ParticularsRow(TODAY, 1, Particulars("甲", "甲", (), "", ""))]
    address = {"contact_email": "a@unit.example"}
    history = history_with_changes(
        history, address, valid_from=TODAY, today=TODAY, register_version=2
    )
    with pytest.raises(ParticularsNotValid) as refusal:
        history_with_changes(
            history, {"contact_email": ""}, valid_from=TODAY, today=TODAY, register_version=3
        )
    assert refusal.value.problems == (FieldProblem("contact_email", "missing"),)
