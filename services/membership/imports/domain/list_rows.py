"""Handling of the rows in a member list that do not describe a unit, such as titles, totals and repeated headers.

These rows are skipped, and their text is listed in the import report.
"""

from collections.abc import Iterable, Iterator, Sequence

from services.membership.imports.domain.cells import NumberedCells
from services.membership.members.domain.cells import Cell, NotText
from services.membership.register.errors import Problem
from shared.kernel.list_columns import column_for_header
from shared.kernel.list_rows import (
    KEY_COLUMNS,
    MAX_EXAMINED_LENGTH,
    MergedFromAbove,
    is_non_data_row,
    names_a_unit,
    repeats_header,
)

MAX_NOTES, NOTE_LENGTH = 2_000, 200


def texts_of(cells: Sequence[Cell] | Problem) -> list[str]:
    """Convert a row's cells to display strings. Returns an empty list for an unreadable row."""
    if isinstance(cells, Problem):
        return []
    return [c if isinstance(c, str) else "#" if isinstance(c, NotText) else str(c) for c in cells]


def describe_skipped_row(line: int, cells: Sequence[Cell] | Problem) -> str:
    """Describe a skipped row for the import report, as its line number followed by its text.

    Text repeated from a merged cell above is omitted.
    """
    own = (
        cell.strip()[:MAX_EXAMINED_LENGTH]
        for cell in texts_of(cells)
        if not isinstance(cell, MergedFromAbove)
    )
    words = " ".join(" ".join(own).split())
    return f"{line}: {''.join(filter(str.isprintable, words[:NOTE_LENGTH]))}"


def merge_header_rows(upper: Sequence[str], lower: Sequence[str]) -> list[str] | None:
    """Combine a two-row header into one list of column names, or return None if ``lower`` is not a header row.

    In a two-row header, ``lower`` subdivides some headings of ``upper``, such as 电话 (phone) and 邮箱 (e-mail) below 联系方式
    (contact details).
    """
    lower = ["" if isinstance(cell, MergedFromAbove) else cell.strip() for cell in lower]
    width = max(len(upper), len(lower))
    pairs = list(zip([*upper, *[""] * width][:width], [*lower, *[""] * width], strict=False))
    is_named = any(
        column_for_header(below) or column_for_header(top + below) for top, below in pairs if below
    )
    has_key = any(
        below and column_for_header(top) in KEY_COLUMNS and not column_for_header(below)
        for top, below in pairs
    )
    if not is_named or has_key or names_a_unit(lower) or repeats_header(lower, upper):
        return None
    names, group = [], ""
    for top, below in pairs:
        group = top or group
        is_enough = column_for_header(below) and not column_for_header(group + below)
        names.append(top if not below else below if is_enough else group + below)
    return names


def unit_rows(
    rows: Iterable[NumberedCells],
    meanings: Sequence[str],
    headers: Sequence[Sequence[str]],
    notes: list[str],
) -> Iterator[NumberedCells]:
    """Yield the rows that may describe a unit, and append the text of all other rows to ``notes``.

    ``notes`` initially holds the title rows above the ``headers``. So many skipped rows that ``notes`` reaches
    ``MAX_NOTES`` indicate a mistake, so any further ones are yielded and fail validation.
    """
    unit: NumberedCells | None = None
    titles = " ".join(notes)
    for line, cells in rows:
        texts = texts_of(cells)
        can_be_note = not isinstance(cells, Problem) and len(notes) < MAX_NOTES
        if can_be_note and unit and _is_continuation_row(texts, meanings):
            unit = _with_sectors(unit, texts, meanings)
            notes.append(describe_skipped_row(line, cells))
        elif can_be_note and (
            any(repeats_header(texts, one) for one in headers)
            or is_non_data_row(texts, meanings, titles)
        ):
            notes.append(describe_skipped_row(line, cells))
        else:
            if unit:
                yield unit
            unit = line, cells
    if unit:
        yield unit


def _is_continuation_row(texts: Sequence[str], meanings: Sequence[str]) -> bool:
    """Check whether a row continues the unit above it, for example to list a second contact person.

    In such a row, the name and identifier cells are merged with those of the row above.
    """
    keys = {m: text for m, text in zip(meanings, texts, strict=False) if m in KEY_COLUMNS and text}
    return "identifier" in keys and all(isinstance(text, MergedFromAbove) for text in keys.values())


def _with_sectors(
    unit: NumberedCells, texts: Sequence[str], meanings: Sequence[str]
) -> NumberedCells:
    """Return the row ``unit`` with the sectors from its continuation row ``texts`` appended.

    A unit can have several sectors. In all other columns, only the value of its first row is used.
    """
    line, cells = unit
    if isinstance(cells, Problem):
        return unit
    joined = list(cells)
    for index, (meaning, cell, more) in enumerate(zip(meanings, cells, texts, strict=False)):
        if meaning == "sectors" and more and more != cell and isinstance(cell, str):
            joined[index] = f"{cell};{more}"
    return line, joined
