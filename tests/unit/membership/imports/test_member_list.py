"""Reading member lists."""

import codecs
import json
from collections.abc import Iterator
from datetime import date

import pytest

from services.membership.imports.domain.columns import COLUMNS
from services.membership.imports.domain.member_list import CheckedRow, validate_member_rows
from shared.kernel.problem import FieldProblem
from shared.lists.cells import STRAY_QUOTE, Cell, NotText, non_blank_rows
from shared.lists.csv_files import csv_sheet
from shared.lists.encodings import UNCLEAR_ENCODING
from shared.lists.limits import MAX_COLUMNS, MAX_LINES, ListUnreadable
from shared.lists.table import find_table
from tests.support.data import DATA
from tests.support.membership.list_context import KNOWN_SECTORS, TODAY
from tests.unit.membership.examples import ANOTHER_IDENTIFIER, IDENTIFIER

HEADER = ",".join(COLUMNS)
GOOD = f"甲公司,A Co.,{IDENTIFIER},access_service,张三,a@b.example,2005-03-09"
OTHER = f"乙公司,B Co.,{ANOTHER_IDENTIFIER},product_maker,李四,b@b.example,2005-03-09"


def read_member_list(data: bytes) -> Iterator[CheckedRow]:
    """The checked rows of a CSV file."""
    return validate_member_rows(
        [find_table(list(non_blank_rows(csv_sheet(data).rows)))], TODAY, KNOWN_SECTORS
    )


def read(*lines: str, encoding: str = "utf-8") -> list[CheckedRow]:
    """The checked rows of a file with these lines."""
    return list(read_member_list("\r\n".join(lines).encode(encoding)))


def problems(*lines: str) -> dict[int, list[str]]:
    """The problems of a file with these lines, by line."""
    return {row.line: [str(p) for p in row.problems] for row in read(*lines) if row.problems}


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "gb18030"])
def test_a_list_can_be_utf8_with_or_without_byte_order_mark_or_gb18030(encoding: str) -> None:
    (row,) = read(HEADER, GOOD, encoding=encoding)
    assert row.entry is not None
    assert row.entry.identifier == IDENTIFIER
    assert row.entry.particulars.legal_name_zh == "甲公司"
    assert row.entry.particulars.sectors == ("access_service",)
    assert row.entry.acceded_on == date(2005, 3, 9)


@pytest.mark.parametrize("data", [b"\xff\xfe\x31", "单位名称".encode("utf-32"), b"\x80"])
def test_an_unknown_encoding_is_refused(data: bytes) -> None:
    with pytest.raises(ListUnreadable) as refusal:
        list(read_member_list(data))
    assert refusal.value.reason == UNCLEAR_ENCODING


def test_columns_can_be_in_any_order() -> None:
    backwards = ",".join(reversed(GOOD.split(",")))
    (row,) = read(",".join(reversed(COLUMNS)), backwards)
    assert row.entry is not None
    assert row.entry.identifier == IDENTIFIER


@pytest.mark.parametrize(
    ("header", "text"),
    [
        (HEADER.replace("identifier,", ""), ["identifier: missing column"]),
        (HEADER + ",identifier", ["identifier: duplicate column"]),
        (HEADER.replace("sectors", "Branche"), ["sectors: missing column"]),
    ],
)
def test_missing_and_duplicate_columns_are_reported_on_the_header_line(
    header: str, text: list[str]
) -> None:
    assert problems(header, GOOD) == {1: text}


@pytest.mark.parametrize("lines", [[""], ["", "  ", ""], [HEADER], [HEADER, "", ",,,,,,"]])
def test_empty_list_is_reported_on_line_one(lines: list[str]) -> None:
    assert problems(*lines) == {1: ["no rows"]}


@pytest.mark.parametrize(
    "day", ["2026-03-10", "2026-3-10", "2026/3/10", "2026年3月10日", "２０２６/３/１０"]
)
def test_date_can_be_written_in_several_formats(day: str) -> None:
    (row,) = read(HEADER, GOOD.replace("2005-03-09", day))
    assert row.entry is not None
    assert row.entry.acceded_on == TODAY


@pytest.mark.parametrize("separator", [";", "；", " ; "])
def test_sectors_are_separated_by_semicolons(separator: str) -> None:
    both = f"product_maker{separator}access_service"
    (row,) = read(HEADER, GOOD.replace("access_service", both))
    assert row.entry is not None
    assert row.entry.particulars.sectors == ("access_service", "product_maker")


def test_a_sector_can_be_written_by_its_name() -> None:
    line = GOOD.replace("access_service", "Internet Access")
    known = {"internetaccess": "access_service"}
    rows = list(csv_sheet(f"{HEADER}\n{line}\n".encode()).rows)
    (row,) = validate_member_rows([find_table(rows)], TODAY, known)
    assert row.entry is not None
    assert row.entry.particulars.sectors == ("access_service",)


