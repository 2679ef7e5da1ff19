"""Keeps the columns of list spreadsheets in their positions, because formulas and programs rely on them.

``released_columns.txt`` has the header rows of the newest release. ``tests.released.record`` writes it.
"""

from collections.abc import Collection, Iterable, Mapping, Sequence
from functools import cache
from pathlib import Path

FILE = Path(__file__).with_name("released_columns.txt")


@cache
def released_headers() -> Mapping[str, Sequence[str]]:
    """Return the released header row of each list, by operation."""
    lines = FILE.read_text("utf-8").splitlines()
    rows = (line.partition(" | ") for line in lines if not line.startswith("#"))
    return {operation: columns.split() for operation, _, columns in rows}


def in_order(names: Collection[str], *headers: Iterable[str]) -> list[str]:
    """Sort column names by their first position in ``headers``. Names that are in no header come last."""
    ordered = dict.fromkeys(name for header in (*headers, names) for name in header)
    return [name for name in ordered if name in names]
