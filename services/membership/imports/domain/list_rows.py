"""The rows of a member list that are no units of their own: they are left out, and the report has their words."""

from collections.abc import Iterable, Iterator, Sequence

from services.membership.imports.domain.cells import NumberedCells
from services.membership.members.domain.cells import Cell, NotText
from services.membership.register.errors import Problem
from shared.kernel.list_columns import meaning_of
from shared.kernel.list_rows import KEYS, LONGEST, FromAbove, is_no_unit, names_a_unit, repeats

MOST_NOTES, NOTE_LENGTH = 2_000, 200


def texts_of(cells: Sequence[Cell] | Problem) -> list[str]:
    """The cells as a person reads them."""
    if isinstance(cells, Problem):
        return []
    return [c if isinstance(c, str) else "#" if isinstance(c, NotText) else str(c) for c in cells]


def note_of(line: int, cells: Sequence[Cell] | Problem) -> str:
    """The line of a row, and its own words."""
    own = (cell.strip()[:LONGEST] for cell in texts_of(cells) if not isinstance(cell, FromAbove))
    words = " ".join(" ".join(own).split())
    return f"{line}: {''.join(filter(str.isprintable, words[:NOTE_LENGTH]))}"


def names_in_two_rows(upper: Sequence[str], lower: Sequence[str]) -> list[str] | None:
    """The column names, if ``lower`` divides some of ``upper``, as 电话 and 邮箱 do below 联系方式. Otherwise None."""
    lower = ["" if isinstance(cell, FromAbove) else cell.strip() for cell in lower]
    width = max(len(upper), len(lower))
    pairs = list(zip([*upper, *[""] * width][:width], [*lower, *[""] * width], strict=False))
    is_named = any(meaning_of(below) or meaning_of(top + below) for top, below in pairs if below)
    has_key = any(
        below and meaning_of(top) in KEYS and not meaning_of(below) for top, below in pairs
    )
    if not is_named or has_key or names_a_unit(lower) or repeats(lower, upper):
        return None
    names, group = [], ""
    for top, below in pairs:
        group = top or group
        is_enough = meaning_of(below) and not meaning_of(group + below)
        names.append(top if not below else below if is_enough else group + below)
    return names


def unit_rows(
    rows: Iterable[NumberedCells],
    meanings: Sequence[str],
    headers: Sequence[Sequence[str]],
    notes: list[str],
) -> Iterator[NumberedCells]:
    """The rows that are or might be units. The others are added to ``notes``, which has the rows above the ``headers``.

    Rows beyond ``MOST_NOTES`` stay, and are refused: so many notes are a mistake.
    """
    unit: NumberedCells | None = None
    titles = " ".join(notes)
    for line, cells in rows:
        texts = texts_of(cells)
        can_be_note = not isinstance(cells, Problem) and len(notes) < MOST_NOTES
        if can_be_note and unit and _continues(texts, meanings):
            unit = _with_sectors(unit, texts, meanings)
            notes.append(note_of(line, cells))
        elif can_be_note and (
            any(repeats(texts, one) for one in headers) or is_no_unit(texts, meanings, titles)
        ):
            notes.append(note_of(line, cells))
        else:
            if unit:
                yield unit
            unit = line, cells
    if unit:
        yield unit


def _continues(texts: Sequence[str], meanings: Sequence[str]) -> bool:
    """Whether name and identifier are merged with the row above, as for a second contact person."""
    keys = {m: text for m, text in zip(meanings, texts, strict=False) if m in KEYS and text}
    return "identifier" in keys and all(isinstance(text, FromAbove) for text in keys.values())


def _with_sectors(
    unit: NumberedCells, texts: Sequence[str], meanings: Sequence[str]
) -> NumberedCells:
    """A unit has several sectors, but one value in each other column: the first."""
    line, cells = unit
    if isinstance(cells, Problem):
        return unit
    joined = list(cells)
    for place, (meaning, cell, more) in enumerate(zip(meanings, cells, texts, strict=False)):
        if meaning == "sectors" and more and more != cell and isinstance(cell, str):
            joined[place] = f"{cell};{more}"
    return line, joined
