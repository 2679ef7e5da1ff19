"""Gives out every list as a spreadsheet, if the caller asks for one: CSV or XLSX, with all items that match."""

import asyncio
import json
import re
from collections.abc import Iterator, Mapping, Sequence
from functools import cache
from pathlib import Path
from types import NoneType, UnionType
from typing import Annotated, Any, Union, get_args, get_origin

from fastapi import Request, Response
from pydantic import BaseModel

from shared.http.spreadsheet import CSV, XLSX, as_csv, as_xlsx
from shared.http.validation import Handle, fields_of
from shared.kernel.headers import JSON, preferred

MARK = "\ufeff"
"""Without it, a spreadsheet program reads UTF-8 as the encoding of its country."""

FOR_PROGRAMS = frozenset({"object", "url", "allowed_actions", "next_action", "withheld_actions"})
DEEPEST = 3
VERSION_MARK = "v"
"""Stands before versions, which are then text that spreadsheet programs do not change."""

_INSTANT = re.compile(r"(\d{4}-\d\d-\d\d)T(\d\d:\d\d:\d\d(?:\.\d+)?)Z")

_RECORDS = Path(__file__).with_name("released_columns.txt").read_text("utf-8").splitlines()
RELEASED = {
    operation: re.compile("|".join(columns.split()))
    for operations, _, columns in (line.partition(" | ") for line in _RECORDS if line[0] != "#")
    for operation in operations.split()
}
"""For the name of each released list, what matches the names of its released columns."""


class ReleasedColumns:
    """The dependency of a list that was a CSV file in the first release, with the columns that it began with.

    Programs may count them, and know the file without byte order mark.
    """

    def __init__(self, *names: str) -> None:
        self._names = names

    async def __call__(self, request: Request) -> None:
        """Note the columns for ``with_tables``."""
        request.state.released_columns = self._names


def wanted_table(request: Request) -> str | None:
    """The media type of the spreadsheet that the caller of a list prefers to JSON, if any."""
    kind = preferred(request.headers.get("accept"), (JSON, CSV, XLSX))
    return None if kind == JSON else kind


def _released_columns(request: Request) -> Sequence[str]:
    return getattr(request.state, "released_columns", ())


def with_tables(handle: Handle, operation: str, page: type[BaseModel]) -> Handle:
    """``handle``, which returns a ``page`` of items as JSON, also for callers who want a spreadsheet."""

    async def respond(request: Request) -> Response:
        response = await handle(request)
        kind, columns = wanted_table(request), _released_columns(request)
        response.headers["Vary"] = "Accept"
        if kind is None:
            return response
        name = request.url.path.rpartition("/")[2]
        (view,) = get_args(page.model_fields["items"].annotation)
        body, released = bytes(response.body), RELEASED.get(operation)
        content = await asyncio.to_thread(_table, body, kind, view, columns, released)
        ending = "csv" if kind == CSV else "xlsx"
        headers = {
            "Vary": "Accept",
            "Content-Disposition": f'attachment; filename="{name}.{ending}"',
        }
        return Response(content, media_type=kind, headers=headers)

    return respond


def _table(
    page: bytes, kind: str, view: Any, first: Sequence[str], released: re.Pattern[str] | None
) -> bytes:
    """Programs may count the columns. So later ones follow the ``released`` ones, wherever ``view`` declares them.

    A table has all columns of ``view``, after those of its rows. One with ``first`` columns keeps to those of its rows: it
    can be imported again, and an empty column would erase what the caller may not see.
    """
    rows = [dict(_cells(item, view)) for item in json.loads(page)["items"]]
    blanks = [dict(_cells(_blank(view, depth) or {}, view)) for depth in range(DEEPEST + 1)]
    shapes = rows if rows and first else [*rows, *blanks]
    found = list(dict.fromkeys(name for row in shapes for name in row))
    if released:
        found.sort(key=lambda name: not released.fullmatch(name))
    columns = [name for name in first if name in found]
    columns += [name for name in found if name not in first]
    cells = ([row.get(name) for name in columns] for row in rows)
    if kind == XLSX:
        return as_xlsx(columns, cells)
    return ("" if first else MARK).encode() + as_csv(columns, cells).encode()


def _blank(kind: Any, depth: int) -> dict[str, Any] | None:
    """The fields of a view without values, for the columns of its table. None for other types.

    ``depth``: how many levels of inner objects that can be null have their fields, too.
    """
    origin, parts = get_origin(kind), get_args(kind)
    if origin is Annotated:
        return _blank(parts[0], depth)
    if origin in (Union, UnionType) and (depth or NoneType not in parts):
        inner = (_blank(part, depth - (NoneType in parts)) or {} for part in parts)
        return {name: value for one in inner for name, value in one.items()} or None
    if origin is None and isinstance(kind, type) and issubclass(kind, BaseModel):
        fields = kind.model_fields.items()
        return {f.alias or name: _blank(f.annotation, depth) for name, f in fields}
    return None


def _cells(item: Mapping[str, Any], kind: Any, above: str = "") -> Iterator[tuple[str, object]]:
    """The columns of an item of the type ``kind``. Those of an inner object have its name before theirs, but for contacts.

    Only the fields of views have special names. The keys of a plain dict can be chosen by users, as in a reply.
    """
    fields = _fields_by_key(kind)
    for name, value in item.items():
        field, inner = ("", kind) if fields is None else (name, fields.get(name))
        if field in FOR_PROGRAMS:
            continue
        if isinstance(value, dict):
            yield from _cells(value, inner, "" if field == "contact" else f"{above}{name}_")
        elif field == "version":
            yield f"{above}{name}", f"{VERSION_MARK}{value}"
        elif field not in ("contact", "extras"):  # who cannot see them gets no column
            yield f"{above}{name}", _cell(value, inner)


@cache
def _fields_by_key(kind: Any) -> Mapping[str, Any] | None:
    """The types of the fields of a view. None for a plain dict, or a list of them."""
    if _has_dict(kind):
        return None
    return {field.alias or name: field.annotation for name, field in fields_of(kind).items()}


def _has_dict(kind: Any) -> bool:
    return get_origin(kind) in (dict, Mapping) or any(map(_has_dict, get_args(kind)))


def _cell(value: object, kind: Any) -> object:
    if isinstance(value, str):
        instant = _INSTANT.fullmatch(value)
        return f"{instant[1]} {instant[2]}+00:00" if instant else value
    if not isinstance(value, list):
        return value
    parts = [_line(one, kind) for one in value]
    return ("; " if any(" " in part for part in parts) else " ").join(parts)


def _line(value: object, kind: Any) -> str:
    """One part of a cell with several."""
    if isinstance(value, dict):
        cells = (str(cell) for _, cell in _cells(value, kind) if cell not in (None, ""))
        return " ".join(cells)
    return str(_cell(value, kind))
