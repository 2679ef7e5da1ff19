"""Prepared statements: SQLAlchemy compiles them once, and asyncpg runs them directly, which is faster.

Only this module uses private names of SQLAlchemy. ``docs/decisions/0017-private-names-of-sqlalchemy.md`` says what they save.
"""

from collections.abc import Awaitable, Mapping, Sequence
from functools import lru_cache
from typing import Any

from asyncpg import InterfaceError, InternalClientError, PostgresError
from sqlalchemy import Date, Row, Select, bindparam, cast, func, select, text
from sqlalchemy.dialects.postgresql.asyncpg import dialect
from sqlalchemy.engine.result import SimpleResultMetaData
from sqlalchemy.exc import DBAPIError
from sqlalchemy.types import NULLTYPE

from shared.db.base import Instant

NOW = func.coalesce(bindparam("now", type_=Instant), select(func.procedure_now()).scalar_subquery())
"""SQL: ``Work.now``, or the procedure clock if there is no transaction. ``Reading`` supplies the parameter."""

TODAY = cast(func.timezone(bindparam("zone"), NOW), Date)
"""SQL: the calendar day of ``NOW`` in the time zone of the organ. ``Reading`` supplies the parameters."""

KEPT_STATEMENTS = 1_000
"""The size of the cache. It is larger than the number of constant statements in the code."""

_DIALECT = dialect()  # type: ignore[no-untyped-call]


class Prepared:
    """The compiled SQL of a statement, with the converters for its parameters and columns."""

    def __init__(self, statement: Any) -> None:
        clause: Any = text(statement) if isinstance(statement, str) else statement
        compiled = clause.compile(dialect=_DIALECT)
        written = compiled._process_parameters_for_postcompile(compiled.params)  # expands IN lists
        converters = {**compiled._bind_processors, **written.processors}
        required = {name for name, parameter in compiled.binds.items() if parameter.required}
        self._sql: str = written.statement
        self._parameters = [(name, converters.get(name)) for name in written.positiontup]
        self._constants = {n: v for n, v in written.parameters.items() if n not in required}
        self._types = {column.keyname: column.type for column in compiled._result_columns}
        self._columns: SimpleResultMetaData | None = None
        self._converters: list[Any] = []

    async def rows(self, driver: Any, values: Mapping[str, Any]) -> list[Row[Any]]:
        """Run the statement with ``values`` by parameter name. Returns the same rows as SQLAlchemy."""
        columns = self._columns or await self._read_columns(driver)
        records = await translated(driver, driver.fetch(self._sql, *self._arguments(values)))
        return [Row(columns, self._converters, columns._key_to_index, r) for r in records]

    async def run_each(self, driver: Any, rows: Sequence[Mapping[str, Any]]) -> None:
        """Run the statement once for each of ``rows``, in one round trip. Returns no rows."""
        if len(rows) == 1:
            await translated(driver, driver.execute(self._sql, *self._arguments(rows[0])))
        else:
            each = [self._arguments(values) for values in rows]
            await translated(driver, driver.executemany(self._sql, each))

    def _arguments(self, values: Mapping[str, Any]) -> list[Any]:
        values = {**self._constants, **values}
        return [
            values[name] if convert is None else convert(values[name])
            for name, convert in self._parameters
        ]

    async def _read_columns(self, driver: Any) -> SimpleResultMetaData:
        """Get the column types from PostgreSQL, because some converters depend on them."""
        statement = await translated(driver, driver.prepare(self._sql))
        columns = statement.get_attributes()
        self._converters = [
            self._types.get(column.name, NULLTYPE)
            .dialect_impl(_DIALECT)
            .result_processor(_DIALECT, column.type.oid)
            for column in columns
        ]
        self._columns = SimpleResultMetaData([column.name for column in columns])
        return self._columns


def order_of(statement: Select[Any]) -> Sequence[Any]:
    """The expressions of ``ORDER BY``."""
    return statement._order_by_clauses


prepared = lru_cache(KEPT_STATEMENTS)(Prepared)
"""The cached ``Prepared`` for a statement."""


async def translated(driver: Any, answer: Awaitable[Any]) -> Any:
    """Await ``answer`` and convert exceptions of ``driver`` to SQLAlchemy's DBAPIError."""
    try:
        return await answer
    except (PostgresError, InterfaceError, InternalClientError) as fault:
        if isinstance(fault, PostgresError):
            fault.detail = None  # it can repeat the values of a row, and the fault is logged
        if isinstance(fault, InternalClientError):  # the server is closing the connection
            driver.terminate()
        raise DBAPIError(None, None, fault, connection_invalidated=driver.is_closed()) from fault
