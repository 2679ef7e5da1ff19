"""Makes PostgreSQL report a full disk, without filling one."""

from contextlib import suppress

from sqlalchemy.exc import DBAPIError

from shared.db.database import Database

RAISE_DISK_FULL = "BEGIN RAISE EXCEPTION 'No space left on device' USING ERRCODE = 'disk_full'; END"
"""A PL/pgSQL block that fails as a write to a full disk does."""


async def fail_on_full_disk(database: Database) -> None:
    """Run a statement that fails. ``database`` remembers that for a minute, so other tests must not share it."""
    with suppress(DBAPIError):
        async with database.begin() as tx:
            await tx.run(f"DO $$ {RAISE_DISK_FULL} $$")
