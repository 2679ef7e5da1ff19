"""Which unit has taken the place of which, also over several mergers (Art. 28)."""

from collections.abc import Iterable

from sqlalchemy import and_, exists, select

from services.notifications.notices.tables import mergers
from services.notifications.petitions.tables import petitions
from shared.contracts.membership import MemberEnded
from shared.db.roster import roster_periods
from shared.db.transaction import Transaction

_STANDS = ~exists().where(  # a period whose ending was reversed has a further row
    roster_periods.c.period_id == mergers.c.period_id,
    roster_periods.c.entered_version > mergers.c.register_version,
)
_first = (
    select(*mergers.c["member_id", "recorded_at", "successor_id", "register_version"])
    .where(_STANDS)
    .cte("successions", recursive=True)
)
successions = _first.union_all(
    select(
        *_first.c["member_id", "recorded_at"], *mergers.c["successor_id", "register_version"]
    ).where(
        mergers.c.member_id == _first.c.successor_id,
        mergers.c.register_version > _first.c.register_version,
        _STANDS,
    )
)
"""Each unit that has merged, when it did, and each of its successors."""

INHERITS = and_(
    successions.c.member_id == petitions.c.member_id,
    successions.c.recorded_at >= petitions.c.created_at,
)
"""SQL: a row of ``successions`` passes a petition on. What a unit submits after its return is its own."""


async def note_mergers(tx: Transaction, changes: Iterable[object]) -> None:
    """Store the mergers among ``changes`` of the register. Storing one again changes nothing."""
    rows = (
        {
            "register_version": c.register_version,
            "period_id": c.period_id,
            "member_id": c.member_id,
            "successor_id": c.successor_member_id,
            "recorded_at": c.recorded_at,
        }
        for c in changes
        if isinstance(c, MemberEnded) and c.successor_member_id
    )
    await tx.save(mergers, *rows)