@pytest.mark.parametrize(
    ("right", "wrong", "text"),
    [
        (IDENTIFIER, "911100006000373418", "identifier: check digit"),
        (IDENTIFIER, "9111", "identifier: length"),
        (IDENTIFIER, "", "identifier: missing"),
        ("甲公司", "", "legal_name_zh: missing"),
        ("甲公司", "=1+1", "legal_name_zh: starts like a spreadsheet formula"),
        ("A Co.", "A" * 201, "legal_name_en: longer than 200 characters"),
        ("access_service", "telepathy", "sectors: unknown value"),
        ("access_service", ";", "sectors: missing"),
        ("张三", "", "legal_representative: missing"),
        ("a@b.example", "not-an-address", "contact_email: not an address"),
        ("2005-03-09", "2003-02-30", "acceded_on: no such day"),
        ("2005-03-09", "03/09/2005", "acceded_on: no such day"),
        ("2005-03-09", "2026-03-11", "acceded_on: in the future"),
        ("2005-03-09", "", "acceded_on: missing"),
        (",2005-03-09", "", "too few columns"),
        ("2005-03-09", "2005-03-09,x", "too many columns"),
    ],
)
def test_each_problem_of_a_row_is_reported(right: str, wrong: str, text: str) -> None:
    assert problems(HEADER, OTHER, GOOD.replace(right, wrong)) == {3: [text]}


@pytest.mark.parametrize(
    ("listed", "again", "text"),
    [
        ("911100006000373418", "911100006000373418", None),
        ("911100006000373418", "9111 0000 6000 3734 18", None),
        ("911100006000373418", "", "identifier: check digit"),
        ("911100006000373418", "yes", "identifier: check digit"),
        ("9111", "9111", "identifier: length"),
    ],
)
def test_a_wrong_check_digit_is_confirmed_by_repeating_the_identifier(
    listed: str, again: str, text: str | None
) -> None:
    (row,) = read(f"{HEADER},确认统一社会信用代码", f"{GOOD.replace(IDENTIFIER, listed)},{again}")
    assert [str(problem) for problem in row.problems] == ([text] if text else [])
    assert (row.entry and row.entry.identifier) == (None if text else listed)


def test_all_problems_of_a_row_are_reported_together() -> None:
    assert problems(HEADER, ",,x,x,x,x,x") == {
        2: [
            "sectors: unknown value",
            "legal_name_zh: missing",
            "legal_name_en: missing",
            "contact_email: not an address",
            "identifier: length",
            "acceded_on: no such day",
        ]
    }


def test_a_legal_entity_can_be_in_the_list_only_once() -> None:
    lower = GOOD.replace(IDENTIFIER, IDENTIFIER.lower())
    assert problems(HEADER, "", GOOD, OTHER, lower) == {
        5: ["identifier: twice in the file, first on line 3"]
    }


def test_a_row_is_reported_under_the_line_on_which_it_starts() -> None:
    """Quoted cells can contain line breaks, and blank lines count."""
    spanning = GOOD.replace("A Co.", '"A\nCo."')
    assert problems(
        HEADER, spanning.replace("张三", ""), "", OTHER.replace("b@b.example", "b")
    ) == {
        2: ["legal_representative: missing"],
        5: ["contact_email: not an address"],
    }


def test_a_missing_closing_quote_is_reported_for_the_row_where_it_starts() -> None:
    assert problems(HEADER, OTHER, f'"{GOOD}', OTHER) == {3: [STRAY_QUOTE]}
    assert problems(HEADER, OTHER, f'"{GOOD}', "x" * 140_000) == {3: ["a cell is too long"]}


def test_a_stray_quotation_mark_never_mixes_two_names() -> None:
    """The English name contains a comma, so the malformed row would still have the right number of columns."""
    quoted = GOOD.replace("A Co.", '"A Co., Ltd."')
    assert problems(HEADER, OTHER, f'"{quoted}') == {3: [STRAY_QUOTE]}
    assert problems(HEADER, GOOD.replace("甲公司", '甲公司"')) == {
        2: [f"legal_name_zh: {STRAY_QUOTE}"]
    }
    assert not problems(HEADER, GOOD.replace("A Co.", 'The "A" Co.'))


@pytest.mark.parametrize(
    ("encoding", "name"),
    [
        ("cp950", "臺北澄嵐網絡科技有限公司"),
        ("cp950", "香港電訊有限公司"),
        ("cp1252", "Crédit Agricole"),
        ("cp1252", "Müller & Söhne"),
    ],
)
def test_names_in_another_encoding_are_refused_instead_of_garbled(encoding: str, name: str) -> None:
    row = GOOD.replace("甲公司", name).replace("张三", "A. B.")
    with pytest.raises(ListUnreadable) as refusal:
        read(HEADER, row, encoding=encoding)
    assert refusal.value.reason == UNCLEAR_ENCODING
    for readable in ("utf-8", "gb18030"):
        (read_row,) = read(HEADER, GOOD.replace("甲公司", f"{name}有限公司"), encoding=readable)
        assert read_row.entry


