"""Searches whole databases for personal data."""

import json
from collections.abc import Mapping

import asyncpg

from tests.support.postgres import raw_connection

Cells = set[tuple[str, str]]
"""The contents of databases, as pairs of ``service.table.column`` and a value in lower case."""


async def find_traces(urls: Mapping[str, str], *values: str) -> set[str]:
    """Search the databases for ``values`` and return each ``service.table.column`` that contains one."""
    return columns_with(await read_cells(urls), *values)


def columns_with(cells: Cells, *values: str) -> set[str]:
    """Return the columns that contain one of ``values``, in any letter case, as text or escaped for JSON."""
    forms = {form.lower() for value in values for form in (value, json.dumps(value)[1:-1])}
    return {column for column, content in cells if any(form in content for form in forms)}


async def read_cells(urls: Mapping[str, str]) -> Cells:
    """Read all text, JSON and binary columns. ``urls`` maps service names to database URLs."""
    cells = set()
    for service, url in urls.items():
        async with raw_connection(url) as connection:
            cells |= {
                (f"{service}.{column}", content.decode(errors="replace").lower())
                for column, content in await _read_columns(connection)
                if content
            }
    return cells


async def _read_columns(connection: asyncpg.Connection) -> list[asyncpg.Record]:
    columns = await connection.fetch(
        """
        SELECT table_name, column_name, data_type = 'bytea' FROM information_schema.columns
        WHERE table_schema = 'public' AND data_type IN ('text', 'character varying', 'json', 'jsonb', 'ARRAY', 'bytea')
        """
    )
    assert columns, "the database is empty"
    reads = []
    for table, column, is_bytes in columns:
        content = f'"{column}"' if is_bytes else f"""convert_to(CAST("{column}" AS text), 'UTF8')"""
        reads.append(f"SELECT '{table}.{column}', {content} FROM {table}")
    return await connection.fetch(" UNION ".join(reads))
