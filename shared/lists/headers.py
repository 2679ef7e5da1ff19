"""Finds the header of a list and names its columns.

The header may stand below titles and instructions, and may span several rows.
"""

import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from itertools import zip_longest

from shared.kernel.problem import Problem
from shared.lists.cells import (
    Cell,
    Cells,
    MergedFromAbove,
    NumberedCells,
    displayed,
    texts_of,
    unescape_cell,
)
from shared.lists.columns import column_for_header
from shared.lists.row_kinds import KEY_COLUMNS, names_a_unit, repeats_header

MIN_HEADER_NAMES = 2
"""Minimum number of recognized column names that a row must contain to count as the header."""
HEADER_SEARCH_ROWS = 20
MAX_HEADER_ROWS = 3

_CONTACT_COLUMNS = ("contact_phone", "contact_email")
_CONTACT_PERSON = re.compile(r"(?i)联系人|联络[人员]|经办人|contact\b|liaison")
_LEGAL_REPRESENTATIVE = re.compile(r"(?i)法定代表|法人(?!单位)|legal.?rep")
_OWN_GROUP = re.compile(
    r"(?i)(会员|成员|单位|企业|公司|基本|基础|联系|通讯|入会|信息|情况|资料|方式"
    r"|member|company|basic|general|contact|details?|info(rmation)?|\W)*"
)
"""Matches a heading over several columns that describe the member itself."""
_GROUP_ENDING = re.compile(r"(?i)(基本)?(信息|情况|资料)$|\s+(details|info(rmation)?)$")
_TITLE = re.compile(
    r"(?i)[:：]|截[至止]|(名单|名册|名录|表|list)\W*$|^附件|\d\s*月|\d[-/.]\d|.{31}"
)
_PERSONAL = re.compile(r"(?i)职务|职位|性别|身份证|姓名|title|position")


@dataclass(frozen=True, slots=True)
class Header:
    """The column names, and the header's rows as the range from ``start`` to ``end``.

    ``main`` is the row with the most telling names.
    """

    names: list[str]
    start: int
    main: int
    end: int


def count_known_columns(cells: Iterable[Cell]) -> int:
    """Return the number of distinct recognized column names among ``cells``."""
    return len(
        {column_for_header(unescape_cell(cell)) for cell in cells if isinstance(cell, str)} - {""}
    )


def find_header(rows: Sequence[NumberedCells], search_rows: int) -> Header:
    """Return the header among the first ``search_rows`` of ``rows``, or the first row if none has known names.

    A header with a column for the identifier is preferred, because a title can contain words such as 单位 and 电话.
    """
    first = None
    for index, (_, cells) in enumerate(rows[:search_rows]):
        if not isinstance(cells, Problem) and count_known_columns(cells) >= MIN_HEADER_NAMES:
            header = _header_at(rows, index)
            if {"identifier", "id"} & set(map(column_for_header, header.names)):
                return header
            first = first or header
    return first or _header_at(rows, 0)


def _header_at(rows: Sequence[NumberedCells], index: int) -> Header:
    names = _names_in(rows[index][1])
    start = index
    end = index + 1
    if index and (groups := _groups_above(rows[index - 1][1], names)):
        names = _combine(groups, names, keeps_own_groups=False)
        start = index - 1
    while end < len(rows) and end - start < MAX_HEADER_ROWS:
        lower = _names_in(rows[end][1])
        if not _subdivides(names, lower, texts_of(rows[end][1])):
            break
        names = _combine(_spread(names, lower), lower)
        end = end + 1
    names = _name_personal_contacts(names)
    while names and not names[-1]:
        names.pop()
    return Header(names, start, index, end)


def _names_in(cells: Sequence[Cell] | Problem) -> list[str]:
    if isinstance(cells, Problem):
        return []
    return [c if isinstance(c, MergedFromAbove) else unescape_cell(displayed(c)) for c in cells]


def _own(name: str) -> str:
    return "" if isinstance(name, MergedFromAbove) else name


def _subdivides(upper: Sequence[str], lower: Sequence[str], texts: Sequence[str]) -> bool:
    """Check whether the row ``lower`` subdivides headings of ``upper``, as 电话 and 邮箱 do below 联系方式."""
    own = [_own(name) for name in lower]
    pairs = list(zip_longest(upper, own, fillvalue=""))
    if names_a_unit(texts) or repeats_header(own, upper):
        return False
    # A title that only resembles a header has words of its own above both the name and the identifier.
    covered = {column_for_header(below) for top, below in pairs if top}
    is_title = {"legal_name_zh", "identifier"} <= covered and "identifier" not in map(
        column_for_header, upper
    )
    if is_title or any(
        below and column_for_header(top) in KEY_COLUMNS and not column_for_header(below)
        for top, below in pairs
    ):
        return False
    if any(column_for_header(b) or column_for_header(top + b) for top, b in pairs if b):
        return True
    # Headings of the office's own, such as years: one under a heading, and another under the gap beside it.
    is_begun = False
    for top, below in pairs:
        if is_begun and below and not top:
            return True
        is_begun = bool(below) and not _is_note(below) if top else is_begun
    return False


