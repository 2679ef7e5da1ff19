"""The comparison with a release ignores only the order that the API does not define."""

import httpx
import pytest

from tests.e2e.released.comparing import differences


def sheet(column, cell):
    return httpx.Response(
        200, headers={"Content-Type": "text/csv"}, text=f"id,{column}\r\n1,{cell}\r\n"
    )


@pytest.mark.parametrize(
    ("column", "today", "is_different"),
    [
        ("participants", "party B; party A", False),
        ("participants", "party A; party C", True),
        ("participants", "party A", True),
        ("allegations", "party B; party A", True),
    ],
)
def test_csv_cells_of_unordered_lists_are_compared_by_their_items(column, today, is_different):
    found = list(differences(sheet(column, "party A; party B"), sheet(column, today)))
    assert bool(found) is is_different
