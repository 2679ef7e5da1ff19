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


def samples(result: str) -> list[str]:
    """Return the names of the sample lists with this expected result."""
    return [name for name in NAMES if EXPECTED[name]["result"] == result]


def problems_by_line(name: str) -> dict[int, str]:
    """Return the problems of a sample list. An unreadable file has its reason on line 1."""
    try:
        rows = read(read_data_file(f"lists/{name}"))
    except ListUnreadable as refusal:
        return {1: refusal.reason}
    return {row.line: " ".join(map(str, row.problems)) for row in rows if row.problems}


def assert_the_rows_are_as_expected(name: str) -> None:
    expected = EXPECTED[name]
    rows = read(read_data_file(f"lists/{name}"))
    assert [entry_as_dict(row) for row in rows] == expected["rows"]


def assert_one_problem_is_explained_in_each_language(name: str) -> None:
    expected = EXPECTED[name]
    (line, reason), *others = problems_by_line(name).items()
    assert not others
    assert line == expected.get("line", line)

    _, text = explain_problem(reason)
    for language in text:
        assert any(word in language for word in expected["must_say"])


@pytest.mark.parametrize("name", samples("read"))
def test_list_in_a_supported_format_is_parsed_correctly(name: str) -> None:
    assert_the_rows_are_as_expected(name)


@pytest.mark.parametrize("name", samples("refused"))
def test_invalid_list_is_rejected_with_its_line_and_reason(name: str) -> None:
    assert_one_problem_is_explained_in_each_language(name)


@pytest.mark.parametrize("name", samples("read or refused"))
def test_list_that_may_be_rejected_is_never_misread(name: str) -> None:
    if problems_by_line(name):
        assert_one_problem_is_explained_in_each_language(name)
    else:
        assert_the_rows_are_as_expected(name)


def test_the_sectors_of_the_expected_results_exist() -> None:
    assert set(KNOWN_SECTORS) == set(SECTORS)
