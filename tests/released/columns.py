"""Detects changes to the header row of a spreadsheet. Programs read by position, so new columns must come last."""

from collections.abc import Iterator, Sequence


def moved_columns(sheet: str, released: Sequence[str], today: Sequence[str]) -> Iterator[str]:
    for position, name in enumerate(released):
        if name not in today:
            yield f"{sheet}: the column {name} is gone"
        elif name not in today[position : position + 1]:
            yield f"{sheet}: the column {name} has moved"
