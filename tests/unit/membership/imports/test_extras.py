"""Importing member lists that have custom columns or missing values."""

from collections.abc import Sequence
from datetime import date

import pytest

from services.membership.imports.domain.columns import Table, found_table
from services.membership.imports.domain.extras import extras_in, with_extras
from services.membership.imports.domain.list_problems import explained
from services.membership.imports.domain.member_list import checked_rows, differences
from services.membership.members.domain.cells import Cell, NotText
from services.membership.members.domain.extras import is_own_name
from services.membership.register.domain.particulars import Particulars, ParticularsRow, changed
from services.membership.register.errors import ParticularsNotValid, Problem

TODAY, CODE = date(2026, 3, 10), "91110108QTY458N227"


def table(*rows: Sequence[Cell]) -> Table:
    return with_extras(found_table(list(enumerate(rows, start=1))))


def test_a_second_column_of_a_kind_keeps_its_name_but_a_second_identifier_is_refused() -> None:
    found = table(
        ["单位名称", "电话", "手机", "联系人", "联络员", "微信", "微信", "=1", "信用代码"]
    )
    assert found.extras == ["手机", "contact_person", "联络员", "微信", "微信 2"]
    assert (found.problems, found.left_out(set(found.meanings) - {""})) == ((), ["=1"])
    assert table(["单位名称", "信用代码", "税号"]).problems


def test_only_a_download_loses_the_columns_that_no_list_changes() -> None:
    assert table(["单位名称", "信用代码", "status"]).extras == ["status"]
    assert table(["单位名称", "id", "version", "status", "无法联系"]).extras == []


def test_a_download_without_contacts_does_not_take_a_column_of_the_office_for_them() -> None:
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
def test_an_extra_is_what_a_person_reads_in_the_cell(cell: Cell, text: str) -> None:
    assert extras_in({"x": cell, "identifier": CODE}) == ({"x": text}, [])


@pytest.mark.parametrize("cell", [NotText.NUMBER, "6.22E+18", 'a"\nb', "x" * 20_001], ids=type)
def test_a_cell_that_has_lost_something_is_refused_in_words_with_its_column(cell: Cell) -> None:
    _, (problem,) = extras_in({"账号: 旧": cell})
    column, text = explained(str(problem))
    assert (column, text.zh.isascii()) == ("账号: 旧", False)


def test_a_column_of_the_office_cannot_have_a_name_that_an_import_would_refuse() -> None:
    names = ("微信", "手机", "公司名称", "remark", "=1")
    assert [name for name in names if is_own_name(name)] == ["微信", "手机"]


def test_what_is_given_for_all_fills_only_the_gaps() -> None:
    rows = table(["单位名称", "信用代码", "行业", "邮箱"], ["甲公司", CODE, "b", "无"])
    for_all = {"sectors": "a", "acceded_on": "2020-01-02"}
    (row,) = checked_rows(rows, TODAY, {"a": "a", "b": "b"}, for_all=for_all)
    assert row.entry
    assert row.entry.particulars == Particulars("甲公司", "甲公司", ("b",), "", "")
    assert row.entry.acceded_on == date(2020, 1, 2)


def test_gaps_do_not_contradict_the_register_when_the_list_comes_again() -> None:
    (row,) = checked_rows(table(["单位名称", "信用代码"], ["甲公司", CODE]), TODAY, {})
    assert row.entry
    assert row.entry.acceded_on == TODAY
    known = Particulars("甲公司", "甲公司", ("a",), "张磊", "a@unit.example")
    assert differences(row.entry, date(2025, 1, 1), known) == []


def test_one_gap_is_filled_without_the_others_and_does_not_come_back() -> None:
    history = [ParticularsRow(TODAY, 1, Particulars("甲", "甲", (), "", ""))]
    address = {"contact_email": "a@unit.example"}
    history = changed(history, address, valid_from=TODAY, today=TODAY, register_version=2)
    with pytest.raises(ParticularsNotValid) as refusal:
        changed(history, {"contact_email": ""}, valid_from=TODAY, today=TODAY, register_version=3)
    assert refusal.value.problems == (Problem("contact_email", "missing"),)
