"""Reads the rows in a backup file, and compares them with a database."""

import asyncio
import json
import re
from collections import Counter, defaultdict
from collections.abc import AsyncIterator, Sequence
from contextlib import asynccontextmanager
from functools import partial
from io import BytesIO
from pathlib import Path
from zipfile import ZipFile

import asyncpg

from shared.db.migration_runner import upgrade
from shared.service.declaration import Service
from tests.support.deployment.converted_values import Conversion, conversions_of
from tests.support.postgres import TestPostgres, raw_connection

_COPIED_COLUMNS = """
SELECT attname FROM pg_attribute
WHERE attrelid = to_regclass($1) AND attnum > 0 AND NOT attisdropped AND attgenerated = '' ORDER BY attnum
"""


async def lost_data(
    file: Path,
    service: Service,
    postgres: TestPostgres,
    also_converted: Sequence[Conversion] = (),
) -> list[str]:
    """Describe each table of the backup ``file`` that has lost a column, row or value in the database of ``service``.

    Columns are compared by name. The values that the release's conversions or ``also_converted`` name are left out.
    """
    conversions = [*conversions_of(file.stem), *also_converted]
    lost = []
    async with (
        _tables_as_saved(file, service, postgres) as (saved, tables),
        raw_connection(service.settings.database_url.get_secret_value()) as restored,
    ):
        for table in tables:
            own = [conversion for conversion in conversions if conversion.table == table]
            if loss := await _loss_in(table, saved, restored, own):
                lost.append(f"{table}: {loss}")
    return lost


@asynccontextmanager
async def _tables_as_saved(
    file: Path, service: Service, postgres: TestPostgres
) -> AsyncIterator[tuple[asyncpg.Connection, list[str]]]:
    """Yield a connection whose temporary tables have the unchanged rows of the backup, and the names of the tables.

    A backup has no column names, so they come from the schema of its revision.
    """
    with ZipFile(file) as archive:
        revision = json.loads(archive.read("revisions.json"))[service.name]
        contents = {
            name.removeprefix(f"{service.name}/"): archive.read(name)
            for name in archive.namelist()
            if name.startswith(f"{service.name}/")
        }
    assert contents

    create_tables = partial(upgrade, migrations=service.migrations, revision=revision)
    url = await asyncio.to_thread(postgres.clone, f"{service.name}_{revision}", create_tables)
    async with raw_connection(url) as db:
        for table, rows in contents.items():
            columns = ", ".join(f'"{column}"' for column in await _columns(db, table))
            await db.execute(
                f'CREATE TEMP TABLE "{table}" AS SELECT {columns} FROM "{table}" LIMIT 0'
            )
            await db.copy_to_table(table, source=BytesIO(rows), format="binary")
        yield db, list(contents)


async def _loss_in(
    table: str,
    saved: asyncpg.Connection,
    restored: asyncpg.Connection,
    conversions: Sequence[Conversion],
) -> str | None:
    for_all_rows = [conversion for conversion in conversions if conversion.where is None]
    if any(not conversion.columns for conversion in for_all_rows):
        return None

    ignored = {column for conversion in for_all_rows for column in conversion.columns}
    columns = [column for column in await _columns(saved, table) if column not in ignored]
    columns_now = await _columns(restored, table)
    if not columns_now:
        return "the table is gone"
    if gone := [column for column in columns if column not in columns_now]:
        return f"the column {gone[0]} is gone"

    rows_now = await _rows(restored, table, columns)
    for compared, rows in (await _rows_to_keep(saved, table, columns, conversions)).items():
        found = Counter(tuple(row[column] for column in compared) for row in rows_now)
        if missing := rows - found:
            return f"{missing.total()} of its rows are changed or gone"
    return None


async def _rows_to_keep(
    saved: asyncpg.Connection, table: str, columns: Sequence[str], conversions: Sequence[Conversion]
) -> dict[tuple[str, ...], Counter[tuple[str | None, ...]]]:
    """Return the values that must survive, grouped by the columns that no conversion changes in their row."""
    applied = defaultdict(list)
    for conversion in conversions:
        # An older backup may lack the column, and then has nothing to convert.
        if conversion.where and set(conversion.columns) <= set(columns):
            selected = f'SELECT ctid FROM "{table}" WHERE {conversion.where}'
            for (place,) in await saved.fetch(selected):
                applied[place].append(conversion)

    kept: dict[tuple[str, ...], Counter[tuple[str | None, ...]]] = defaultdict(Counter)
    for row in await _rows(saved, table, columns):
        own = applied[row["ctid"]]
        if all(conversion.columns for conversion in own):
            changed = {column for conversion in own for column in conversion.columns}
            compared = tuple(column for column in columns if column not in changed)
            kept[compared][tuple(row[column] for column in compared)] += 1
    return kept


async def _columns(db: asyncpg.Connection, table: str) -> list[str]:
    """Return the columns that a backup has, in its order. A missing table has none."""
    return [name for (name,) in await db.fetch(_COPIED_COLUMNS, f'"{table}"')]


async def _rows(db: asyncpg.Connection, table: str, columns: Sequence[str]) -> list[asyncpg.Record]:
    """Return the ``columns`` of each row as text, and its ``ctid``."""
    values = ", ".join(f'"{column}"::text' for column in columns)
    return await db.fetch(f'SELECT ctid, {values} FROM "{table}"')


class BackupContents:
    """The contents of a backup file."""

    def __init__(self, file: Path) -> None:
        self._archive = ZipFile(file)

    def contains(self, table: str, *values: str | bytes) -> bool:
        """Check whether all ``values`` occur in the rows of ``table``, as text, JSON or binary."""
        rows = self._archive.read(table)
        forms = [
            {v} if isinstance(v, bytes) else {v.encode(), json.dumps(v)[1:-1].encode()}
            for v in values
        ]
        return bool(values) and all(any(form in rows for form in known) for known in forms)

    def unit_with_webhooks(self) -> str:
        """Return the id of a member that has a webhook. In the example data, the id is part of the webhook URL."""
        found = re.search(
            rb"http://[^/]+/(mem_\w{32})", self._archive.read("notifications/webhook_endpoints")
        )
        assert found
        return found[1].decode()
