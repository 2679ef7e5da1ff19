"""Officers, in the table that all services have."""

from typing import Any

from sqlalchemy import select

from shared.db.officers import officers
from shared.db.pagination import paginated
from shared.db.rows import from_row, to_row
from shared.db.transaction import Reader, Transaction
from shared.kernel.officer import Officer

ALL = paginated(select(officers), officers.c.id)


def officer_in(row: Any) -> Officer:
    """The officer in a row."""
    return from_row(Officer, row, roles=None if row.roles is None else frozenset(row.roles))


async def read_officers(db: Reader) -> list[Officer]:
    """All officers, also those who have left. They are few."""
    return [officer_in(row) for row in await db.rows(ALL)]


async def lock_officers(tx: Transaction) -> list[Officer]:
    """The same. Others who change officers wait for this transaction."""
    await tx.run("SELECT pg_advisory_xact_lock(hashtext('officers'))")
    return await read_officers(tx)


async def save_officer(tx: Transaction, officer: Officer) -> None:
    """Store an officer."""
    roles = None if officer.roles is None else sorted(officer.roles)
    await tx.save(officers, to_row(officers, officer, roles=roles))


async def has_members(db: Reader) -> bool:
    """Whether any unit is or was a member."""
    return bool(await db.value("SELECT EXISTS (SELECT FROM members)"))
