"""Helpers for tests that look at SQL statements."""

from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar

from sqlalchemy import event
from sqlalchemy.dialects.postgresql.asyncpg import dialect

from shared.db.database import Database

_recording: ContextVar[list[str]] = ContextVar("recording")


@contextmanager
def recorded_statements(database: Database) -> Iterator[list[str]]:
    """Collect the SQL that the block runs, without that of background workers. BEGIN and COMMIT are not included."""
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
    """The SQL of a statement as asyncpg gets it. Raises CompileError if an UPDATE filters by a parameter named like a column."""
    parameters = list(statement.compile(dialect=dialect()).params)
    compiled = statement.compile(dialect=dialect(), column_keys=parameters)
    return compiled.construct_expanded_state(compiled.params).statement
