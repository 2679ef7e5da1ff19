"""Statements run through SQLAlchemy: column types, parameters and errors."""

from collections.abc import Awaitable, Callable
from datetime import UTC, date, datetime, timedelta
from decimal import Decimal
from traceback import format_exception
from typing import Any

import pytest
from sqlalchemy import (
    ARRAY,
    JSON,
    BigInteger,
    Boolean,
    Column,
    Date,
    Float,
    Integer,
    Interval,
    LargeBinary,
    Numeric,
    String,
    Table,
    Text,
    bindparam,
    func,
    select,
    text,
)
from sqlalchemy.dialects.postgresql import JSONB
from sqlalchemy.exc import IntegrityError, StatementError

from shared.db.base import EnumText, IdText, Instant, SubjectText, new_metadata
from shared.db.database import Database
from shared.db.sql_time import NOW, TODAY
from shared.kernel.actor import Scope, Subject

NewDatabase = Callable[[], Awaitable[Database]]

VALUES: dict[str, tuple[Any, Any]] = {
    "array": (ARRAY(String(40)), ["a", "", "字"]),
    "big": (BigInteger, 2**40),
    "bytes": (LargeBinary, b"\x00\xff"),
    "day": (Date, date(2024, 2, 29)),
    "enum": (EnumText(Scope), Scope.VOTE),
    "flag": (Boolean, True),
    "float": (Float, 0.1),
    "id": (IdText, "mem_1"),
    "instant": (Instant, datetime(2024, 2, 29, 8, 0, 0, 1, tzinfo=UTC)),
    "interval": (Interval, timedelta(days=3, seconds=1)),
    "json": (JSON, {"a": [1, None, "字"]}),
    "jsonb": (JSONB, [{"a": 1.5}]),
    "numeric": (Numeric(6, 2), Decimal("3.10")),
    "subject": (SubjectText, Subject("https://issuer.test", "a b")),
    "text": (Text, "文字"),
    "whole": (Integer, -7),
}


@pytest.mark.parametrize("name", VALUES)
async def test_saved_value_is_read_back_unchanged_and_matches_itself_in_a_query(
    new_database: NewDatabase, name: str
) -> None:
    kind, value = VALUES[name]
    table = Table(
        "samples",
        new_metadata(),
        Column("key", Integer, primary_key=True),
        Column("value", kind),
    )
    database = await new_database()
    async with database.engine.begin() as db:
        await db.run_sync(table.metadata.create_all)

    async with database.begin() as tx:
        await tx.save(table, {"key": 1, "value": None})
        await tx.save(table, {"key": 1, "value": value})
        await tx.save(table, {"key": 2, "value": None})

    statement = select(table).order_by(table.c.key)
    async with database.read() as reader:
        rows = await reader.rows(statement)
        assert [row.value for row in rows] == [value, None]
        assert type(rows[0].value) is type(value)
        assert dict(rows[0]._mapping) == {"key": 1, "value": value}
        if name != "json":  # PostgreSQL cannot compare values of type json
            key_by_value = select(table.c.key).where(table.c.value == bindparam("value"))
            assert await reader.value(key_by_value, value=value) == 1


async def test_statement_can_have_constants_and_parameters(new_database: NewDatabase) -> None:
    numbers = select(func.generate_series(1, 9).label("n")).subquery()
    statement = (
        select(numbers.c.n)
        .where(numbers.c.n.in_([2, 3, 5, 7]), numbers.c.n > bindparam("above"))
        .order_by(numbers.c.n)
        .limit(bindparam("limit"))
    )
    async with (await new_database()).read() as db:
        for above, expected in ((1, [2, 3]), (3, [5, 7]), (5, [7])):
            rows = await db.rows(statement, above=above, limit=2)
            assert [row.n for row in rows] == expected


async def test_missing_parameter_is_an_error(new_database: NewDatabase) -> None:
    async with (await new_database()).read() as db:
        with pytest.raises(StatementError, match="'id'"):
            await db.value(text("SELECT CAST(:id AS text)"))


async def test_now_is_the_transaction_time_or_else_the_procedure_clock(
    new_database: NewDatabase,
) -> None:
    database = await new_database()
    now = select(NOW.label("now"), TODAY.label("today"))
    async with database.begin() as tx:
        assert await tx.row(now) == (tx.now, tx.today)
        tx.now = datetime(2030, 1, 1, 17, tzinfo=UTC)
        assert await tx.row(now) == (tx.now, date(2030, 1, 2))
        await tx.run(text("UPDATE test_clock SET advance = advance + interval '1000 days'"))
    async with database.begin() as tx, database.read() as db:
        row = await db.row(now)
        assert row is not None
        assert timedelta() <= row.now - tx.now < timedelta(minutes=1)


async def test_duplicate_key_raises_integrity_error_without_the_values(
    new_database: NewDatabase,
) -> None:
    """PostgreSQL adds the values of a row to some errors, and errors are logged."""
    database = await new_database()
    table = Table("people", new_metadata(), Column("name", Text, primary_key=True))
    async with database.begin() as tx:
        await tx.run(text("CREATE TABLE people (name text PRIMARY KEY)"))
        await tx.add(table, {"name": "张磊"})

    with pytest.raises(IntegrityError) as raised:
        async with database.begin() as tx:
            await tx.add(table, {"name": "张磊"})

    logged = "".join(format_exception(raised.value))
    assert "UniqueViolationError" in logged
    # The traceback quotes the source line of this test.
    assert "张磊" not in logged.replace('{"name": "张磊"}', "")
