"""Programs read spreadsheets by position, so each list begins with the columns of every release."""

import pytest

from shared.http.lists.column_order import header_files, read_columns
from tests.released.header_rows import header_rows
from tests.support.deployment.releases import RELEASED


@pytest.mark.parametrize("file", header_files(), ids=lambda file: file.stem)
def test_each_list_begins_with_its_released_header_row(file):
    released, now = read_columns(file), header_rows()
    assert {name: now[name][: len(row)] for name, row in released.items()} == released


def test_each_release_since_0_3_0_has_recorded_its_header_rows():
    assert len(header_files()) == len(RELEASED[RELEASED.index("bc3e29d6") :])
