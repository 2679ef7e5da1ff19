"""Finds the names of members in pasted text: one per line, joined by punctuation, or in cells copied from Excel."""

import re
from collections.abc import Callable, Iterator, Sequence

IsKnown = Callable[[str], bool]

MAX_PARTS_OF_NAME = 4
_SEPARATOR = re.compile(r"([、；;]|[,，](?!\s*(?:ltd|inc|llc|limited)\b))", re.IGNORECASE)
_NUMBERING = re.compile(r"^[(（]?\d+[.．)）]\s*")
_HEADING = re.compile(
    r"(成员|会员)?(单位|企业|公司)?(中文|英文)?(名称|全称)?|统一社会信用代码"
    r"|(member|company|organization)? ?(name)?",
    re.IGNORECASE,
)
_ORGANIZATION = re.compile(
    r"(公司|集团|中心|协会|学会|研究院|研究所|事务所|大学|学院|银行|\b(ltd|inc|llc|limited)\.?)$",
    re.IGNORECASE,
)


def names_in(text: str, is_known: IsKnown) -> list[str]:
    """Return each name once. ``is_known`` says whether a text is a member's whole name or identifier.

    Unknown names are returned too, so that the form can ask about them instead of leaving a member out.
    """
    lines = [line for line in text.splitlines() if line.strip()]
    table = [
        [cell.strip().strip('"') for cell in line.split("\t")] for line in lines if "\t" in line
    ]
    pieces = [*(line for line in lines if "\t" not in line), *_name_cells(table, is_known)]

    names = (name for piece in pieces for name in _split(piece, is_known))
    return list(dict.fromkeys(name for name in names if is_known(name) or not _is_noise(name)))


def _name_cells(table: Sequence[Sequence[str]], is_known: IsKnown) -> list[str]:
    """Leave out the columns of a table that hold no names, such as contact persons and phone numbers."""
    cells = [(column, cell) for row in table for column, cell in enumerate(row) if cell]
    name_columns = {
        column for column, cell in cells if is_known(cell) or _ORGANIZATION.search(cell)
    }
    return [cell for column, cell in cells if column in name_columns or not name_columns]


def _split(text: str, is_known: IsKnown) -> Iterator[str]:
    """Split at punctuation, unless it is part of a known name."""
    tokens = _SEPARATOR.split(text)  # parts and separators in turn
    start = 0
    while start < len(tokens):
        # Take the longest run of parts that is a known name, or else a single part.
        ends = range(min(start + 2 * MAX_PARTS_OF_NAME - 1, len(tokens)), start, -2)
        end = next(
            (
                candidate
                for candidate in ends
                if is_known(_trimmed("".join(tokens[start:candidate])))
            ),
            start + 1,
        )

        name = "".join(tokens[start:end]).strip()
        if not is_known(name):
            name = _trimmed(name)

        is_space_separated_list = not is_known(name) and all(map(is_known, name.split()))
        if is_space_separated_list:
            yield from name.split()
        else:
            yield name
        start = end + 1


def _trimmed(name: str) -> str:
    return _NUMBERING.sub("", name.strip().strip('"。'))


def _is_noise(text: str) -> bool:
    """Return whether ``text`` is a row number or the heading of a column."""
    return (text.isdecimal() and len(text) <= 5) or bool(_HEADING.fullmatch(text))
