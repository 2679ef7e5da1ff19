"""SQL queries for the ``officers`` table, which exists in every service."""

from typing import Any

from sqlalchemy import select

from shared.db.pagination import paginated
from shared.db.rows import from_row, to_row
from shared.db.transaction import Reader, Transaction
from shared.kernel.officer import Officer
from shared.stores.officers.officers import (
    end_calendar_feed_on_leaving,
    officers,
    record_appointment,
)

ALL = paginated(select(officers), officers.c.id)


def officer_from_row(row: Any) -> Officer:
    """Convert a database row to an ``Officer``."""
    return from_row(Officer, row, roles=None if row.roles is None else frozenset(row.roles))


async def read_officers(db: Reader) -> list[Officer]:
    """Return all officers, including those who have left. The list is small enough to load at once."""
    return [officer_from_row(row) for row in await db.rows(ALL)]


async def lock_officers(tx: Transaction) -> list[Officer]:
    """Return all officers, and block concurrent changes to officers until the transaction ends."""
    await tx.run("SELECT pg_advisory_xact_lock(hashtext('officers'))")
    return await read_officers(tx)


async def save_officer(tx: Transaction, officer: Officer) -> None:
    await record_appointment(tx, officer.subject, officer)
    await end_calendar_feed_on_leaving(tx, officer.subject, officer)
    roles = None if officer.roles is None else sorted(officer.roles)
    await tx.save(officers, to_row(officers, officer, roles=roles))


async def has_members(db: Reader) -> bool:
    """Check whether the register has any current or former member."""
    return bool(await db.value("SELECT EXISTS (SELECT FROM members)"))
