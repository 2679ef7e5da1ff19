"""Reading member lists from XLSX workbooks, including hostile ones."""

import io
import random
import struct
import tracemalloc
import zipfile
from datetime import date, datetime, time
from typing import Any

import pytest
from openpyxl import Workbook
from openpyxl.styles import PatternFill

from services.membership.imports.domain.columns import COLUMNS
from services.membership.imports.domain.member_list import CheckedRow, validate_member_rows
from shared.lists.cells import NumberedCells, non_blank_rows
from shared.lists.files.formats import XLSX, open_sheets
from shared.lists.limits import MAX_LINES, NO_WORKBOOK, TOO_LARGE, ListUnreadable
from shared.lists.table import find_table
from tests.support.membership.register import SECTORS
from tests.unit.membership.examples import ANOTHER_IDENTIFIER, IDENTIFIER
from tests.unit.membership.imports.workbook import (
    NAMESPACE,
    SHEET,
    renamed,
    sheet_of,
    with_parts,
    with_shared_strings,
    workbook,
    workbook_rows,
    xml_row,
)

KNOWN = {key: key for key in SECTORS}
TODAY = date(2026, 3, 10)
GOOD = ("甲公司", "A Co.", IDENTIFIER, "access_service", "张三", "a@b.example", "2005-03-09")
OTHER = ("乙公司", "B Co.", ANOTHER_IDENTIFIER, "product_maker", "李四", "b@b.example")

OTHER_ROW = (*OTHER, "2005-03-09")


def read(data: bytes) -> list[NumberedCells]:
    """All rows of a workbook."""
    return list(open_sheets(data, XLSX)[0].rows)


def check(data: bytes) -> list[CheckedRow]:
    """Parse a workbook and return its validated rows."""
    return list(
        validate_member_rows([find_table(list(non_blank_rows(workbook_rows(data))))], TODAY, KNOWN)
    )


def rejection_reason(data: bytes) -> str:
    """Assert that the file is rejected, and return the reason."""
    with pytest.raises(ListUnreadable) as refused:
        read(data)
    return refused.value.reason


def problems(*rows: Any) -> dict[int, list[str]]:
    """The problems of a list with these rows, by line."""
    checked = check(workbook(COLUMNS, *rows))
    return {row.line: [str(p) for p in row.problems] for row in checked if row.problems}


def test_rows_keep_their_numbers_and_are_as_wide_as_the_header() -> None:
    rows = read(workbook(COLUMNS, [], GOOD, ["只有名称"]))
    assert rows[0] == (1, list(COLUMNS))
    assert rows[2] == (3, list(GOOD))
    assert rows[3] == (4, ["只有名称", *[""] * 6])


@pytest.mark.parametrize(
    "day",
    [
        date(2005, 3, 9),
        datetime(2005, 3, 9, 13, 30),  # noqa: DTZ001 - spreadsheets have no time zones
        "2005-03-09",
        "2005/3/9",
        "2005年3月9日",
    ],
)
def test_date_is_read_from_a_date_cell_or_from_text(day: object) -> None:
    (row,) = check(workbook(COLUMNS, [*GOOD[:-1], day]))
    assert row.entry is not None
    assert row.entry.acceded_on == date(2005, 3, 9)


@pytest.mark.parametrize(
    ("identifier", "text"),
    [
        (911100006000373410, "identifier: a number, not text"),
        (9.11100006000373e17, "identifier: a number, not text"),
        (12345, "identifier: a number, not text"),
        (True, "identifier: true or false, not text"),
        ("#N/A", "identifier: a spreadsheet error"),
        (time(9, 30), "identifier: a number, not text"),
        (date(2005, 3, 9), "identifier: a date, not text"),
        ("091110000600037341", "identifier: check digit"),
        ("A" * 4096, "identifier: length"),
        (None, "identifier: missing"),
    ],
)
def test_an_identifier_must_be_text(identifier: object, text: str) -> None:
    """A spreadsheet number loses leading zeros and all digits after the fifteenth."""
    row = [*GOOD]
    assert problems([*row[:2], identifier, *row[3:]]) == {2: [text]}


def test_oversized_cell_invalidates_only_its_own_row() -> None:
    rows = [xml_row(1, *COLUMNS), xml_row(2, "名" * 40_000, *GOOD[1:]), xml_row(3, *GOOD)]
    crafted = with_parts(workbook(), {SHEET: sheet_of(rows)})
    checked = check(crafted)
    assert [[str(p) for p in row.problems] for row in checked] == [["a cell is too long"], []]
    assert problems(["名" * 4096, *GOOD[1:]]) == {2: ["legal_name_zh: longer than 200 characters"]}


def test_control_and_bidi_characters_are_reported() -> None:
    assert problems(["甲\u202e公司", *GOOD[1:]]) == {2: ["legal_name_zh: control characters"]}
    broken = with_parts(workbook(), {SHEET: sheet_of([xml_row(1, "&#1;")])})
    assert rejection_reason(broken) == NO_WORKBOOK


