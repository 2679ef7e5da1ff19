"""Importing workbooks with non-member rows, merged cells and numeric dates."""

from collections.abc import Sequence
from datetime import date
from typing import Any

import pytest
from openpyxl import Workbook

from services.membership.imports.domain.member_list import ListEntry, validate_member_rows
from shared.lists.cells import non_blank_rows
from shared.lists.dates import parse_cell_date
from shared.lists.table import MAX_NOTES, ListTable, find_table
from tests.support.data import read_data_file
from tests.unit.membership.examples import ANOTHER_IDENTIFIER, IDENTIFIER
from tests.unit.membership.imports.workbook import workbook, workbook_rows

HEADER = ("单位名称", "信用代码", "行业", "法人", "邮箱", "入会日期")
ONE = ("甲公司", IDENTIFIER, "应用服务", "张磊", "a@unit.example", date(2014, 8, 21))
OTHER = ("乙公司", ANOTHER_IDENTIFIER, *ONE[2:])


def table_of(data: bytes) -> ListTable:
    return find_table(list(non_blank_rows(workbook_rows(data))))


def sheet(*rows: Sequence[Any], merged: str = "", days: str = "") -> ListTable:
    def shaped(book: Workbook) -> None:
        for cells in merged.split():
            book.worksheets[0].merge_cells(cells)
        for cell in days.split():
            book.worksheets[0][cell].number_format = "yyyy-mm-dd"

    return table_of(workbook(*rows, shaped=shaped))


def entries(table: ListTable) -> list[ListEntry]:
    rows = list(
        validate_member_rows([table], date(2026, 12, 1), {"应用服务": "a", "接入服务": "b"})
    )
    assert [row.problems for row in rows if row.problems] == []
    return [row.entry for row in rows if row.entry]


def test_footer_rows_are_skipped_and_reported_with_their_text() -> None:
    table = table_of(read_data_file("lists/notes-at-end.xlsx"))
    assert len(entries(table)) == 2
    assert table.notes == [
        "4: 合计 2",
        "5: 注：以上名单截至2026年12月。",
        "7: 制表人：李敏 审核人：王芳",
    ]


def test_a_name_on_two_lines_is_one_name() -> None:
    (entry,) = entries(table_of(read_data_file("lists/name-on-two-lines.xlsx")))
    assert entry.particulars.legal_name_zh == "广州示例信息技术股份有限公司"


def test_title_and_header_repeated_on_each_page_are_skipped() -> None:
    page = [("我们的伙伴",), HEADER, ONE]
    table = find_table(list(enumerate(page * 100, start=1)))
    assert (table.count, len(table.notes), table.notes[0]) == (100, 199, "1: 我们的伙伴")
    endless = find_table(list(enumerate([HEADER] * (MAX_NOTES + 2), start=1)))
    assert endless.count == 1


def test_repeated_header_in_a_different_order_is_not_skipped() -> None:
    assert sheet(HEADER, ONE, HEADER[::-1], OTHER[::-1]).count == 3


def test_merged_cell_applies_to_all_its_rows() -> None:
    table = sheet(HEADER, ["长三角"], ONE, ["小计", 1], OTHER, merged="A2:F2 C3:C5 F3:F5")
    assert [(e.particulars.sectors, e.acceded_on) for e in entries(table)] == [(("a",), ONE[5])] * 2
    assert table.notes[0] == "2: 长三角"


def test_a_unit_over_two_rows_is_one_unit_with_both_sectors() -> None:
    table = sheet(HEADER, ONE, ["", "", "接入服务", "", "b@unit.example"], merged="A2:A3 B2:B3")
    (entry,) = entries(table)
    assert (entry.particulars.sectors, table.notes) == (("a", "b"), ["3: 接入服务 b@unit.example"])


def test_two_units_sharing_a_merged_identifier_cell_are_an_error() -> None:
    table = sheet(HEADER, ONE, OTHER, merged="B2:B3")
    rows = validate_member_rows([table], date(2026, 12, 1), {"应用服务": "a"})
    assert ([bool(row.problems) for row in rows], table.notes) == ([False, True], [])


def test_header_can_span_two_rows() -> None:
    upper = (*HEADER[:3], "法定代表人", "联系方式", "", "入会日期")
    lower = ("", "", "", "姓名", "邮箱", "电话")
    table = sheet(upper, lower, (*ONE[:5], "010-62345678", ONE[5]), merged="A1:A2 E1:F1")
    assert entries(table)[0].particulars.contact_phone == "010-62345678"


@pytest.mark.parametrize("days", ["", "F2"])
def test_eight_digit_number_is_parsed_as_a_date_in_any_cell_format(days: str) -> None:
    (entry,) = entries(sheet(HEADER, (*ONE[:5], 20140821), days=days))
    assert entry.acceded_on == ONE[5]


@pytest.mark.parametrize(
    "text", ["2014\u201108\u201121", "\u200e2014\u200e/\u200e8/21", "2014\xad08\xad21", "2014 0821"]
)
def test_pasted_date_with_special_characters_is_parsed(text: str) -> None:
    assert parse_cell_date(text) == ONE[5]
