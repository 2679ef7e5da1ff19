"""Searches whole databases for personal data."""

import json
from collections.abc import Mapping

import asyncpg


async def find_traces(urls: Mapping[str, str], *values: str) -> set[str]:
    """Search the databases for ``values`` and return each ``service.table.column`` that contains one.

    The search is case-insensitive and covers text, JSON and binary columns. ``urls`` maps service names to database
    URLs.
    """
    forms = sorted({f.lower() for value in values for f in (value, json.dumps(value)[1:-1])})
    found = set()
    for service, url in urls.items():
        connection = await asyncpg.connect(url.replace("+asyncpg", ""))
        try:
            found |= {f"{service}.{place}" for place in await _columns_with(connection, forms)}
        finally:
            await connection.close()
    return found


async def _columns_with(connection: asyncpg.Connection, forms: list[str]) -> list[str]:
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
    rows = await connection.fetch(" UNION ".join(reads))
    return [
        place
        for place, content in rows
        if content and any(form in content.decode(errors="replace").lower() for form in forms)
    ]
