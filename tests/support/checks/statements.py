"""Helpers for tests that inspect SQL statements."""

from collections.abc import AsyncIterator, Iterator
from contextlib import asynccontextmanager, contextmanager
from contextvars import ContextVar

from sqlalchemy import event
from sqlalchemy.dialects.postgresql.asyncpg import dialect

from shared.db.database import Database
from tests.support.checks.cost import Cost

_recording: ContextVar[list[str]] = ContextVar("recording")


@contextmanager
def recorded_statements(database: Database) -> Iterator[list[str]]:
    """Record the SQL statements that the block executes, excluding BEGIN, COMMIT and those of background workers."""
    statements: list[str] = []

    def record(_connection, _cursor, statement, *_):
        if _recording.get(None) is statements:
            statements.append(statement)

    event.listen(database.engine.sync_engine, "before_cursor_execute", record)
    token = _recording.set(statements)
    try:
        yield statements
    finally:
        _recording.reset(token)
        event.remove(database.engine.sync_engine, "before_cursor_execute", record)


@asynccontextmanager
async def rows_read(database: Database, table: str | None = None) -> AsyncIterator[Cost]:
    """Count the rows that the block's queries read from ``table``, or from all tables.

    When the block exits, its queries are run again with ``EXPLAIN ANALYZE``, and the result is set.
    """
    cost, queries = Cost(), []

    def record(_connection, _cursor, statement, parameters, *_):
        queries.append((statement, parameters))

    def rows_of(plan):
        own = plan["Actual Rows"] + plan.get("Rows Removed by Filter", 0)
        is_counted = "Relation Name" in plan and table in (None, plan["Relation Name"])
        return is_counted * round(own * plan["Actual Loops"]) + sum(
            map(rows_of, plan.get("Plans", ()))
        )

    event.listen(database.engine.sync_engine, "before_cursor_execute", record)
    try:
        yield cost
    finally:
        event.remove(database.engine.sync_engine, "before_cursor_execute", record)
    async with database.engine.connect() as connection:
        for statement, parameters in queries:
            explain = f"EXPLAIN (ANALYZE, FORMAT JSON) {statement}"
            (result,) = (await connection.exec_driver_sql(explain, parameters)).scalar_one()
            cost.value += rows_of(result["Plan"])


def sql_of(statement) -> str:
    """Compile a statement to the SQL that asyncpg receives.

    Raise ``CompileError`` if an UPDATE filters by a parameter that has the name of a column.
    """
    parameters = list(statement.compile(dialect=dialect()).params)
    compiled = statement.compile(dialect=dialect(), column_keys=parameters)
    return compiled.construct_expanded_state(compiled.params).statement
