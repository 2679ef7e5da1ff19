"""Conversion between dataclasses and table rows, matching fields to columns by name."""

from collections.abc import Iterable
from dataclasses import fields
from functools import cache
from typing import TYPE_CHECKING, Any

from sqlalchemy import Row, Table

if TYPE_CHECKING:
    from _typeshed import DataclassInstance


def to_row(table: Table, value: object, /, **more: Any) -> dict[str, Any]:
    """Return a dict of the attributes of ``value`` that are columns of ``table``. ``more`` adds or overrides values."""
    row = {
        name: getattr(value, name)
        for name in _column_names(table)
        if name not in more and hasattr(value, name)
    }
    return row | more


@cache
def _column_names(table: Table) -> tuple[str, ...]:
    return tuple(str(column.name) for column in table.columns)


def from_row[T: DataclassInstance](kind: type[T], row: Row[Any], /, **more: Any) -> T:
    """Create a dataclass instance from the same-named columns of ``row``. ``more`` adds or overrides values."""
    names = (field.name for field in fields(kind) if field.name not in more)
    columns = row._mapping
    return kind(**{name: columns[name] for name in names}, **more)


def from_rows[T: DataclassInstance](kind: type[T], rows: Iterable[Row[Any]]) -> list[T]:
    """Convert each row to an instance of the dataclass ``kind``."""
    return [from_row(kind, row) for row in rows]


def from_optional_row[T: DataclassInstance](kind: type[T], row: Row[Any] | None) -> T | None:
    """Convert a row to an instance of the dataclass ``kind``, or return None if ``row`` is None."""
    return None if row is None else from_row(kind, row)
