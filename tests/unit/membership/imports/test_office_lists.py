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


@pytest.mark.parametrize("name", EXPECTED)
def test_each_row_is_imported_or_reported_as_invalid_or_skipped(name: str) -> None:
    data, expected = read_data_file(f"offices/{name}"), EXPECTED[name]
    table = with_extras(find_table(list(non_blank_rows(workbook_rows(data)))))

    rows = list(validate_member_rows([table], date(2026, 12, 31), {}))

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
    assert [row.line for row in rows if row.problems] == expected["faulty"]

    # Only rows without a member are reported as skipped. All of them are, except the header and its neighbours.
    left_out = {int(note.partition(":")[0]) for note in table.notes}
    assert left_out <= set(expected["no_members"])
    assert set(expected["no_members"]) - left_out <= {table.line - 1, table.line, table.line + 1}
