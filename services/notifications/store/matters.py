"""What notifications knows of a new entry in a matter: the event that comes just before the one that makes the notice."""

import json

from sqlalchemy import and_, bindparam, select

from shared.contracts.cases import MatterExplained
from shared.db.event_tables import incoming_events
from shared.db.work import Work

_this, _before = incoming_events.c, incoming_events.alias("before").c
_BEFORE = select(_before.body).where(
    and_(_this.source == "cases", _this.event_id == bindparam("event_id")),
    and_(_before.source == _this.source, _before.aggregate_id == _this.aggregate_id),
    _before.sequence == _this.sequence - 1,
    _before.type == MatterExplained.type,
)


async def explanation_of(work: Work, event_id: str) -> MatterExplained | None:
    """What the entry is that an event announces. None if cases has not said so."""
    body = await work.value(_BEFORE, event_id=event_id)
    return None if body is None else MatterExplained.model_validate(json.loads(body)["data"])
