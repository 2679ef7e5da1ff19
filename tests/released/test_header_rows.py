"""Programs read spreadsheets by position, so each list begins with its released columns."""

from shared.http.lists.column_order import released_orders
from tests.released.accepted import assert_accepted
from tests.released.columns import moved_columns
from tests.released.header_rows import header_rows


def test_each_list_begins_with_its_released_header_row():
    today = header_rows()
    found = [
        difference
        for operation, released in released_orders().items()
        for difference in moved_columns(operation, released.header, today.get(operation, []))
    ]
    assert_accepted("header rows", found)