def test_a_formula_counts_as_its_stored_value() -> None:
    row = '<row r="1"><c t="str"><f>UPPER("a")</f><v>A</v></c><c><f>1+1</f></c></row>'
    crafted = with_parts(workbook(), {SHEET: sheet_of([row])})
    assert read(crafted) == [(1, ["A"])]
    assert problems(['="A"&" Co."', *GOOD[1:]]) == {2: ["legal_name_zh: missing"]}
    started = sheet_of([xml_row(1, *COLUMNS), xml_row(2, "=甲公司", *GOOD[1:])])
    (checked,) = check(with_parts(workbook(), {SHEET: started}))
    assert [str(p) for p in checked.problems] == [
        "legal_name_zh: starts like a spreadsheet formula"
    ]


def test_macros_are_ignored() -> None:
    with_macro = with_parts(workbook(["text"]), {"xl/vbaProject.bin": b"\0" * 1000})
    assert read(with_macro) == [(1, ["text"])]


@pytest.mark.parametrize(
    "name", ["xl/worksheets/Sheet1.XML", "xl/sheet1.xml", "xl/worksheets/a/b.xml", "xl/list.data"]
)
def test_all_rows_of_a_sheet_are_read_under_any_part_name(name: str) -> None:

    def shaped(book: Workbook) -> None:
        book.create_sheet("b").append(["one row"])

    rows = [[f"row {n}"] for n in range(100)]
    data = renamed(workbook(*rows, shaped=shaped), SHEET, name)
    assert read(data) == [(n, row) for n, row in enumerate(rows, start=1)]


@pytest.mark.slow
def test_a_large_image_in_the_workbook_is_ignored() -> None:
    logo = bytes(random.Random(1).choices(range(256), k=5_000_000))
    assert read(with_parts(workbook(GOOD), {"xl/media/logo.png": logo})) == [(1, list(GOOD))]


def test_formatted_blank_rows_and_columns_after_the_list_are_ignored() -> None:

    def shaped(book: Workbook) -> None:
        assert book.active is not None
        for row in range(1, 40):
            for column in range(1, 30):
                book.active.cell(row, column).fill = PatternFill("solid", fgColor="FFFF00")

    data = workbook(COLUMNS, GOOD, shaped=shaped)
    assert read(data) == [(1, list(COLUMNS)), (2, list(GOOD))]


@pytest.mark.soak
def test_a_million_formatted_blank_rows_are_ignored() -> None:
    blank = (f'<row r="{n}" s="1" customFormat="1"/>' for n in range(3, 1_048_577))
    rows = [xml_row(1, *COLUMNS), xml_row(2, *GOOD), *blank]
    sheet = sheet_of(rows, before='<dimension ref="A1:G1048576"/>')
    data = with_parts(workbook(), {SHEET: sheet})
    assert read(data) == [(1, list(COLUMNS)), (2, list(GOOD))]


@pytest.mark.parametrize("size", ["A1:XFD1048576", "A1:A1"])
def test_the_declared_dimensions_of_a_sheet_are_ignored(size: str) -> None:
    sheet = sheet_of([xml_row(1, "a", "b"), xml_row(2, "c")], before=f'<dimension ref="{size}"/>')
    assert read(with_parts(workbook(), {SHEET: sheet})) == [(1, ["a", "b"]), (2, ["c", ""])]


@pytest.mark.parametrize(
    ("rows", "why"),
    [
        ([xml_row(10**12, "x")], f"more than {MAX_LINES} rows"),
        ([xml_row(MAX_LINES + 1, "x")], f"more than {MAX_LINES} rows"),
        (['<row r="1">', "<c/>" * 60_000, "</row>"], TOO_LARGE),
        (["<row/>"] * 1_048_577, TOO_LARGE),
        ([xml_row(2, "x"), xml_row(1, "y")], NO_WORKBOOK),
        ([xml_row(1, "x"), xml_row(1, "y")], NO_WORKBOOK),
        (['<row r="x"/>'], NO_WORKBOOK),
        (['<row r="1"><c t="s"><v>99</v></c></row>'], NO_WORKBOOK),
        (['<row r="1"><c><v>x</v></c></row>'], NO_WORKBOOK),
    ],
)
def test_a_malformed_or_oversized_sheet_is_refused(rows: list[str], why: str) -> None:
    assert rejection_reason(with_parts(workbook(), {SHEET: sheet_of(rows)})) == why


LONG = "".join(random.Random(1).choices("abcdefghij", k=100_000)) * 12


