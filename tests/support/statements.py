"""Helpers for tests that inspect SQL statements."""

from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar

from sqlalchemy import event
from sqlalchemy.dialects.postgresql.asyncpg import dialect

from shared.db.database import Database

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


def sql_of(statement) -> str:
    """Compile a statement to the SQL that asyncpg receives.

    Raise ``CompileError`` if an UPDATE filters by a parameter that has the name of a column.
    """
    parameters = list(statement.compile(dialect=dialect()).params)
    compiled = statement.compile(dialect=dialect(), column_keys=parameters)
    return compiled.construct_expanded_state(compiled.params).statement
