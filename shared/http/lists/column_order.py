"""Keeps the columns of list spreadsheets in their positions, because formulas and programs rely on them.

``released_columns.txt`` has the header rows of the newest release, in groups. ``tests.released.record`` writes it.
"""

import re
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from functools import cache
from pathlib import Path

FILE = Path(__file__).with_name("released_columns.txt")


@dataclass(frozen=True, slots=True)
class ColumnOrder:
    """The released columns of one list: a pattern for the leading ones, and its header row in groups.

    Within a group, the columns are in the order of the rows' fields.
    """

    leading: str = ""
    groups: Sequence[Sequence[str]] = ()

    @property
    def header(self) -> list[str]:
        return [name for group in self.groups for name in group]

    def rank(self, name: str, declared: Collection[str]) -> int:
        """Return a spreadsheet column's sort key, so that new columns never shift the released ones.

        ``declared`` are the columns that do not depend on the rows. Any other column holds a key of a dict field, and
        ranks like that field.
        """
        if re.fullmatch(self.leading, name):
            return -1

        if name not in declared:
            dict_columns = (column for column in declared if name.startswith(f"{column}_"))
            name = max(dict_columns, key=len, default="")

        for index, group in enumerate(self.groups):
            if not name or name in group:
                return index
        return len(self.groups)


@cache
def released_orders() -> Mapping[str, ColumnOrder]:
    """Return the released columns of each list, by operation."""
    orders = {}
    for line in FILE.read_text("utf-8").splitlines():
        if not line.startswith("#"):
            (operation,), patterns, *groups = (part.split() for part in line.split(";"))
            orders[operation] = ColumnOrder("|".join(patterns), groups)
    return orders


def column_order(operation: str) -> ColumnOrder:
    return released_orders().get(operation, ColumnOrder())
