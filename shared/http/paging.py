"""Keyset pagination. Cursors are signed, and valid only for the same list, filters and caller."""

import base64
import hashlib
import hmac
import json
from collections.abc import Callable, Sequence
from functools import cached_property, lru_cache
from typing import Annotated, Any, Generic, TypeVar

from fastapi import Depends, Query, Request
from pydantic import BaseModel, ConfigDict, Field
from sqlalchemy import Row, Select, Text, UnaryExpression, bindparam, cast, tuple_
from sqlalchemy.sql import operators

from shared.db.statements import KEPT_STATEMENTS, order_of
from shared.db.work import Reading
from shared.http.dependencies import CurrentActor
from shared.http.lists_as_sheets import wanted_table
from shared.http.problems import CursorInvalid, TableTooLong

DEFAULT_LIMIT, MOST = 50, 200
MOST_OF_A_TABLE = 100_000
MAC_BYTES = 16

T = TypeVar("T")


class Page(BaseModel, Generic[T]):
    """One page of a list. ``next_cursor`` is null on the last page."""

    model_config = ConfigDict(extra="forbid")

    items: list[T]
    next_cursor: Annotated[
        str | None, Field(description="Send it as `cursor` to get the next page.")
    ]


class Pager:
    """Loads the page that a request asks for. ``is_whole``: all items, for a spreadsheet."""

    def __init__(
        self, limit: int, cursor: str | None, key: bytes, bound_to: bytes, *, is_whole: bool = False
    ) -> None:
        self._is_whole = is_whole
        self._limit = limit
        self._cursor = cursor
        self._key = key
        self._bound_to = bound_to

    async def page(
        self,
        reading: Reading,
        statement: Select[Any],
        view: Callable[[Row[Any]], T],
        /,
        *,
        most: int = MOST,
        **values: Any,
    ) -> Page[T]:
        """Run ``statement`` for this page and convert each row with ``view``. Raises CursorInvalid.

        The statement must be ordered by columns that are never null, all ascending or all descending; the last one must be
        unique. It must be a module constant with bind parameters, because it is cached. ``values`` are its parameters. ``most``
        limits the size of the page if rows are large. Raises TableTooLong if a spreadsheet would not have all items.
        """
        order = _order_of(statement)
        limit = min(self._limit, most)
        if self._is_whole:
            limit = MOST_OF_A_TABLE if most == MOST else most
        values["limit"] = limit + 1
        selected = order.first_page
        if self._cursor is not None:
            selected = order.next_page
            values |= zip(order.places, self._place(self._cursor), strict=True)
        rows = await reading.rows(selected, **values)
        next_cursor = None
        if len(rows) > limit and self._is_whole:
            raise TableTooLong(most=limit)
        if len(rows) > limit:
            rows = rows[:limit]
            next_cursor = self._signed(order.place_of(rows[-1]))
        return Page(items=[view(row) for row in rows], next_cursor=next_cursor)

    def _signed(self, place: Sequence[str]) -> str:
        payload = json.dumps(place, ensure_ascii=False).encode()
        return base64.urlsafe_b64encode(self._mac(payload) + payload).decode().rstrip("=")

    def _place(self, cursor: str) -> list[str]:
        try:
            raw = base64.urlsafe_b64decode(cursor + "=" * (-len(cursor) % 4))
            mac, payload = raw[:MAC_BYTES], raw[MAC_BYTES:]
            if not hmac.compare_digest(mac, self._mac(payload)):
                raise CursorInvalid
            place: list[str] = json.loads(payload)
        except ValueError:
            raise CursorInvalid from None
        return place

    def _mac(self, payload: bytes) -> bytes:
        return hmac.digest(self._key, self._bound_to + b"\0" + payload, hashlib.sha256)[:MAC_BYTES]


class _Order:
    """The SQL for the pages of a statement. A position in the list is the order columns of a row, converted to text."""

    def __init__(self, statement: Select[Any]) -> None:
        clauses = order_of(statement)
        self._columns = [c.element if isinstance(c, UnaryExpression) else c for c in clauses]
        (self._descends,) = {getattr(c, "modifier", None) is operators.desc_op for c in clauses}
        selected = list(statement.selected_columns)
        unselected = [c for c in self._columns if not any(c is s for s in selected)]
        shown = [*selected, *unselected]
        self._positions = [next(i for i, s in enumerate(shown) if s is c) for c in self._columns]
        self.places = [f"place_{number}" for number in range(len(clauses))]
        self.first_page = statement.add_columns(*unselected).limit(bindparam("limit"))

    @cached_property
    def next_page(self) -> Select[Any]:
        """The statement for the page after the position in the parameters ``places``."""
        there = tuple_(
            *(
                cast(bindparam(name, type_=Text), column.type)
                for name, column in zip(self.places, self._columns, strict=True)
            )
        )
        here = tuple_(*self._columns)
        return self.first_page.where(here < there if self._descends else here > there)

    def place_of(self, row: Row[Any]) -> list[str]:
        """The position of a row."""
        return [str(row[position]) for position in self._positions]


_order_of = lru_cache(KEPT_STATEMENTS)(_Order)


async def _pager(
    request: Request,
    actor: CurrentActor,
    limit: Annotated[
        int, Query(ge=1, le=MOST, description="The maximum number of items on a page.")
    ] = DEFAULT_LIMIT,
    cursor: Annotated[
        str | None,
        Query(min_length=1, max_length=2000, description="`next_cursor` of the previous page."),
    ] = None,
) -> Pager:
    asked = request.query_params
    filters = {k: ",".join(asked.getlist(k)) for k in asked if k not in ("limit", "cursor")}
    bound_to = json.dumps(
        [request.url.path, filters, str(actor.subject), actor.member_id], sort_keys=True
    )
    return Pager(
        limit,
        cursor,
        request.app.state.cursor_key,
        bound_to.encode(),
        is_whole=wanted_table(request) is not None,
    )


CurrentPager = Annotated[Pager, Depends(_pager)]
