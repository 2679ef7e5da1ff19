"""The table of officers (staff members) and their roles.

The membership service owns the data. The other services store a copy, so that a dismissal takes effect immediately.
"""

import math
import time
from collections.abc import Mapping
from dataclasses import dataclass

from sqlalchemy import ARRAY, Column, Integer, Table, Text

from shared.contracts.membership_officers import OfficerChanged
from shared.db.base import EnumText, IdText, Instant, SubjectText, new_metadata
from shared.db.database import Database
from shared.db.rows import from_optional_row
from shared.db.transaction import Reader, Transaction
from shared.kernel.actor import Actor, Role, Subject
from shared.kernel.errors import NotFound
from shared.kernel.officer import Officer

ROLE_CACHE_SECONDS = 1.0

metadata = new_metadata()

officers = Table(
    "officers",
    metadata,
    Column("id", IdText, primary_key=True),
    Column("subject", SubjectText, nullable=False, unique=True),
    Column("name", Text, nullable=False),
    Column("account", Text, nullable=False),
    Column("roles", ARRAY(EnumText(Role))),
    Column("only_case", IdText),
    Column("set_as", Text),
    Column("departures", Integer, nullable=False, server_default="0"),
    Column("version", Integer, nullable=False),
)
"""The officers (staff members) and their roles; see ``Officer``.

Copies outside the membership service do not maintain ``set_as`` or ``departures``.
"""


officer_appointments = Table(
    "officer_appointments",
    metadata,
    Column("subject", SubjectText, primary_key=True),
    Column("since", Instant, comment="Null if unknown"),
)
"""When each officer took office, or was appointed for their present case."""


def appointed_at(subject: str) -> str:
    """Return an SQL expression for the time at which the person ``subject``, an SQL expression, was appointed.

    It is null if the roles come from an external identity provider, or were given by a release up to 0.3.0.
    """
    return (
        f"(SELECT since FROM officer_appointments WHERE officer_appointments.subject = {subject})"  # noqa: S608 - callers pass a constant
    )


_RECORD_APPOINTMENT = f"""
    INSERT INTO officer_appointments (subject, since)
    SELECT CAST(:subject AS text), CASE
        WHEN EXISTS (
            SELECT FROM officers WHERE subject = :subject AND only_case IS NOT DISTINCT FROM :only_case
              AND (only_case IS NOT NULL OR roles IS NULL OR cardinality(roles) > 0)
        ) THEN {appointed_at(":subject")}
        ELSE CAST(:since AS timestamptz) END
    WHERE NOT EXISTS (SELECT FROM officers WHERE subject = :subject AND version >= :version)
    ON CONFLICT (subject) DO UPDATE SET since = excluded.since
"""  # noqa: S608 - a constant


async def record_appointment(
    tx: Transaction, subject: Subject, after: Officer | OfficerChanged
) -> None:
    """Update the time of an officer's appointment. Call this before each change of the officer is saved."""
    is_known = after.roles is not None or after.only_case is not None
    await tx.run(
        _RECORD_APPOINTMENT,
        subject=str(subject),
        version=after.version,
        only_case=after.only_case,
        since=(tx.event_time or tx.now) if is_known else None,
    )


async def end_calendar_feed_on_leaving(
    tx: Transaction, subject: Subject, after: Officer | OfficerChanged
) -> None:
    """Delete the calendar feed of an officer who leaves with this change. Call this before the change is saved."""
    if after.roles is None or after.roles or after.only_case:
        return

    await tx.run(
        """
        DELETE FROM calendars USING officers
        WHERE calendars.subject = :subject AND calendars.member_id IS NULL
          AND officers.subject = :subject AND officers.version < :version
          AND (officers.only_case IS NOT NULL OR officers.roles IS NULL OR cardinality(officers.roles) > 0)
        """,
        subject=str(subject),
        version=after.version,
    )


async def save_officer_copy(tx: Transaction, event: OfficerChanged) -> None:
    """Insert or update the local copy of an officer. A replayed event never overwrites a newer version."""
    subject = Subject(event.subject_issuer, event.subject_sub)
    await record_appointment(tx, subject, event)
    await end_calendar_feed_on_leaving(tx, subject, event)
    await tx.run(
        """
        INSERT INTO officers (id, subject, name, account, roles, only_case, version)
        VALUES (:officer_id, :subject, :name, :account, :roles, :only_case, :version)
        ON CONFLICT (id) DO UPDATE
        SET name = excluded.name, account = excluded.account, roles = excluded.roles,
            only_case = excluded.only_case, version = excluded.version
        WHERE officers.version < excluded.version
        """,
        subject=str(subject),
        **event.model_dump(),
    )


@dataclass(frozen=True, slots=True)
class OfficerCopy:
    """A service's local copy of an officer (staff member).

    ``roles`` is None if the roles come from an external identity provider.
    """

    id: str
    account: str
    roles: list[str] | None
    only_case: str | None
    version: int


async def find_officer_copy(db: Reader, subject: Subject) -> OfficerCopy | None:
    """Return the local copy of an officer's record, or None if the person has never been an officer."""
    return from_optional_row(
        OfficerCopy,
        await db.row(
            "SELECT id, account, roles, only_case, version FROM officers WHERE subject = :subject",
            subject=str(subject),
        ),
    )


async def get_officer_copy(db: Reader, subject: Subject) -> OfficerCopy:
    """Return the local copy of a current or former officer's record, or raise ``NotFound``."""
    officer = await find_officer_copy(db, subject)
    if officer is None:
        raise NotFound
    return officer


async def known_officers(db: Reader) -> list[Actor]:
    """Return all current and former officers with their roles.

    The list is empty if the roles come from an external identity provider.
    """
    rows = await db.rows("SELECT subject, roles FROM officers WHERE roles IS NOT NULL")
    return [Actor(Subject.parse(row.subject), frozenset(map(Role, row.roles))) for row in rows]


class CurrentRoles:
    """A cache of officers' current roles, used to detect access tokens that carry a revoked role.

    It never grants a role. Callers without roles cause no query, and all officers together cause one per second.
    """

    def __init__(self, database: Database) -> None:
        self._database = database
        self._roles_by_subject: Mapping[str, frozenset[str]] = {}
        self._read_at = -math.inf

    async def are_held_by(self, actor: Actor) -> bool:
        """Check whether ``actor`` still holds every role listed in their access token."""
        if not actor.roles:
            return True

        now = time.monotonic()
        is_stale = now - self._read_at > ROLE_CACHE_SECONDS
        if is_stale or not self._cache_allows(actor):  # a role may be newly granted
            async with self._database.read() as db:
                rows = await db.rows("SELECT subject, roles FROM officers WHERE roles IS NOT NULL")
            self._roles_by_subject = {row.subject: frozenset(row.roles) for row in rows}
            self._read_at = now
        return self._cache_allows(actor)

    def _cache_allows(self, actor: Actor) -> bool:
        """Check whether the cache has all of the actor's roles. An actor who is not in the cache passes."""
        return actor.roles.issubset(self._roles_by_subject.get(str(actor.subject), actor.roles))
