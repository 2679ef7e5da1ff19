"""Re-importing an exported member list that has been edited."""

from dataclasses import replace
from datetime import date

import pytest

from services.membership.imports.domain.change_list import (
    READ,
    ListedChange,
    changes_of,
    checked_unit,
    listed_units,
)
from services.membership.imports.domain.columns import found_table
from services.membership.members.domain.cells import Cell, NotText
from tests.unit.membership.examples import IDENTIFIER, PARTICULARS

SECTORS = {"access_service": "access_service", "接入服务": "access_service"}


def read(*rows: tuple[Cell, ...]) -> list[object]:
    """Return each row's problems, or its values if it has no problems."""
    units = listed_units(found_table(list(enumerate(rows, start=1))), SECTORS)
    return [[str(p) for p in unit.problems] or unit.values for unit in units]


def test_columns_that_say_nothing_are_left_out() -> None:
    header = ("id", "member_since", "contact_phone", "sectors", "备注")
    row = ("mem_1", date(2005, 3, 9), "'+86 10 1234 5678", "接入服务", NotText.NUMBER)
    (values,) = read(header, row)
    assert values == {"contact_phone": "+86 10 1234 5678", "sectors": ("access_service",)}
    assert found_table([(1, header), (2, row)]).left_out(READ) == [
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
def test_what_cannot_be_read_is_named(rows: list[tuple[Cell, ...]], problems: list[str]) -> None:
    assert read(*rows) == [problems]


def test_a_unit_can_be_in_the_file_once() -> None:
    rows = [("identifier", "group"), (IDENTIFIER, ""), (f" {IDENTIFIER.lower()} ", "示例集团")]
    _, second = read(*rows)
    assert second == ["identifier: this unit is twice in the file"]


def test_only_what_differs_from_the_register_changes() -> None:
    values = {"legal_name_zh": PARTICULARS.legal_name_zh, "group": None, "contact_phone": "010-1"}
    assert changes_of(PARTICULARS, values) == [ListedChange("contact_phone", "", "010-1")]


def test_a_checked_row_has_the_values_that_it_changes() -> None:
    values = {"sectors": ("access_service", "venue_operator"), "group": None, "legal_name_en": "A"}
    known = replace(PARTICULARS, group="示例集团")
    unit = checked_unit(2, "mem_1", tuple(changes_of(known, values)))
    assert unit.values == values
