"""Importing member lists in common file formats, using the samples in the shared data folder."""

import json
from typing import Any

import pytest

from services.membership.imports.domain.list_problems import explain_problem
from services.membership.imports.domain.member_list import CheckedRow, validate_member_rows
from shared.lists.doubts import NO_ANSWERS
from shared.lists.files.formats import media_type_of, open_sheets
from shared.lists.limits import ListUnreadable
from shared.lists.sheets import select_tables
from tests.support.data import read_data_file
from tests.support.membership.list_context import KNOWN_SECTORS, TODAY
from tests.support.membership.register import SECTORS

EXPECTED: dict[str, Any] = json.loads(read_data_file("lists/expected.json"))
NAMES = [name for name in EXPECTED if not name.startswith("convention")]
KEYS = {"legal_name_zh", "legal_name_en", "legal_representative", "contact_email"}


def read(data: bytes) -> list[CheckedRow]:
    """Parse a file and return its validated rows."""
    tables = select_tables(open_sheets(data, media_type_of(data)), NO_ANSWERS).tables
    return list(validate_member_rows(tables, TODAY, KNOWN_SECTORS))


def entry_as_dict(row: CheckedRow) -> dict[str, str]:
    """Convert a row's entry to the format of ``expected.json``."""
    assert row.entry, row.problems
    particulars = row.entry.particulars
    return {
        **{key: getattr(particulars, key) for key in KEYS},
        "identifier": row.entry.identifier,
        "sectors": ";".join(particulars.sectors),
        "acceded_on": row.entry.acceded_on.isoformat(),
    }


@pytest.mark.parametrize("name", NAMES)
def test_list_is_parsed_correctly_or_rejected_with_a_reason(name: str) -> None:
    """A rejection has one problem. It names the right line, and has one of the expected words in each language."""
    expected = EXPECTED[name]

    try:
        rows = read(read_data_file(f"lists/{name}"))
        message = {row.line: " ".join(map(str, row.problems)) for row in rows if row.problems}
    except ListUnreadable as refusal:
        rows, message = [], {1: refusal.reason}

    if expected["result"] == "read" or not message:
        assert [entry_as_dict(row) for row in rows] == expected["rows"]
        return

    (line, reason), *others = message.items()
    assert not others
    assert line == expected.get("line", line)
    _, text = explain_problem(reason)
    for language in text:
        assert any(word in language for word in expected["must_say"])


def test_the_sectors_of_the_expected_results_exist() -> None:
    assert set(KNOWN_SECTORS) == set(SECTORS)