@pytest.mark.parametrize(
    "xml",
    [
        lambda: f"<si><t>{LONG}</t></si>",
        lambda: f'<si a="{LONG}"><t>a</t></si>',
        lambda: f"<!--{LONG}--><si><t>a</t></si>",
        lambda: "".join(f"<si><t>{LONG[n : n + 100]}</t></si>" for n in range(300_000)),
    ],
    ids=["long text", "long attribute", "long comment", "many texts"],
)
@pytest.mark.slow
def test_oversized_shared_strings_are_refused(xml) -> None:
    strings = f'<sst xmlns="{NAMESPACE}">{xml()}</sst>'.encode()
    assert rejection_reason(with_shared_strings(workbook(GOOD), strings)) == TOO_LARGE


def test_oversized_styles_part_is_rejected() -> None:
    styles = b"<styleSheet>" + b"<row/>" * 250_000 + b"</styleSheet>"
    assert rejection_reason(with_parts(workbook(GOOD), {"xl/styles.xml": styles})) == TOO_LARGE


def test_a_large_sheet_that_is_referenced_a_thousand_times_is_refused() -> None:
    data = workbook(GOOD)
    with zipfile.ZipFile(io.BytesIO(data)) as archive:
        book = archive.read("xl/workbook.xml").decode()
    sheet = book[book.index("<sheet ") : book.index("</sheets>")]
    crafted = {
        "xl/workbook.xml": book.replace(sheet, sheet * 1_000).encode(),
        SHEET: sheet_of([xml_row(1, "a")], after=" " * 900_000),
    }
    assert rejection_reason(with_parts(data, crafted)) == TOO_LARGE


def test_columns_far_to_the_right_are_not_read() -> None:
    row = '<row r="1"><c r="A1" t="str"><v>a</v></c><c r="XFD1" t="str"><v>z</v></c></row>'
    assert read(with_parts(workbook(), {SHEET: sheet_of([row])})) == [(1, ["a"])]


@pytest.mark.parametrize(
    "data",
    [
        b"",
        b"PK\x03\x04",
        b"legal_name_zh,legal_name_en\n",
        b"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1" + b"\0" * 600,  # an encrypted Excel file
        workbook(GOOD)[:-40],
        with_parts(workbook(GOOD), {"[Content_Types].xml": b"<x/>"}),
        with_parts(workbook(GOOD), {"xl/workbook.xml": b"<"}),
    ],
)
def test_a_file_that_is_not_a_workbook_is_refused(data: bytes) -> None:
    assert rejection_reason(data) == NO_WORKBOOK


def _entities(sheet: bool) -> bytes:
    laughs = "".join(f'<!ENTITY l{n} "{f"&l{n - 1};" * 10}">' for n in range(1, 9))
    bomb = f'<!DOCTYPE x [<!ENTITY l0 "lol">{laughs}]>'.encode()
    if sheet:
        return with_parts(workbook(), {SHEET: bomb + sheet_of([xml_row(1, "&l8;")])})
    return with_parts(workbook(), {"docProps/core.xml": bomb + b"<x>&l8;</x>"})


@pytest.mark.parametrize("sheet", [True, False])
def test_xml_entities_are_refused(sheet: bool) -> None:
    assert rejection_reason(_entities(sheet)) == NO_WORKBOOK


@pytest.mark.parametrize(
    "parts",
    [
        lambda: {SHEET: sheet_of([xml_row(1, "a" * 30_000_000)])},
        lambda: {SHEET: b" " * 300_000_000},
        lambda: {"xl/theme/theme1.xml": bytes(range(256)) * 20_000},
        lambda: {f"xl/media/{n}.png": b"" for n in range(1_001)},
    ],
    ids=["compression ratio", "total size", "another part", "number of parts"],
)
@pytest.mark.slow
def test_a_zip_bomb_is_refused_before_it_is_unpacked(parts) -> None:
    data = with_parts(workbook(GOOD), parts())
    tracemalloc.start()
    assert rejection_reason(data) == TOO_LARGE
    _, most = tracemalloc.get_traced_memory()
    tracemalloc.stop()
    assert most < 4 * 1024 * 1024


def test_a_part_larger_than_its_declared_size_is_refused() -> None:
    data = bytearray(with_parts(workbook(), {SHEET: sheet_of([xml_row(1, "a" * 5_000_000)])}))
    with zipfile.ZipFile(io.BytesIO(data)) as archive:
        (real,) = (i.file_size for i in archive.infolist() if i.filename == SHEET)
    assert data.count(struct.pack("<L", real)) >= 1
    lying = bytes(data).replace(struct.pack("<L", real), struct.pack("<L", 1000))
    assert rejection_reason(lying) == NO_WORKBOOK


def test_number_outside_the_date_range_stays_a_number() -> None:
    row = [xml_row(1, *COLUMNS), f'<row r="2"><c s="1"><v>{10**9}</v></c></row>']

    def shaped(book: Workbook) -> None:
        assert book.active is not None
        book.active.append([date(2005, 3, 9)])

    data = with_parts(workbook(shaped=shaped), {SHEET: sheet_of(row)})
    assert read(data)[1][1] == [10**9, *[""] * 6]
