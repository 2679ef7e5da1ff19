"""Prepares every raw SQL statement in PostgreSQL, to find errors even in statements that rarely run."""

import asyncio
from collections.abc import Iterable

import asyncpg
import pytest
from sqlalchemy import text

from shared.db.migration_runner import upgrade
from tests.architecture.source_code import SERVICES, declared
from tests.architecture.sql_in_code import SqlText, texts_in
from tests.support.checks.statements import sql_of
from tests.support.postgres import TestPostgres, raw_connection

SUPPLIED = {"now", "zone"}
"""``Reader`` adds these values to each call."""


async def errors_of(texts: Iterable[SqlText], name: str, postgres: TestPostgres) -> dict[str, str]:
    """Prepare ``texts`` in the migrated database of the service ``name``, and return the errors by source location."""
    migrations = declared(name).migrations
    url = await asyncio.to_thread(postgres.clone, name, lambda url: upgrade(url, migrations))
    errors = {}
    async with raw_connection(url) as db:
        for sql in texts:
            try:
                await db.prepare(sql_of(sql.clause))
            except asyncpg.PostgresError as error:
                errors[sql.place] = str(error)
            if missing := values_missing(sql):
                errors[sql.place] = f"the call passes no {', '.join(missing)}"
    return errors


def values_missing(sql: SqlText) -> list[str]:
    needed = {name for name, value in sql.clause.compile().binds.items() if value.required}
    return [] if sql.passed is None else sorted(needed - sql.passed - SUPPLIED)


@pytest.mark.parametrize("name", SERVICES)
async def test_raw_sql_of_a_service_is_valid_in_its_database(
    name: str, postgres: TestPostgres
) -> None:
    texts = list(texts_in(f"services/{name}"))
    assert len(texts) > 10
    assert await errors_of(texts, name, postgres) == {}


async def test_shared_raw_sql_is_valid_in_at_least_one_service_database(
    postgres: TestPostgres,
) -> None:
    """Not every service has every shared table: membership has no roster."""
    texts = list(texts_in("shared"))
    assert len(texts) > 10
    first, *others = [await errors_of(texts, name, postgres) for name in SERVICES]
    assert {place: first[place] for place in set(first).intersection(*others)} == {}


async def test_invalid_raw_sql_is_detected(postgres: TestPostgres) -> None:
    written = {
        "right": "SELECT status FROM matters WHERE id = :id AND created_at < :now",
        "column": "SELECT state FROM matters WHERE id = :id",
        "table": "SELECT id FROM circulars",
        "syntax": "DELETE matters",
        "value": "SELECT status FROM matters WHERE id = :matter_id",
    }
    texts = [SqlText(place, text(sql), frozenset({"id"})) for place, sql in written.items()]
    assert set(await errors_of(texts, "cases", postgres)) == set(written) - {"right"}
