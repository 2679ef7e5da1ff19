"""Secret URLs for calendar feeds.

Clients such as Outlook fetch a feed without an access token, so its URL contains a secret instead.
"""

import hashlib
from typing import Any

from sqlalchemy import Column, Index, String, Table, bindparam, delete, select

from shared.db.base import IdText, Instant, SubjectText, new_metadata
from shared.db.transaction import Reader, Transaction
from shared.kernel.actor import Actor
from shared.stores.officers.officers import officers

metadata = new_metadata()

calendars = Table(
    "calendars",
    metadata,
    Column("digest", String(64), primary_key=True, comment="SHA-256 of the secret"),
    Column("subject", SubjectText, nullable=False),
    Column("member_id", IdText),
    Column("created_at", Instant, nullable=False),
)
Index("ix_calendars_subject", calendars.c.subject)


async def create_calendar_feed(tx: Transaction, actor: Actor, secret: str) -> None:
    """Create a calendar feed with this secret for the caller, revoking the caller's previous feed."""
    await revoke_calendar_feed(tx, actor)
    await tx.save(
        calendars,
        {
            "digest": _digest(secret),
            "subject": actor.subject,
            "member_id": actor.member_id,
            "created_at": tx.now,
        },
    )


_member_id: Any = bindparam("member_id", type_=calendars.c.member_id.type)
_DELETE_FEED = delete(calendars).where(
    calendars.c.subject == bindparam("subject", type_=calendars.c.subject.type),
    calendars.c.member_id.is_not_distinct_from(_member_id),
)


async def revoke_calendar_feed(tx: Transaction, actor: Actor) -> None:
    """Revoke the caller's calendar feed: the personal one, or the one for the member that the caller represents."""
    await tx.run(_DELETE_FEED, subject=actor.subject, member_id=actor.member_id)


_OWNER = (
    select(*calendars.c["subject", "member_id"], *officers.c["roles", "only_case"])
    .outerjoin(
        officers, (officers.c.subject == calendars.c.subject) & calendars.c.member_id.is_(None)
    )
    .where(calendars.c.digest == bindparam("digest"))
)


async def find_calendar_owner(db: Reader, secret: str) -> tuple[Actor, bool] | None:
    """Look up the owner of the calendar feed with this secret. Return None if the secret is unknown.

    The result is the owner, with their current roles, and a flag that is True if Gongyue itself manages those roles.
    Roles from an external identity provider are ignored, because Gongyue is not notified when they are revoked.
    """
    row = await db.row(_OWNER, digest=_digest(secret))
    if row is None:
        return None
    owner = Actor(row.subject, frozenset(row.roles or ()), row.member_id, only_case=row.only_case)
    return owner, row.roles is not None


def _digest(secret: str) -> str:
    return hashlib.sha256(secret.encode()).hexdigest()
