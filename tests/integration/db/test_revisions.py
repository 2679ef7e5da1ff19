"""Migrations only add to the schema, so that the previous release keeps running during and after an upgrade."""

import asyncio
from collections.abc import Callable, Iterator
from importlib import import_module
from typing import Any

import asyncpg
import pytest
from sqlalchemy import Executable, FunctionElement

from shared.db.migration_runner import upgrade
from shared.service.declaration import Service
from tests.architecture.source_code import SERVICES, declared, module_name, sources
from tests.architecture.sql_in_code import texts_in
from tests.support.checks.statements import sql_of
from tests.support.postgres import TestPostgres, raw_connection

pytestmark = pytest.mark.slow

RELEASED = {"amendments": "0003", "cases": "0002", "membership": "0004", "notifications": "0005"}
"""The revisions of the first release. Earlier revisions do not follow this rule."""

Schema = dict[str, tuple[str, bool, bool]]

_COLUMNS = """
SELECT a.attrelid::regclass || '.' || a.attname, format_type(a.atttypid, a.atttypmod), a.attnotnull,
       a.atthasdef OR a.attidentity <> ''
FROM pg_attribute AS a JOIN pg_class AS c ON c.oid = a.attrelid
WHERE c.relkind = 'r' AND c.relnamespace = 'public'::regnamespace AND a.attnum > 0 AND NOT a.attisdropped
"""
_CONSTRAINTS = """
SELECT conrelid::regclass::text, conname || ' ' || pg_get_constraintdef(oid) FROM pg_constraint
WHERE connamespace = 'public'::regnamespace AND conrelid <> 0 AND contype <> 'n'
UNION ALL
SELECT tablename, indexdef FROM pg_indexes WHERE schemaname = 'public' AND indexdef LIKE 'CREATE UNIQUE%'
"""

HARMLESS = (
    "ALTER TABLE acts ADD COLUMN more text",
    "ALTER TABLE acts ADD COLUMN more integer NOT NULL DEFAULT 0",
    "CREATE TABLE more (id integer PRIMARY KEY)",
    "CREATE INDEX ix_acts_at ON acts (at)",
    "ALTER TABLE acts ALTER COLUMN subject DROP NOT NULL",
)
HARMFUL = {
    "ALTER TABLE acts DROP COLUMN subject": "acts.subject is gone",
    "ALTER TABLE acts RENAME COLUMN subject TO person": "acts.subject is gone",
    "DROP TABLE acts": "acts.subject is gone",
    "ALTER TABLE acts ALTER COLUMN subject TYPE varchar(9)": "acts.subject has another type",
    "ALTER TABLE acts ALTER COLUMN member_id SET NOT NULL": "acts.member_id became required",
    "ALTER TABLE acts ADD COLUMN more text NOT NULL": "acts.more is required",
    "ALTER TABLE acts ADD CHECK (operation <> '')": "acts has a further limit",
    "CREATE UNIQUE INDEX one ON acts (at)": "acts has a further limit",
}


async def schema_of(url: str) -> tuple[Schema, set[tuple[str, str]]]:
    """Return the columns by name as (type, is NOT NULL, has a default), and the tables' constraints and unique
    indexes.
    """
    async with raw_connection(url) as db:
        columns = {name: tuple(rest) for name, *rest in await db.fetch(_COLUMNS)}
        limits = {tuple(row) for row in await db.fetch(_CONSTRAINTS)}
    return columns, limits  # type: ignore[return-value]


def conflicts(
    before: tuple[Schema, set[tuple[str, str]]], after: tuple[Schema, set[tuple[str, str]]]
) -> Iterator[str]:
    """Yield the changes in ``after`` that would break code written for the schema ``before``."""
    (old, old_limits), (new, new_limits) = before, after
    tables = {name.partition(".")[0] for name in old}
    for name, (kind, is_required, _) in old.items():
        if name not in new:
            yield f"{name} is gone"
        elif new[name][0] != kind:
            yield f"{name} has another type"
        elif new[name][1] and not is_required:
            yield f"{name} became required"
    for name in new.keys() - old.keys():
        _, is_required, has_default = new[name]
        if name.partition(".")[0] in tables and is_required and not has_default:
            yield f"{name} is required"
    for table, limit in new_limits - old_limits:
        if table in tables:
            yield f"{table} has a further limit: {limit}"


@pytest.mark.parametrize("name", SERVICES)
def test_revisions_are_backward_compatible(name: str, postgres: TestPostgres) -> None:
    migrations = declared(name).migrations
    url = postgres.empty_database()
    upgrade(url, migrations, RELEASED[name])
    numbers = sorted(file.name[:4] for file in (migrations / "versions").glob("[0-9]*.py"))
    for number in numbers[numbers.index(RELEASED[name]) + 1 :]:
        before = asyncio.run(schema_of(url))
        upgrade(url, migrations, number)
        found = list(conflicts(before, asyncio.run(schema_of(url))))
        assert found == [], f"{name} {number}: add it, use it, and remove the old a release later"


@pytest.mark.parametrize("statement", [*HARMLESS, *HARMFUL])
async def test_incompatible_schema_change_is_detected(
    statement: str, new_database: Callable[[], Any], postgres: TestPostgres
) -> None:
    url = (await new_database()).engine.url.render_as_string(hide_password=False)
    before = await schema_of(url)
    async with raw_connection(url) as db:
        await db.execute(statement)
    found = " ".join(conflicts(before, await schema_of(url)))
    assert HARMFUL.get(statement, "") in found
    assert bool(found) == (statement in HARMFUL)


def statements_of(service: Service) -> dict[str, Executable]:
    """Return the SQL statements of ``service`` and ``shared``: constants by name, and raw SQL by source location."""
    folders = (
        "shared/db",
        "shared/stores",
        "shared/http",
        "shared/messaging",
        f"services/{service.name}",
    )
    return {sql.place: sql.clause for sql in texts_in(*folders)} | {
        f"{module_name(file)}.{name}": value
        for file in sources(*folders)
        if "sqlalchemy" in file.read_text(encoding="utf-8")
        for name, value in vars(import_module(module_name(file))).items()
        if isinstance(value, Executable) and not isinstance(value, FunctionElement)
    }


async def columns_returned(
    db: asyncpg.Connection, statements: dict[str, Executable]
) -> dict[str, list[str]]:
    """Return the result columns of each statement, skipping statements on tables that this service does not have."""
    found = {}
    for name, statement in statements.items():
        try:
            prepared = await db.prepare(sql_of(statement))
        except asyncpg.UndefinedTableError:
            continue
        found[name] = [column.name for column in prepared.get_attributes()]
    return found


@pytest.mark.parametrize("name", SERVICES)
async def test_added_column_does_not_change_the_result_columns_of_any_statement(
    name: str, postgres: TestPostgres
) -> None:
    """A running process caches the result columns of its prepared statements, so ``SELECT *`` would fail."""
    service = declared(name)
    url = await asyncio.to_thread(
        postgres.clone, name, lambda url: upgrade(url, service.migrations)
    )
    statements = statements_of(service)

    async with raw_connection(url) as db:
        before = await columns_returned(db, statements)
        assert len(before) > 40, "too few statements were found to prove anything"

        for metadata in service.tables:
            for table in metadata.tables:
                await db.execute(f'ALTER TABLE "{table}" ADD COLUMN added_later text')
        after = await columns_returned(db, statements)

    assert {name: columns for name, columns in after.items() if columns != before[name]} == {}
