"""Gives out every list as a spreadsheet, if the caller asks for one: CSV or XLSX, with all items that match."""

import asyncio
import json
import re
from collections.abc import Callable, Coroutine, Iterator, Mapping, Sequence
from typing import Any

from fastapi import Request, Response

from shared.http.spreadsheet import CSV, XLSX, as_csv, as_xlsx

Handle = Callable[[Request], Coroutine[Any, Any, Response]]

MARK = "\ufeff"
"""Without it, a spreadsheet program reads UTF-8 as the encoding of its country."""

FOR_PROGRAMS = frozenset({"object", "url", "allowed_actions", "withheld_actions"})
VERSION_MARK = "v"
"""Stands before versions, which are then text that spreadsheet programs do not change."""

_INSTANT = re.compile(r"(\d{4}-\d\d-\d\d)T(\d\d:\d\d:\d\d(?:\.\d+)?)Z")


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
    """The media type of the spreadsheet that the caller of a list asks for, if any."""
    accept = request.headers.get("accept", "")
    if "application/json" in accept and not _released_columns(request):  # it was only JSON
        return None
    return next((kind for kind in (CSV, XLSX) if kind in accept), None)


def _released_columns(request: Request) -> Sequence[str]:
    return getattr(request.state, "released_columns", ())


def with_tables(handle: Handle) -> Handle:
    """``handle``, which returns a page of items as JSON, also for callers who want a spreadsheet."""

    async def respond(request: Request) -> Response:
        response = await handle(request)
        kind, columns = wanted_table(request), _released_columns(request)
        response.headers["Vary"] = "Accept"
        if kind is None:
            return response
        name = request.url.path.rpartition("/")[2]
        content = await asyncio.to_thread(_table, bytes(response.body), kind, columns)
        ending = "csv" if kind == CSV else "xlsx"
        headers = {
            "Vary": "Accept",
            "Content-Disposition": f'attachment; filename="{name}.{ending}"',
        }
        return Response(content, media_type=kind, headers=headers)

    return respond


def _table(page: bytes, kind: str, first: Sequence[str]) -> bytes:
    rows = [dict(_cells(item)) for item in json.loads(page)["items"]]
    found = list(dict.fromkeys(name for row in rows for name in row))
    columns = [*(name for name in first if name in found or not rows)]
    columns += [name for name in found if name not in first]
    cells = ([row.get(name) for name in columns] for row in rows)
    if kind == XLSX:
        return as_xlsx(columns, cells)
    return ("" if first else MARK).encode() + as_csv(columns, cells).encode()


def _cells(item: Mapping[str, Any], above: str = "") -> Iterator[tuple[str, object]]:
    """The columns of an item. Those of an inner object have its name before theirs, but for contacts."""
    for name, value in item.items():
        if name in FOR_PROGRAMS:
            continue
        if isinstance(value, dict):
            yield from _cells(value, "" if name == "contact" else f"{above}{name}_")
        elif name != "contact":
            yield f"{above}{name}", f"{VERSION_MARK}{value}" if name == "version" else _cell(value)


def _cell(value: object) -> object:
    if isinstance(value, str):
        return _INSTANT.sub(r"\1 \2+00:00", value)
    if not isinstance(value, list):
        return value
    parts = [_line(one) for one in value]
    return ("; " if any(" " in part for part in parts) else " ").join(parts)


def _line(value: object) -> str:
    """One part of a cell with several."""
    if isinstance(value, dict):
        cells = (str(cell) for _, cell in _cells(value) if cell not in (None, ""))
        return " ".join(cells)
    return str(_cell(value))