def _is_note(text: str) -> bool:
    return bool(re.search(r"[:：。]|[合总小]计", text))


def _spread(upper: Sequence[str], lower: Sequence[str]) -> list[str]:
    """Return the heading over each column. A gap in ``upper`` belongs to the heading on its left."""
    groups = []
    group = ""
    for top, below in zip_longest(upper, lower, fillvalue=""):
        group = top or group
        groups.append(group if _own(below) else top)
    return groups


def _groups_above(cells: Sequence[Cell] | Problem, names: Sequence[str]) -> list[str] | None:
    """Return the heading over each column if the row above the header groups its columns, and None for a title."""
    upper = [_own(name) for name in _names_in(cells)]
    texts = [text for text in upper if text]
    if not texts or names_a_unit(texts) or any(_TITLE.search(text) for text in texts):
        return None
    if len(texts) == 1 and upper[0]:
        return None
    spans = cells.spans if isinstance(cells, Cells) else {}
    if not spans:  # CSV has no merged cells, but repeated names show that the columns are grouped.
        named = [name for name in names if name]
        return _spread(upper, names) if len(set(named)) < len(named) else None
    if len(texts) == 1 and 2 * max(spans.values()) > len(names) + 1:
        return None
    groups = [*upper, *[""] * len(names)]
    for first, width in spans.items():
        groups[first : first + width] = groups[first : first + 1] * len(
            groups[first : first + width]
        )
    return groups[: max(len(upper), len(names))]


def _combine(
    groups: Sequence[str], lower: Sequence[str], *, keeps_own_groups: bool = True
) -> list[str]:
    """Name each column after its heading in ``groups`` and its name in the row ``lower``."""
    pairs = [
        (group, _own(name) if group else str(name))
        for group, name in zip_longest(groups, lower, fillvalue="")
    ]
    meanings = [column_for_header(name or group) for group, name in pairs]
    ranks = [_rank(group if name else "") for group, name in pairs]
    names = []
    for (group, name), meaning, rank in zip(pairs, meanings, ranks, strict=True):
        whole = _joined(group, name)
        short = _joined(_GROUP_ENDING.sub("", group), name)
        is_outranked = any(m == meaning and r < rank for m, r in zip(meanings, ranks, strict=True))
        if not (group and name) or column_for_header(whole):
            names.append(whole)
        elif meaning:
            is_personal = meaning == "contact_phone" and _LEGAL_REPRESENTATIVE.search(group)
            names.append(whole if is_outranked or is_personal else name)
        elif column_for_header(short) == "legal_representative" or short == "联系人姓名":
            names.append(short)
        else:
            names.append(name if not keeps_own_groups and _OWN_GROUP.fullmatch(group) else whole)
    return names


def _rank(group: str) -> int:
    """Return 0 if the columns under the heading ``group`` are about the member or its contact person, and else 1."""
    return 0 if _OWN_GROUP.fullmatch(group) or _CONTACT_PERSON.search(group) else 1


def _joined(group: str, name: str) -> str:
    is_latin = group[-1:].isascii() and name[:1].isascii()
    return f"{group} {name}".strip() if is_latin else group + name


def _name_personal_contacts(names: list[str]) -> list[str]:
    """Rename the legal representative's phone and e-mail columns in a header such as 法定代表人, 手机, 联系人, 手机.

    The first column of a kind is the member's contact. The new name must not be that of ``representative_email``,
    which would let the address act for the member.
    """
    if "id" in map(column_for_header, names):  # an exported register
        return names
    owned = list(_contact_columns(names))
    renamed = list(names)
    for index, meaning, owner in owned:
        rivals = [
            names[n] for n, m, other in owned if m == meaning and _CONTACT_PERSON.match(other)
        ]
        is_contact = re.match("(?i)联系|单位|contact", names[index]) and names[index] not in rivals
        if rivals and _LEGAL_REPRESENTATIVE.match(owner) and not is_contact:
            name = _joined(owner, names[index])
            renamed[index] = f"{owner}的{names[index]}" if column_for_header(name) else name
    return renamed


def _contact_columns(names: Sequence[str]) -> Iterator[tuple[int, str, str]]:
    """Yield the index and key of each phone or e-mail column, and the name of the column that it follows."""
    owner = ""
    for index, name in enumerate(names):
        meaning = column_for_header(name)
        if meaning in _CONTACT_COLUMNS:
            yield index, meaning, name if _CONTACT_PERSON.match(name) and "人" in name else owner
        elif not _PERSONAL.match(name):
            owner = name.removesuffix("姓名")
