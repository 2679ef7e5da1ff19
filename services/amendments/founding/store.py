"""SQL queries for the founding of the convention."""

from datetime import datetime

from sqlalchemy import select

from services.amendments.founding.domain.founding import Founding
from services.amendments.founding.domain.lifecycle import FoundingAction, FoundingStatus
from services.amendments.founding.tables import foundings
from shared.db.rows import from_row, to_row
from shared.db.transaction import Reader, Transaction
from shared.kernel.actor import Actor, Role
from shared.kernel.agenda import UpcomingDeadline
from shared.kernel.errors import NotFound
from shared.kernel.time_limits import end_of

_FOUNDING = select(foundings)


async def find_founding(db: Reader) -> Founding | None:
    """Return the convention's founding, or None if the initiating units have not been listed yet."""
    row = await db.row(_FOUNDING)
    return None if row is None else from_row(Founding, row)


async def get_founding(db: Reader) -> Founding:
    """Return the convention's founding, or raise ``NotFound`` if the initiating units have not been listed yet."""
    founding = await find_founding(db)
    if founding is None:
        raise NotFound
    return founding


_LOCKED = select(foundings).with_for_update()


async def lock_founding(tx: Transaction) -> Founding:
    """Lock the convention's founding row and return the founding, or raise ``NotFound``."""
    row = await tx.row(_LOCKED)
    if row is None:
        raise NotFound
    return from_row(Founding, row)


async def save_founding(tx: Transaction, founding: Founding) -> None:
    await tx.save(foundings, to_row(foundings, founding))


async def next_publication(tx: Transaction) -> datetime | None:
    """Return the time at which the signed convention is published automatically, or None if none awaits publication."""
    day = await tx.value("SELECT publish_by FROM foundings WHERE status = 'valid'")
    return None if day is None else end_of(day, tx.zone)


_VALID = select(foundings).where(foundings.c.status == FoundingStatus.VALID)


async def publication_due(db: Reader, actor: Actor) -> list[UpcomingDeadline]:
    """Return the agenda item for the publication deadline of a fully signed convention, or an empty list."""
    row = await db.row(_VALID)
    if row is None:
        return []

    due = UpcomingDeadline(
        path="founding",
        title_zh=None,
        basis=row.basis,
        ends_at=end_of(row.publish_by, db.zone),
        binds=(Role.SECRETARY,),
        is_mine=actor.has(Role.SECRETARY),
        # The service publishes the convention itself when the deadline ends.
        then=FoundingAction.PUBLICATION,
    )
    return [due]
