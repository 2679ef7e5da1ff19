"""Keeps the released columns of list spreadsheets in their positions, by sorting columns by their first release.

``released_columns`` has a file of header rows for each release since 0.3.0, which ``tests.released.record`` writes.
``leading.txt`` names the columns that came first in 0.3.0.
"""

import re
from collections.abc import Collection, Sequence
from dataclasses import dataclass
from functools import cache
from pathlib import Path

FOLDER = Path(__file__).with_name("released_columns")


@dataclass(frozen=True, slots=True)
class ColumnOrder:
    """The released columns of one list: a pattern for the leading ones, and the header rows, oldest first."""

    leading: str = ""
    headers: Sequence[Collection[str]] = ()

    def rank(self, name: str, declared: Collection[str]) -> int:
        """Return a spreadsheet column's sort key, so that new columns never shift those of earlier releases.

        ``declared`` are the columns that do not depend on the rows. Any other column holds a key of a dict field, and
        ranks like that field.
        """
        if re.fullmatch(self.leading, name):
            return -1

        if name not in declared:
            dict_columns = (column for column in declared if name.startswith(f"{column}_"))
            name = max(dict_columns, key=len, default="")

        # Columns are sorted by the first release that had them. Unreleased ones come last.
        for release_index, header in enumerate(self.headers):
            if not name or name in header:
                return release_index
        return len(self.headers)


def read_columns(file: Path) -> dict[str, list[str]]:
    """Read a file with lines of the form ``operations | columns``, and return the columns by operation."""
    columns_by_operation = {}
    for line in file.read_text("utf-8").splitlines():
        if line.startswith("#"):
            continue
        operations, _, columns = line.partition(" | ")
        for operation in operations.split():
            columns_by_operation[operation] = columns.split()
    return columns_by_operation


def header_files() -> list[Path]:
    """Return the file of each release, oldest first."""
    return sorted(FOLDER.glob("[0-9]*.txt"), key=lambda file: [*map(int, file.stem.split("."))])


@cache
def column_order(operation: str) -> ColumnOrder:
    leading = read_columns(FOLDER / "leading.txt").get(operation, ())
    headers = [read_columns(file).get(operation, ()) for file in header_files()]
    return ColumnOrder("|".join(leading), headers)
