"""Officers, in the table that all services have."""

from typing import Any

from sqlalchemy import select

from shared.db.officers import officers
from shared.db.pagination import paginated
from shared.db.rows import from_row, to_row
from shared.db.transaction import Reading, Work
from shared.kernel.officer import Officer

ALL = paginated(select(officers), officers.c.id)


def officer_in(row: Any) -> Officer:
    """The officer in a row."""
    return from_row(Officer, row, roles=None if row.roles is None else frozenset(row.roles))


async def read_officers(reading: Reading) -> list[Officer]:
    """All officers, also those who have left. They are few."""
    return [officer_in(row) for row in await reading.rows(ALL)]


async def lock_officers(work: Work) -> list[Officer]:
    """The same. Others who change officers wait for this transaction."""
    await work.run("SELECT pg_advisory_xact_lock(hashtext('officers'))")
    return await read_officers(work)


async def save_officer(work: Work, officer: Officer) -> None:
    """Store an officer."""
    roles = None if officer.roles is None else sorted(officer.roles)
    await work.save(officers, to_row(officers, officer, roles=roles))


async def has_members(reading: Reading) -> bool:
    """Whether any unit is or was a member."""
    return bool(await reading.value("SELECT EXISTS (SELECT FROM members)"))
