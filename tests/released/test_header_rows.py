"""Programs read spreadsheets by position, so each list begins with its released columns."""

from shared.http.lists.column_order import released_headers
from tests.released.header_rows import header_rows


def test_each_list_begins_with_its_released_header_row():
    released, now = released_headers(), header_rows()
    assert {name: now[name][: len(row)] for name, row in released.items()} == released
