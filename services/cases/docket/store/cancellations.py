"""Queries that tell to which unit a cancellation was applied, and what has become of its membership."""

from datetime import date, datetime

from sqlalchemy import bindparam, select

from shared.contracts.cases import CancellationDecided
from shared.contracts.membership import Ending
from shared.db.transaction import Transaction
from shared.kernel.time_limits import end_of
from shared.stores.roster.roster import latest_real_version, roster_periods


async def find_announced_unit(tx: Transaction, decision_number: str) -> str | None:
    """Return the unit in the event that announced a cancellation, or None if that event has expired."""
    unit: str | None = await tx.value(
        """
        SELECT CAST(body AS json) -> 'data' ->> 'member_id' FROM outgoing_events
        WHERE aggregate_id = :decision AND type = :type ORDER BY sequence LIMIT 1
        """,
        decision=decision_number,
        type=CancellationDecided.type,
    )
    return unit


async def was_member_since(tx: Transaction, unit: str, since: datetime) -> bool:
    """Check whether ``unit`` was in the register at ``since``, or at any later time."""
    was_member = await tx.value(
        "SELECT true FROM roster_periods WHERE member_id = :unit AND (left_at IS NULL OR left_at >= :since) LIMIT 1",
        unit=unit,
        since=since,
    )
    return bool(was_member)


_LATEST_PERIOD = select(*roster_periods.c["ending", "left_at"]).where(
    roster_periods.c.member_id == bindparam("unit"),
    roster_periods.c.entered_version == latest_real_version(bindparam("unit")),
)


async def has_rejoined(tx: Transaction, unit: str, expelled_on: date) -> bool:
    """Check whether ``unit`` has been a member again since a cancellation ended its membership on ``expelled_on``."""
    period = await tx.row(_LATEST_PERIOD, unit=unit)
    if period is None:
        return False
    return bool(period.ending != Ending.CANCELLED or period.left_at > end_of(expelled_on, tx.zone))
