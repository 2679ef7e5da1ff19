"""Decides which sheets and columns of a file are read as the list."""

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from itertools import islice

from shared.kernel.credit_code import identifier_error
from shared.kernel.names import comparison_key
from shared.lists.cells import SHEET_STEP, LazyRows, NumberedCells, Sheet, excerpt, non_blank_rows
from shared.lists.doubts import Answers, Choice, Doubt
from shared.lists.former_members import announces_members, standing_in_heading
from shared.lists.headers import HEADER_SEARCH_ROWS, MIN_HEADER_NAMES
from shared.lists.limits import NO_WORKBOOK, ListUnreadable
from shared.lists.row_kinds import KEY_COLUMNS
from shared.lists.table import Table, find_table, has_identifier

MAX_NAMED_COLUMNS = 200

_NOT_THE_LIST = re.compile(
    r"(?i)备份|旧|作废|历史|往届|候选|潜在|拟|backup|\bold\b|说明|示例|样例|样表|范例|example|sample|instruction"
)
_COPY = re.compile("(?i)模板|副本|template|copy")
"""Matches the name of a sheet that is the list only if it comes first. People fill in templates and copies."""


@dataclass(slots=True)
class Selection:
    """The tables that are read, the doubts about sheets and columns, and the names of the ignored sheets and columns."""

    tables: list[Table] = field(default_factory=list)
    doubts: list[Doubt] = field(default_factory=list)
    left_out: list[str] = field(default_factory=list)


def select_tables(sheets: Sequence[Sheet], answers: Answers) -> Selection:
    """Find the lists in the visible sheets, and select those that ``answers`` or the defaults include.

    If no sheet has a list, the one with the most known columns is selected, so that its missing columns are reported.
    """
    visible = [n for n, sheet in enumerate(sheets) if not sheet.is_hidden]
    if not visible:
        raise ListUnreadable(NO_WORKBOOK)
    visible = [n for n in visible if not sheets[n].is_empty] or visible[:1]
    tables = {n: _table_in(sheets[n], n) for n in visible}
    lists = {n: table for n, table in tables.items() if _is_list(table)}
    selection = Selection()
    for n in visible if lists else ():
        if n not in lists and (continued := _continuation(sheets[n], n, lists)):
            lists[n] = continued
        elif n not in lists and _may_list_units(sheets[n], tables[n]):
            doubt = Doubt("unread_sheet", "unread_sheet", n * SHEET_STEP, default="leave_out")
            selection.doubts.append(answers.to(doubt))
    likeliest = max(visible, key=lambda n: len(set(tables[n].meanings) - {""}))
    lists = dict(sorted(lists.items())) or {likeliest: tables[likeliest]}
    if len(lists) > 1:
        doubts = [answers.to(doubt) for doubt in _sheet_doubts(sheets, lists)]
        lists = {
            n: lists[n]
            for n, doubt in zip(lists, doubts, strict=True)
            if doubt.outcome == "include"
        }
        selection.doubts += doubts
    else:
        lists = {n: table.under_title(sheets[n].name) for n, table in lists.items()}
    selection.left_out += [
        s.name for n, s in enumerate(sheets) if n not in lists and not s.is_empty
    ]
    for n, table in lists.items():
        _select_columns(selection, sheets[n], table, answers)
    return selection


def _table_in(sheet: Sheet, number: int, names: Sequence[str] = ()) -> Table:
    table = find_table(LazyRows(lambda: non_blank_rows(sheet.rows)), names=names)
    return replace(table, offset=number * SHEET_STEP)


def _is_list(table: Table) -> bool:
    known = set(table.meanings) - {""}
    return bool(table.count and known & {"identifier", "id"}) and (
        len(known) >= MIN_HEADER_NAMES or _has_valid_identifier(table)
    )


def _has_valid_identifier(table: Table) -> bool:
    return any(identifier_error(code) is None for code in table.identifiers)


def _starts_with_units(sheet: Sheet) -> bool:
    rows = islice(non_blank_rows(sheet.rows), HEADER_SEARCH_ROWS)
    return any(has_identifier(cells) for _, cells in rows)


