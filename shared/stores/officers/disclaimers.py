"""Disclaimers: an officer's statements that a member has appointed them as its representative without their consent.

A member can appoint anybody, and could otherwise exclude every officer from the decisions that concern it. The
membership service owns the data, and the other services store a copy.
"""

from sqlalchemy import Column, Table, Text

from shared.contracts.membership_officers import MandatesDisclaimed
from shared.db.base import IdText, Instant, SubjectText, new_metadata
from shared.db.transaction import Reader, Transaction
from shared.kernel.actor import Subject
from shared.stores.officers.officers import appointed_at

metadata = new_metadata()

disclaimers = Table(
    "disclaimers",
    metadata,
    Column("id", IdText, primary_key=True),
    Column("subject", SubjectText, nullable=False, index=True),
    Column("name", Text, nullable=False),
    Column("member_id", IdText, nullable=False, index=True),
    Column("created_at", Instant, nullable=False),
)


def disclaimed_by(subject: str) -> str:
    """Return an SQL query for the members whose mandates the person ``subject``, an SQL expression, has disclaimed.

    A disclaimer also covers the member's later mandates. It lapses when the person is appointed anew, because they may
    have worked for the member in between.
    """
    return f"""
        SELECT disclaimers.member_id FROM disclaimers WHERE disclaimers.subject = {subject}
          AND disclaimers.created_at >= coalesce({appointed_at(subject)}, '-infinity')
    """  # noqa: S608 - callers pass a constant


_DISCLAIMED = disclaimed_by(":subject")


async def disclaimed_members(db: Reader, officer: Subject) -> set[str]:
    """Return the ids of the members whose mandates ``officer`` has disclaimed."""
    return {row.member_id for row in await db.rows(_DISCLAIMED, subject=str(officer))}


async def save_disclaimer(tx: Transaction, event: MandatesDisclaimed) -> None:
    row = {
        "id": event.disclaimer_id,
        "subject": Subject(event.subject_issuer, event.subject_sub),
        "name": event.name,
        "member_id": event.member_id,
        "created_at": event.disclaimed_at,
    }
    await tx.save(disclaimers, row)
