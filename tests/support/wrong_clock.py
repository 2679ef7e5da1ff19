"""Simulate a system clock that ran ahead and has since been corrected."""

from datetime import timedelta

from sqlalchemy import text

from shared.db.database import Database

_INSTANTS = text(
    """
    SELECT table_name, array_agg(CAST(column_name AS text)) AS columns
    FROM information_schema.columns JOIN information_schema.tables USING (table_schema, table_name)
    WHERE table_schema = 'public' AND table_type = 'BASE TABLE' AND is_generated = 'NEVER'
      AND data_type = 'timestamp with time zone'
    GROUP BY table_name
    """
)


async def shift_timestamps(database: Database, ahead: timedelta = timedelta(hours=8)) -> None:
    """Add ``ahead`` to every timestamp in ``database``, as if the clock had been fast when they were written."""
    async with database.engine.begin() as db:
        for table, columns in (await db.execute(_INSTANTS)).all():
            changes = ", ".join(f"{column} = {column} + :ahead" for column in columns)
            await db.execute(text(f"UPDATE {table} SET {changes}"), {"ahead": ahead})
