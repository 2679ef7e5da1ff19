"""Re-importing an exported member list that has been edited."""

from dataclasses import replace
from datetime import date

import pytest

from services.membership.imports.domain.change_list import (
    CHANGE_LIST_COLUMNS,
    ListedChange,
    change_row_from_result,
    diff_member_values,
    parse_change_rows,
)
from shared.lists.cells import Cell, NotText
from shared.lists.table import find_table
from tests.unit.membership.examples import IDENTIFIER, PARTICULARS

SECTORS = {"access_service": "access_service", "接入服务": "access_service"}


def read(*rows: tuple[Cell, ...]) -> list[object]:
    """Return each row's problems, or its values if it has no problems."""
    units = parse_change_rows([find_table(list(enumerate(rows, start=1)))], date.max, SECTORS)
    return [[str(p) for p in unit.problems] or unit.values for unit in units]


def test_read_only_and_unknown_columns_are_ignored() -> None:
    header = ("id", "member_since", "contact_phone", "sectors", "备注")
    row = ("mem_1", date(2005, 3, 9), "'+86 10 1234 5678", "接入服务", NotText.NUMBER)
    (values,) = read(header, row)
    assert values == {"contact_phone": "+86 10 1234 5678", "sectors": ("access_service",)}
    assert find_table([(1, header), (2, row)]).ignored_columns(CHANGE_LIST_COLUMNS) == [
        "备注",
    ]


@pytest.mark.parametrize(
    ("rows", "problems"),
    [
        ([("legal_name_zh",), ("甲公司",)], ["identifier: missing column"]),
        ([("id", "member_since"), ("mem_1", "")], ["no column that can be changed"]),
        ([("id", "group", "group"), ("mem_1", "", "")], ["group: duplicate column"]),
        ([("id", "group"), ("mem_1", NotText.NUMBER)], ["group: a number, not text"]),
        ([("id", "sectors"), ("mem_1", "telepathy")], ["sectors: unknown value"]),
        ([("id", "group"), ("mem_1",)], ["too few columns"]),
    ],
)
def test_invalid_headers_and_cells_are_reported(
    rows: list[tuple[Cell, ...]], problems: list[str]
) -> None:
    assert read(*rows) == [problems]


def test_duplicate_unit_in_the_file_is_reported() -> None:
    rows = [("identifier", "group"), (IDENTIFIER, ""), (f" {IDENTIFIER.lower()} ", "示例集团")]
    _, second = read(*rows)
    assert second == ["identifier: this unit is twice in the file"]


def test_only_values_that_differ_from_the_register_count_as_changes() -> None:
    values = {"legal_name_zh": PARTICULARS.legal_name_zh, "group": None, "contact_phone": "010-1"}
    assert diff_member_values(PARTICULARS, values) == [ListedChange("contact_phone", "", "010-1")]


def test_checked_row_contains_the_changed_values() -> None:
    values = {"sectors": ("access_service", "venue_operator"), "group": None, "legal_name_en": "A"}
    known = replace(PARTICULARS, group="示例集团")
    unit = change_row_from_result(2, "mem_1", tuple(diff_member_values(known, values)))
    assert unit.values == values
