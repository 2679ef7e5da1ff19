"""Converts between dataclasses and table rows with the same names."""

from collections.abc import Iterable
from dataclasses import fields
from typing import TYPE_CHECKING, Any, TypeVar

from sqlalchemy import Row, Table

if TYPE_CHECKING:
    from _typeshed import DataclassInstance

T = TypeVar("T", bound="DataclassInstance")


def to_row(table: Table, value: object, /, **more: Any) -> dict[str, Any]:
    """The attributes of ``value`` that are columns of ``table``, as a dict. ``more`` adds or overrides values."""
    names = (column.name for column in table.columns if column.name not in more)
    return {name: getattr(value, name) for name in names if hasattr(value, name)} | more


def from_row(kind: type[T], row: Row[Any], /, **more: Any) -> T:
    """Create a dataclass from the columns of ``row`` with the names of its fields. ``more`` adds or overrides values."""
    names = (field.name for field in fields(kind) if field.name not in more)
    columns = row._mapping
    return kind(**{name: columns[name] for name in names}, **more)


def from_rows(kind: type[T], rows: Iterable[Row[Any]]) -> list[T]:
    """``from_row`` for each of ``rows``."""
    return [from_row(kind, row) for row in rows]


def from_optional_row(kind: type[T], row: Row[Any] | None) -> T | None:
    """``from_row``, or None if there is no row."""
    return None if row is None else from_row(kind, row)
