"""Queries on the founding."""

from datetime import datetime

from sqlalchemy import select

from services.amendments.founding.domain.founding import Founding
from services.amendments.founding.domain.lifecycle import FoundingAction, FoundingStatus
from services.amendments.founding.tables import foundings
from shared.db.rows import from_row, to_row
from shared.db.transaction import Reader, Transaction
from shared.kernel.actor import Actor, Role
from shared.kernel.agenda import Due
from shared.kernel.errors import NotFound
from shared.kernel.terms import end_of

_FOUNDING = select(foundings)


async def find_founding(db: Reader) -> Founding | None:
    """The founding, or None if its units have not been named yet."""
    row = await db.row(_FOUNDING)
    return None if row is None else from_row(Founding, row)


async def get_founding(db: Reader) -> Founding:
    """The founding. Raises NotFound."""
    founding = await find_founding(db)
    if founding is None:
        raise NotFound
    return founding


_LOCKED = select(foundings).with_for_update()


async def lock_founding(tx: Transaction) -> Founding:
    """Lock the founding and return it. Raises NotFound."""
    row = await tx.row(_LOCKED)
    if row is None:
        raise NotFound
    return from_row(Founding, row)


async def save_founding(tx: Transaction, founding: Founding) -> None:
    """Insert or update the founding."""
    await tx.save(foundings, to_row(foundings, founding))


async def next_publication(tx: Transaction) -> datetime | None:
    """When the signed text is published by itself, or None."""
    day = await tx.value("SELECT publish_by FROM foundings WHERE status = 'valid'")
    return None if day is None else end_of(day, tx.zone)


_VALID = select(foundings).where(foundings.c.status == FoundingStatus.VALID)


async def publication_due(db: Reader, actor: Actor) -> list[Due]:
    """For the agenda: the publication of a convention that all units have signed."""
    row = await db.row(_VALID)
    if row is None:
        return []
    due = Due(
        path="founding",
        title_zh=None,
        basis=row.basis,
        ends_at=end_of(row.publish_by, db.zone),
        binds=(Role.SECRETARY,),
        is_mine=actor.has(Role.SECRETARY),
        then=FoundingAction.PUBLICATION,
    )
    return [due]
