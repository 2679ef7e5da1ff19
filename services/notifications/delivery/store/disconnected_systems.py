"""SQL for the disconnected systems whose webhooks have yet to be checked."""

from dataclasses import dataclass
from datetime import datetime

from services.notifications.notices.tables import disconnected_systems
from shared.db.rows import from_row, to_row
from shared.db.sql_time import NOW
from shared.db.transaction import Reader, Transaction
from shared.kernel.actor import Subject


@dataclass(frozen=True, slots=True, kw_only=True)
class DisconnectedSystem:
    """A system whose mandate has ended, and whose webhooks are checked at ``due_at``."""

    representative_id: str
    member_id: str
    subject: Subject
    name: str
    due_at: datetime


async def find_former_holder(db: Reader, representative_id: str) -> Subject | None:
    """Return the holder of a mandate, or None if the roster does not show yet that the mandate has ended."""
    subject = await db.value(
        """
        SELECT subject FROM roster_mandates
        WHERE representative_id = :id AND (removed_at IS NOT NULL OR valid_until <= :now)
        """,
        id=representative_id,
    )
    return Subject.parse(subject) if subject else None


async def save_system(tx: Transaction, system: DisconnectedSystem) -> None:
    await tx.save(disconnected_systems, to_row(disconnected_systems, system))


_TAKE_DUE = (
    disconnected_systems.delete()
    .where(disconnected_systems.c.due_at <= NOW)
    .returning(disconnected_systems)
)


async def take_due_systems(tx: Transaction) -> list[DisconnectedSystem]:
    """Delete and return the systems whose check is due."""
    return [from_row(DisconnectedSystem, row) for row in await tx.rows(_TAKE_DUE)]


async def next_system_check_at(tx: Transaction) -> datetime | None:
    due_at: datetime | None = await tx.value(
        "SELECT min(due_at) FROM disconnected_systems WHERE due_at > :now"
    )
    return due_at
