"""Importing thirty realistic member lists.

A model generated the lists and their expected results without seeing the parser.
"""

import json
from datetime import date
from typing import Any

import pytest

from services.membership.imports.domain.extras import with_extras
from services.membership.imports.domain.member_list import validate_member_rows
from shared.lists.cells import non_blank_rows
from shared.lists.table import find_table
from tests.support.data import read_data_file
from tests.unit.membership.imports.workbook import workbook_rows

EXPECTED: dict[str, Any] = json.loads(read_data_file("offices/expected.json"))


@pytest.fixture(scope="module", params=EXPECTED)
def name(request: pytest.FixtureRequest) -> str:
    return str(request.param)


@pytest.fixture(scope="module")
def expected(name: str) -> Any:
    return EXPECTED[name]


@pytest.fixture(scope="module")
def table(name: str) -> Any:
    data = read_data_file(f"offices/{name}")
    return with_extras(find_table(list(non_blank_rows(workbook_rows(data)))))


@pytest.fixture(scope="module")
def rows(table: Any) -> list[Any]:
    return list(validate_member_rows([table], date(2026, 12, 31), {}))


def test_each_member_is_read_with_its_name_identifier_and_first_day(rows, expected) -> None:
    assert [
        {
            "name": row.entry.particulars.legal_name_zh,
            "identifier": row.entry.identifier,
            "first_day": row.entry.acceded_on.isoformat() if row.entry.has_day else None,
            "line": row.line,
        }
        for row in rows
        if row.entry
    ] == expected["members"]


def test_exactly_the_invalid_rows_are_reported(rows, expected) -> None:
    assert [row.line for row in rows if row.problems] == expected["faulty"]


def test_exactly_the_rows_without_a_member_are_reported_as_skipped(table, expected) -> None:
    """The header and its neighbours need not be reported."""
    left_out = {int(note.partition(":")[0]) for note in table.notes}

    assert left_out <= set(expected["no_members"])
    assert set(expected["no_members"]) - left_out <= {table.line - 1, table.line, table.line + 1}