def test_invisible_characters_are_stripped_from_all_cells() -> None:
    copied = GOOD.replace("甲", "\u200b甲\u2060").replace("A Co.", "\ufeffA\xa0Co.")
    (row,) = read(f"\u200b{HEADER}", copied.replace(IDENTIFIER, f"{IDENTIFIER}\u200b"))
    assert row.entry is not None
    assert row.entry.identifier == IDENTIFIER
    particulars = row.entry.particulars
    assert (particulars.legal_name_zh, particulars.legal_name_en) == ("甲公司", "A Co.")


@pytest.mark.soak
def test_a_list_with_content_after_the_last_allowed_line_is_refused() -> None:
    longest = [HEADER, *["a"] * (MAX_LINES - 1), "", " "]
    assert len(read(*longest)) == MAX_LINES - 1
    with pytest.raises(ListUnreadable) as refusal:
        read(*longest[:-1], "a")
    assert refusal.value.reason == f"more than {MAX_LINES} rows"


def test_a_row_with_too_many_columns_is_reported_without_keeping_all_cells() -> None:
    wide = f"{OTHER}{',' * 1_000}x"
    assert problems(HEADER, GOOD, wide) == {3: ["too many columns"]}
    assert [len(cells or ()) for _, cells in csv_sheet(wide.encode()).rows] == [MAX_COLUMNS]
    assert problems(HEADER, "," * 200_000, GOOD) == {2: ["a cell is too long"]}
    many = '"\n",' * 100_000
    assert problems(HEADER, many, GOOD) == {2: ["a cell is too long"]}


@pytest.mark.parametrize(
    ("column", "cell", "text"),
    [
        ("identifier", NotText.NUMBER, "identifier: a number, not text"),
        ("legal_name_zh", NotText.FAULT, "legal_name_zh: a spreadsheet error"),
        ("legal_name_en", NotText.TRUTH, "legal_name_en: true or false, not text"),
        ("legal_representative", TODAY, "legal_representative: a date, not text"),
        ("acceded_on", NotText.NUMBER, "acceded_on: a number, not text"),
        ("acceded_on", date(2026, 3, 11), "acceded_on: in the future"),
    ],
)
def test_a_spreadsheet_cell_without_text_is_reported_with_its_type(
    column: str, cell: Cell, text: str
) -> None:
    cells: list[Cell] = [*GOOD.split(",")]
    cells[COLUMNS.index(column)] = cell
    (row,) = validate_member_rows([find_table([(1, COLUMNS), (2, cells)])], TODAY, KNOWN_SECTORS)
    assert [str(problem) for problem in row.problems] == [text]


def test_a_messy_list_has_exactly_the_expected_problems() -> None:
    expected = json.loads((DATA / "roll-messy.expected.json").read_text("utf-8"))
    rows = list(read_member_list((DATA / "roll-messy.gb18030.csv").read_bytes()))
    reported = {
        str(row.line): "; ".join(str(p) for p in row.problems) for row in rows if row.problems
    }
    assert reported == expected["refused_lines"]
    assert len(rows) == expected["rows"]
    assert sum(row.entry is not None for row in rows) == expected["accepted"]


@pytest.mark.slow
@pytest.mark.parametrize("mark", [b"", codecs.BOM_UTF8])
def test_a_correct_list_of_1200_units_has_no_problems(mark: bytes) -> None:
    rows = list(read_member_list(mark + (DATA / "roll.csv").read_bytes()))
    assert [row for row in rows if row.problems] == []
    assert len({row.entry.identifier for row in rows if row.entry}) == 1200


def test_list_can_specify_representatives_by_email_address() -> None:
    """An address can be empty, but not malformed."""
    lines = [
        f"{HEADER},representative_email",
        f"{GOOD}, Zhang@a.example ",
        f"{OTHER},",
        f"{GOOD},zhang",
    ]
    table = find_table(list(csv_sheet("\n".join(lines).encode()).rows))

    with_address, without_address, invalid = validate_member_rows(
        [table], TODAY, KNOWN_SECTORS, names_addresses=True
    )

    assert (with_address.entry and with_address.entry.representative_email) == "Zhang@a.example"
    assert (without_address.entry and without_address.entry.representative_email) == ""
    assert FieldProblem("representative_email", "not an address") in invalid.problems


def test_the_column_of_representatives_is_optional() -> None:
    (without_column,) = read(HEADER, GOOD)

    assert without_column.entry is not None
    assert without_column.entry.representative_email is None


def test_representative_email_column_is_rejected_without_email_sign_in() -> None:
    ((problem,),) = problems(f"{HEADER},representative_email", f"{GOOD},a@b.example").values()
    assert "remove this column, and issue claim codes" in problem
