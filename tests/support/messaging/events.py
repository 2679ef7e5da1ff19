"""Sample events for tests of the ``shared`` package."""

import hashlib
from datetime import date

from shared.contracts.amendments import RollRequested
from shared.contracts.membership import BulletinPublished
from shared.db.event_tables import incoming_aggregates, incoming_events, poison_messages
from shared.db.transaction import Transaction
from shared.kernel.chain import EMPTY_HEAD
from shared.kernel.ids import new_id


def an_event(aggregate_id: str | None = None) -> RollRequested:
    """Return a sample event for ``aggregate_id``, or for a new aggregate by default."""
    return RollRequested(request_id=aggregate_id or new_id("rrq"), proposal_id=new_id("prp"))


def a_numbered_event(aggregate_id: str, number: int) -> BulletinPublished:
    """Return a sample event whose payload contains ``number``, its position within the aggregate."""
    day = date(2026, 1, 1)
    return BulletinPublished(
        bulletin_id=aggregate_id,
        number=number,
        erratum_of=None,
        from_day=day,
        to_day=day,
        members_count=0,
        joined_count=0,
        ceased_count=0,
        register_version=0,
        register_head=EMPTY_HEAD,
    )


async def add_dead_event(tx: Transaction) -> str:
    """Insert a dead-lettered event into a service's event inbox and return its id."""
    event_id = new_id("evt")
    of_aggregate = {"source": "amendments", "aggregate_id": new_id("bal")}
    await tx.add(incoming_aggregates, of_aggregate)
    event = {"event_id": event_id, "sequence": 1, "follows": 0, "body": "{}", "status": "dead"}
    await tx.add(incoming_events, {**of_aggregate, **event, "type": "amendments.nothing.heard.v1"})
    return event_id


async def add_poison_message(tx: Transaction, body: bytes = b"no event") -> str:
    """Store a poison message and return its id. The first release stored such messages during database outages."""
    sha256 = hashlib.sha256(body).hexdigest()
    reason = "it crashed a process"
    await tx.save(poison_messages, {"sha256": sha256, "reason": reason, "body": body})
    return sha256