def _continuation(sheet: Sheet, number: int, lists: dict[int, Table]) -> Table | None:
    """Read a sheet without a header with the columns of the list before it, if its identifiers are in that column."""
    earlier = max((n for n in lists if n < number), default=None)
    if earlier is None or not _starts_with_units(sheet):
        return None
    names = lists[earlier].names

    def padded() -> Iterator[NumberedCells]:
        for line, cells in sheet.rows:
            if isinstance(cells, list):
                cells.extend([""] * (len(names) - len(cells)))
            yield line, cells

    table = _table_in(replace(sheet, rows=LazyRows(padded)), number, names)
    return table if _has_valid_identifier(table) else None


def _may_list_units(sheet: Sheet, table: Table) -> bool:
    has_names = "legal_name_zh" in table.meanings and len(set(table.meanings) - {""}) > 1
    has_names = has_names or ("legal_name_zh" in table.meanings and announces_members(sheet.name))
    return bool(table.count and has_names) or _starts_with_units(sheet)


def _sheet_doubts(sheets: Sequence[Sheet], lists: dict[int, Table]) -> Iterator[Doubt]:
    """Yield a question for each of several lists.

    The first list is included by default unless its name speaks against it and a later one can take its place. A
    further sheet is included if it looks like more members. A sheet of fees, last year's list or a list
    of suppliers is not.
    """
    first = min(lists)

    def is_unlikely(n: int) -> bool:
        name = sheets[n].name
        if standing_in_heading(name) or _NOT_THE_LIST.search(name):
            return True
        return n != first and bool(
            _COPY.search(name) or any(map(standing_in_heading, lists[n].titles))
        )

    def resembles(n: int, other: int) -> bool:
        return _columns(lists[n]) == _columns(lists[other]) or (
            announces_members(sheets[n].name) and "legal_name_zh" in lists[n].meanings
        )

    likely = [n for n in lists if not is_unlikely(n)]
    main = next((n for n in likely if resembles(n, first) or "名单" in sheets[n].name), first)
    seen = set(lists[main].identifiers)
    for n, table in lists.items():
        if n == main:
            reason = "sheet"
        elif n not in likely:
            reason = "sheet by its name"
        elif seen & set(table.identifiers):
            reason = "sheet that repeats"
        elif resembles(n, main):
            reason = "sheet"
            seen.update(table.identifiers)
        else:
            reason = "sheet with other columns"
        default: Choice = "include" if reason == "sheet" else "leave_out"
        yield Doubt("sheet", reason, table.offset, detail=str(table.count), default=default)


def _columns(table: Table) -> set[str]:
    pairs = zip(table.meanings, table.names, strict=True)
    return {meaning or comparison_key(name) for meaning, name in pairs}


def _select_columns(selection: Selection, sheet: Sheet, table: Table, answers: Answers) -> None:
    """Add ``table`` to the selection, without the hidden columns that the user has left out."""
    hidden = {
        n: answers.to(Doubt("hidden_column", "hidden_column", table.offset + n + 1, column=name))
        for n, (name, meaning) in enumerate(zip(table.names, table.meanings, strict=True))
        if n in sheet.hidden_columns and name and table.characters.get(n)
        # People hide columns of an exported register to edit the others.
        if meaning not in KEY_COLUMNS and "version" not in table.meanings
    }
    skipped = [n for n, doubt in hidden.items() if doubt.outcome == "leave_out"]
    selection.tables.append(table.without_columns(skipped) if skipped else table)
    selection.doubts += hidden.values()
    if far := sorted(sheet.far_columns):
        names = [excerpt(table.far_names.get(n, ""), 50) or f"#{n + 1}" for n in far]
        selection.left_out += names[:MAX_NAMED_COLUMNS]
        selection.doubts.append(
            Doubt(
                "far_columns",
                "far_columns",
                table.offset,
                value=excerpt(", ".join(names)),
                detail=str(len(far)),
                default="leave_out",
            )
        )
    if sheet.may_hide_crossed:
        doubt = Doubt("conditional_format", "conditional_format", table.offset)
        selection.doubts.append(answers.to(doubt))
