"""The append-only audit log (the ``acts`` table), which records who changed which resource and when."""

from typing import Any

from sqlalchemy import ARRAY, Column, Index, String, Table, Text, bindparam, func, select

from shared.db.base import IdText, Instant, SubjectText, new_metadata
from shared.db.pagination import paginated
from shared.db.transaction import Transaction
from shared.kernel.actor import Actor
from shared.kernel.ids import new_id

metadata = new_metadata()

acts = Table(
    "acts",
    metadata,
    Column("id", IdText, primary_key=True),
    Column("at", Instant, nullable=False),
    Column("subject", SubjectText, nullable=False),
    Column("member_id", IdText),
    Column("roles", ARRAY(String(20)), nullable=False),
    Column("operation", String(80), nullable=False),
    Column("resource", Text(collation="C"), nullable=False),
    Column("request_id", String(64)),
    info={"only_changes": ()},
)
Index("ix_acts_resource_id", acts.c.resource, acts.c.id)
Index("ix_acts_member_id_id", acts.c.member_id, acts.c.id)

BACKUPS_RESOURCE = "/backups"
"""The resource path of the audit log entries that ``gongyue backup`` writes."""

_resource: Any = bindparam("resource")
ACTS = paginated(
    select(acts).where(func.starts_with(acts.c.resource, _resource)), acts.c.id, descending=True
)
"""Query for the audit log entries whose resource path starts with the ``resource`` parameter, newest first."""

ACTS_OF_UNIT = paginated(
    select(acts).where(acts.c.member_id == bindparam("member_id")), acts.c.id, descending=True
)
"""Query for the audit log entries made on behalf of the member ``member_id``, newest first."""


async def record_audit_entry(
    tx: Transaction, actor: Actor, operation: str, resource: str, request_id: str | None
) -> None:
    """Add an audit log entry for a change made by ``actor``.

    ``operation`` is the route's ``operationId``, and ``resource`` is the path of the changed resource.
    """
    await tx.add(
        acts,
        {
            "id": new_id("act"),
            "at": tx.now,
            "subject": actor.subject,
            "member_id": actor.member_id,
            "roles": sorted(actor.roles),
            "operation": operation,
            "resource": resource,
            "request_id": request_id,
        },
    )
