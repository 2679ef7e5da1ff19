"""SQL for member mergers and the resulting successors, including chains of several mergers (Art. 28)."""

from collections.abc import Iterable

from sqlalchemy import and_, exists, select

from services.notifications.notices.tables import mergers
from services.notifications.petitions.tables import petitions
from shared.contracts.membership import MemberEnded
from shared.db.transaction import Transaction
from shared.stores.roster.roster import roster_periods

_NOT_REVERSED = ~exists().where(  # a reversed termination adds a later row for the same period
    roster_periods.c.period_id == mergers.c.period_id,
    roster_periods.c.entered_version > mergers.c.register_version,
)
_direct_successions = (
    select(*mergers.c["member_id", "recorded_at", "successor_id", "register_version"])
    .where(_NOT_REVERSED)
    .cte("successions", recursive=True)
)
successions = _direct_successions.union_all(
    select(
        *_direct_successions.c["member_id", "recorded_at"],
        *mergers.c["successor_id", "register_version"],
    ).where(
        mergers.c.member_id == _direct_successions.c.successor_id,
        mergers.c.register_version > _direct_successions.c.register_version,
        _NOT_REVERSED,
    )
)
"""Recursive CTE that pairs each merged unit and its merger time with each direct or indirect successor."""

INHERITS_PETITION = and_(
    successions.c.member_id == petitions.c.member_id,
    successions.c.recorded_at >= petitions.c.created_at,
)
"""SQL join condition that is true if a row of ``successions`` passes a petition on to the successor.

Petitions that a unit submits after rejoining are not passed on.
"""


async def save_mergers(tx: Transaction, changes: Iterable[object]) -> None:
    """Store the mergers among the given member register ``changes``. Storing a merger again has no effect."""
    rows = (
        {
            "register_version": change.register_version,
            "period_id": change.period_id,
            "member_id": change.member_id,
            "successor_id": change.successor_member_id,
            "recorded_at": change.recorded_at,
        }
        for change in changes
        if isinstance(change, MemberEnded) and change.successor_member_id
    )
    await tx.save(mergers, *rows)
