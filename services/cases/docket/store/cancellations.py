"""Queries that tell to which unit a cancellation was applied."""

from datetime import datetime

from shared.contracts.cases import CancellationDecided
from shared.db.transaction import Transaction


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
