"""What notifications knows of the versions of the convention: the events that describe them."""

import json

from sqlalchemy import bindparam, select

from shared.contracts.amendments import ConventionDescribed
from shared.db.event_tables import incoming_events
from shared.db.work import Work

_DESCRIPTIONS = (
    select(incoming_events.c.body)
    .where(
        incoming_events.c.source == "amendments",
        incoming_events.c.aggregate_id == bindparam("convention"),
        incoming_events.c.type == ConventionDescribed.type,
    )
    .order_by(incoming_events.c.sequence.desc())
)


async def find_description(
    work: Work, convention_id: str, version: int
) -> ConventionDescribed | None:
    """What a version changed, or None if no event says so."""
    rows = await work.rows(_DESCRIPTIONS, convention=convention_id)
    said = (json.loads(row.body)["data"] for row in rows)
    return next((ConventionDescribed(**data) for data in said if data["version"] == version), None)
