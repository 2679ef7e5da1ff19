"""Parsing the cell values of an imported member list."""

from datetime import date

import pytest

from services.membership.members.domain.cells import GARBLED, cell_text
from shared.kernel.problem import FieldProblem
from shared.lists.cells import Cell, NotText, unescape_cell
from shared.lists.columns import parse_sectors
from shared.lists.dates import parse_cell_date

DAY = date(2014, 8, 21)


@pytest.mark.parametrize(
    "text",
    [
        *("2014-08-21", "2014/8/21", "2014.8.21", "20140821", "2014 8 21", "２０１４－８－２１"),
        *("2014年8月21日", "2014 年 08 月 21 号", "二〇一四年八月二十一日", "2014年8月21"),
        *("2014/8/21 0:00", "2014-08-21 00:00:00", "2014-08-21T00:00:00Z", "2014-08-21 9:30"),
        *("21 August 2014", "Aug 21, 2014", "21-Aug-2014", "August 21st 2014", "21/08/2014"),
        *("8/21/2014", "21.8.2014"),
    ],
)
def test_unambiguous_date_formats_are_parsed(text: str) -> None:
    assert parse_cell_date(text) == DAY


@pytest.mark.parametrize(
    "text",
    [
        *("", "2014", "2014-08", "2014年8月", "3/9/2005", "14-8-21", "21-Aug-14", "2014-02-30"),
        *("41872", "2014-08-21 or 22", "8 Augustus 2014", "1 May 2 2014", "201408211"),
    ],
)
def test_ambiguous_or_invalid_dates_are_not_parsed(text: str) -> None:
    assert parse_cell_date(text) is None


def test_tens_in_chinese_numerals_are_read() -> None:
    assert parse_cell_date("二〇二〇年十月十日") == date(2020, 10, 10)
    assert parse_cell_date("二〇二〇年十二月三十日") == date(2020, 12, 30)


@pytest.mark.parametrize(
    ("cell", "text"),
    [
        ('="91110108DNA1THJP8K"', "91110108DNA1THJP8K"),
        ("'91110108K5R90PAM39", "91110108K5R90PAM39"),
        ("'+86 10 1234", "+86 10 1234"),
        ("\u200b 甲公司\xa0", "甲公司"),
        ("'t Hooft Ltd.", "'t Hooft Ltd."),
        ('="A"&"B"', '="A"&"B"'),
        ("'", "'"),
    ],
)
def test_spreadsheet_escaping_is_stripped_from_text(cell: str, text: str) -> None:
    assert unescape_cell(cell) == text


@pytest.mark.parametrize(
    ("column", "cell", "text"),
    [
        ("acceded_on", 20140821, "20140821"),
        ("acceded_on", DAY, "2014-08-21"),
        ("contact_phone", 13800138000, "13800138000"),
        ("contact_phone", 1062345678, FieldProblem("contact_phone", NotText.NUMBER.value)),
        ("identifier", 91110108, FieldProblem("identifier", NotText.NUMBER.value)),
        ("group", DAY, FieldProblem("group", NotText.DAY.value)),
        ("group", NotText.FAULT, FieldProblem("group", NotText.FAULT.value)),
    ],
)
def test_numeric_cell_is_accepted_only_if_no_digits_can_have_been_lost(
    column: str, cell: Cell, text: str | FieldProblem
) -> None:
    """Stored as a number, the phone number 010 6234 5678 loses its leading zero."""
    assert cell_text(column, cell) == text


@pytest.mark.parametrize(
    "text", ["接入服务、Access  makers", "接入服务,b", "接入服务;b", "a b", "A / B", "a\nb"]
)
def test_sectors_are_split_on_all_common_separators(text: str) -> None:
    known = {"a": "a", "接入服务": "a", "b": "b", "accessmakers": "b"}
    assert parse_sectors(text, known) == ("a", "b")
    assert parse_sectors(f"{text};c", known) is None


@pytest.mark.parametrize(
    "text",
    ["接入服务、科研、教育和服务", "科研、教育和服务，接入服务", "科研、教育和服务;接入服务、"],
)
def test_a_sector_whose_name_has_a_separator_is_not_split(text: str) -> None:
    known = {"接入服务": "a", "科研、教育和服务": "b", "科研": "c"}
    assert parse_sectors(text, known) == ("a", "b")


@pytest.mark.parametrize("encoding", ["gb18030", "cp1252"])
@pytest.mark.parametrize("name", ["张磊", "北京澄岚网络科技有限公司", "欧阳明月"])
def test_garbled_names_are_rejected(name: str, encoding: str) -> None:
    """Excel and LibreOffice open a CSV file that has no byte order mark in the locale's default encoding."""
    garbled = name.encode().decode(encoding, "replace")
    assert cell_text("legal_name_zh", garbled) == FieldProblem("legal_name_zh", GARBLED)
    assert cell_text("legal_name_zh", name) == name


@pytest.mark.parametrize(
    "name", ["联通", "Müller & Söhne", "鑫淼", "São Paulo – Ações", "龘龘龘", "株式会社テスト"]
)
def test_unusual_names_are_not_taken_for_garbled_ones(name: str) -> None:
    assert cell_text("legal_name_zh", name) == name
