"""CSV files as spreadsheet programs save them."""

import pytest

from shared.lists.csv_files import csv_rows

ROWS = [["单位名称", "邮箱"], ["甲公司", "a;b,c"]]


@pytest.mark.parametrize("separator", [",", ";", "\t", "|"])
@pytest.mark.parametrize(
    "encoding", ["utf-8", "utf-8-sig", "gb18030", "utf-16", "utf-16-le", "utf-16-be"]
)
def test_every_separator_and_encoding_of_spreadsheet_programs_is_read(
    separator: str, encoding: str
) -> None:
    lines = (separator.join(f'"{cell}"' for cell in row) for row in ROWS)
    text = "\r\n".join(["会员单位名单", *lines])
    assert [cells for _, cells in csv_rows(text.encode(encoding))] == [["会员单位名单"], *ROWS]
