"""Export of list responses as CSV and XLSX files."""

import csv
import io
import json
from typing import Any, NewType

import openpyxl
import pytest
from pydantic import BaseModel

from shared.http.lists.column_order import ColumnOrder
from shared.http.lists.lists_as_sheets import (
    API_ONLY_FIELDS,
    BYTE_ORDER_MARK,
    _build_spreadsheet,
    declared_columns,
)
from shared.http.responses.spreadsheet import MAX_CELL_LENGTH, as_xlsx

ITEM = {
    "id": "mem_1",
    "object": "member",
    "url": "https://x.example",
    "version": 3,
    "title": {"zh": "题", "en": "T"},
    "contact": {"contact_email": "a@b.example"},
    "sectors": ["a", "b"],
    "names": ["A Co.", "B Co."],
    "parties": [{"capacity": "complainant", "legal_name_zh": "甲"}],
    "at": "2026-03-09T01:02:03Z",
    "count": 5,
    "unreachable": False,
    "group": None,
}


class Person(BaseModel):
    sub: str


class Item(BaseModel):
    at: str
    url: str
    by: Person | None
    people: list[Person]
    id: str


def rows(
    kind: str, *items: dict[str, Any], first: tuple[str, ...] = (), released: str = ".*"
) -> list[list[Any]]:
    """Export ``items`` in the media type ``kind`` and return the file's rows, including the header."""
    table = _build_spreadsheet(
        json.dumps({"items": items}).encode(), kind, Item, first, ColumnOrder(released)
    )
    if kind == "text/csv":
        return list(csv.reader(io.StringIO(table.decode(), newline="")))
    sheet = openpyxl.load_workbook(io.BytesIO(table)).active
    assert sheet is not None
    return [list(row) for row in sheet.iter_rows(values_only=True)]


CELLS = {
    "a text is unchanged": {"id": "mem_1"},
    "a version has a prefix": {"version": "v3"},
    "a nested object is flattened": {"title_zh": "题", "title_en": "T"},
    "the fields of a contact get no prefix": {"contact_email": "a@b.example"},
    "words are joined with spaces": {"sectors": "a b"},
    "texts with spaces are joined with semicolons": {"names": "A Co.; B Co."},
    "a list of objects shows their values": {"parties": "complainant 甲"},
    "a time has its offset": {"at": "2026-03-09 01:02:03+00:00"},
    "a number and a boolean are written out": {"count": "5", "unreachable": "False"},
    "null is empty": {"group": ""},
}


@pytest.mark.parametrize("expected", CELLS.values(), ids=CELLS)
def test_each_kind_of_field_is_written_to_its_cells(expected: dict[str, str]) -> None:
    header, cells = rows("text/csv", ITEM, first=("version", "ceased_on"))

    row = dict(zip(header, cells, strict=True))
    assert {column: row[column] for column in expected} == expected


def test_api_only_fields_and_missing_leading_columns_are_not_exported() -> None:
    """The item has ``object`` and ``url``, but no ``ceased_on``."""
    header, _ = rows("text/csv", ITEM, first=("version", "ceased_on"))

    assert set(header) == {column for cells in CELLS.values() for column in cells}


def test_leading_columns_come_first() -> None:
    header, _ = rows("text/csv", ITEM, first=("version", "ceased_on"))

    assert header[0] == "version"


def test_csv_starts_with_a_bom_unless_leading_columns_are_specified() -> None:
    assert rows("text/csv", ITEM)[0][0] == f"{BYTE_ORDER_MARK}id"
    assert rows("text/csv", ITEM, first=("id", "at"))[0][0] == "id"


def test_an_empty_list_has_all_columns_that_an_item_can_have() -> None:
    assert rows("text/csv", first=("id",)) == [["id", "at", "by", "people", "by_sub"]]


def test_columns_do_not_depend_on_row_contents() -> None:
    item = {"at": "", "url": "", "people": [], "id": "1"}
    lists: list[list[dict[str, Any]]] = [[], [item | {"by": None}], [item | {"by": {"sub": "a"}}]]
    for items in lists:
        assert set(rows("text/csv", *items)[0]) == {
            f"{BYTE_ORDER_MARK}at",
            "by",
            "by_sub",
            "people",
            "id",
        }


def test_new_columns_follow_released_ones_even_if_the_first_row_omits_those() -> None:
    items = {"id": 1, "new": 1, "by": None}, {"id": 2, "new": 2, "by": {"sub": "a"}}
    header, *_ = rows("text/csv", *items, first=("id",), released="id|by|by_sub")
    assert header == ["id", "by", "by_sub", "new"]


@pytest.mark.parametrize("text", ["=1+1", "911100006000373410", "#N/A", "@SUM(1)", "-1", "TRUE"])
def test_strings_are_written_as_text_cells(text: str) -> None:
    """Excel would otherwise convert such strings to numbers or formulas."""
    sheet = openpyxl.load_workbook(io.BytesIO(as_xlsx(["name"], [[text]]))).active
    assert sheet is not None
    cell = sheet["A2"]
    assert (cell.value, cell.data_type, cell.number_format) == (text, "s", "@")


def test_text_too_long_for_a_cell_is_truncated_with_a_note() -> None:
    sheet = openpyxl.load_workbook(io.BytesIO(as_xlsx(["x"], [["名" * 40_000]]))).active
    assert sheet is not None
    text = str(sheet["A2"].value)
    assert len(text) == MAX_CELL_LENGTH
    assert text.endswith("the CSV file has the whole text]")


class Replied(BaseModel):
    version: int
    answers: list[dict[str, str | int]] | None


@pytest.mark.parametrize("question", ["contact", "extras", "version", *sorted(API_ONLY_FIELDS)])
def test_user_defined_keys_and_values_are_exported_unchanged(question: str) -> None:
    item = {"version": 3, "answers": [{question: 2, "when": "at 2026-03-09T01:02:03Z"}]}
    table = _build_spreadsheet(
        json.dumps({"items": [item]}).encode(), "text/csv", Replied, (), ColumnOrder()
    )
    assert table.decode().splitlines()[1] == "v3,2 at 2026-03-09T01:02:03Z"


def test_columns_follow_in_the_order_of_their_groups():
    order = ColumnOrder("id", [["id", "answers", "late"], ["early"]])
    declared = ["newest", "early", "answers", "late", "id"]
    found = ["newest_key", "early", "answers_name", "late", "id"]
    assert sorted(found, key=lambda name: order.rank(name, declared)) == [
        *("id", "answers_name", "late", "early", "newest_key")
    ]


def test_a_field_whose_type_is_not_a_class_has_one_column() -> None:
    Code = NewType("Code", str)

    class Coded(BaseModel):
        code: Code

    assert list(declared_columns(Coded)) == ["code"]
