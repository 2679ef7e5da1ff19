"""Queries on versions, translations and interpretations, and the lock for all changes of the convention.

Until a text is imported, the bundled ``summary.json`` is shown.
"""

import json
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date, datetime
from functools import cache
from importlib.resources import files
from typing import Any

from sqlalchemy import Date, Integer, Row, Select, bindparam, case, exists, func, or_, select

from services.amendments.convention.domain.changes import Base
from services.amendments.convention.domain.interpretation import Interpretation
from services.amendments.convention.domain.provision import ConventionText, Translation
from services.amendments.convention.domain.version import BUNDLED, Version, VersionHead
from services.amendments.convention.errors import (
    ConventionNotImported,
    NotYetInForce,
    VersionUnknown,
)
from services.amendments.convention.tables import interpretations, translations, versions
from shared.contracts.amendments import ConventionDescribed, ConventionPromulgated
from shared.db.base import ValueJson
from shared.db.pagination import paginated
from shared.db.rows import from_row, to_row
from shared.db.rulebooks import find_rulebook, newest_rulebook
from shared.db.sql_time import TODAY
from shared.db.transaction import Reader, Transaction
from shared.kernel.errors import NotFound
from shared.kernel.ids import new_id
from shared.kernel.rulebook import REFERENCE_RULEBOOK, Rulebook

_LATEST = (
    select(versions)
    .where(versions.c.in_force_on.is_not(None))
    .order_by(versions.c.number.desc())
    .limit(1)
)
_IN_FORCE = _LATEST.where(
    versions.c.in_force_on <= func.coalesce(bindparam("on", type_=Date), TODAY)
)
ALL_TRANSLATIONS = paginated(select(translations), translations.c.number)
ALL_VERSIONS = paginated(
    select(*(column for column in versions.c if column.name != "text")),
    versions.c.number,
    descending=True,
)


@dataclass(frozen=True, slots=True)
class LockedConvention:
    """The ids under which the events of the convention and of its rulebook are published."""

    id: str
    rulebook_id: str


async def lock_convention(tx: Transaction) -> LockedConvention:
    """Lock the convention until the end of the transaction.

    The clock is read after the lock, so that later changes have later instants.
    """
    await tx.run(
        """
        INSERT INTO convention (id, rulebook_id) VALUES (:id, :rulebook_id) ON CONFLICT DO NOTHING
        """,
        id=new_id("cnv"),
        rulebook_id=new_id("rbk"),
    )
    # During an upgrade, processes of earlier releases keep their responses until `revision` changes.
    locked = await tx.one("""
        UPDATE convention SET revision = revision + 1 RETURNING id, rulebook_id
        """)
    await tx.read_clock()
    return from_row(LockedConvention, locked)


_ALL = select(versions).order_by(versions.c.number)


async def all_versions(db: Reader) -> list[Version]:
    """All versions, oldest first."""
    return [from_row(Version, row) for row in await db.rows(_ALL)]


@dataclass(frozen=True, slots=True)
class FoundText:
    """A version of the convention, and the heads of all versions, oldest first. ``today`` is the day in the organ's zone."""

    version: Version
    all: Sequence[VersionHead] = ()
    today: date = date.min

    def is_in_force(self) -> bool:
        """Whether ``version`` is in force today."""
        in_force = [v.number for v in self.all if v.in_force_on and v.in_force_on <= self.today]
        return self.version.number == max(in_force, default=None)


_ON = bindparam("on", type_=Date)
_SHOWN = func.coalesce(
    bindparam("number", type_=Integer),
    select(_IN_FORCE.with_only_columns(versions.c.number).subquery().c.number).scalar_subquery(),
    case((_ON.is_(None), 1)),
)
_FOUND = select(
    *(column for column in versions.c if column.name != "text"),
    case((versions.c.number == _SHOWN, versions.c.text)).label("text"),
    TODAY.label("today"),
).order_by(versions.c.number)


async def find_text(db: Reader, on: date | None, number: int | None) -> FoundText | None:
    """The text of version ``number``, or else of the day ``on`` (None: today, or version 1 before any is in force)."""
    rows = await db.rows(_FOUND, on=on, number=number)
    shown = next((from_row(Version, row) for row in rows if row.text is not None), None)
    if shown is None:
        return None
    return FoundText(shown, [from_row(VersionHead, row) for row in rows], rows[0].today)


_ONE = select(versions).where(versions.c.number == bindparam("number"))


async def get_version(db: Reader, number: int) -> Version:
    """One version. Raises VersionUnknown."""
    row = await db.row(_ONE, number=number)
    if row is None:
        raise VersionUnknown
    return from_row(Version, row)


async def get_version_in_force(db: Reader, on: date | None = None) -> Version:
    """The version in force on a day, by default today. Raises NotYetInForce."""
    row = await db.row(_IN_FORCE, on=on)
    if row is None:
        raise NotYetInForce
    return from_row(Version, row)


async def get_latest_version(db: Reader) -> Version:
    """The last published version, even if it is not in force yet. Raises ConventionNotImported."""
    row = await db.row(_LATEST)
    if row is None:
        raise ConventionNotImported
    return from_row(Version, row)


async def get_base(db: Reader) -> Base:
    """The latest version and the newest rulebook, on which a proposal must be based. Raises ConventionNotImported."""
    latest = await get_latest_version(db)
    return Base(latest.number, latest.text, await newest_rulebook(db))


async def rulebooks_after(db: Reader, version: int) -> list[tuple[Rulebook, datetime]]:
    """The later versions of the rulebook, each with the moment from which it applies, the newest first."""
    rows = await db.rows(
        "SELECT version, in_force_at FROM rulebooks WHERE version > :version ORDER BY version DESC",
        version=version,
    )
    return [(await get_rulebook(db, row.version), row.in_force_at) for row in rows]


async def get_rulebook(db: Reader, version: int) -> Rulebook:
    """One version of the rulebook. Raises VersionUnknown."""
    rulebook = await find_rulebook(db, version)
    if rulebook is None:
        raise VersionUnknown
    return rulebook


async def save_version(tx: Transaction, *changed: Version) -> None:
    """Insert or update versions. Lock the convention first."""
    await tx.save(versions, *(to_row(versions, version) for version in changed))


async def last_translation(tx: Transaction) -> int:
    """The number of the last change of a translation, or 0. Lock the convention first."""
    return await tx.value("SELECT max(number) FROM translations") or 0


async def save_translation(tx: Transaction, translation: Translation) -> None:
    """Store a change of a translation."""
    await tx.save(translations, to_row(translations, translation))


async def was_announced(tx: Transaction, occasion: str) -> bool:
    """True if there was an event about ``occasion``."""
    return bool(
        await tx.value(
            "SELECT true FROM announcement_counts WHERE aggregate_id = :occasion", occasion=occasion
        )
    )


async def undescribed(tx: Transaction) -> list[int]:
    """The versions that one of the first releases has published, before an upgrade or after the way back."""
    types = {"described": ConventionDescribed.type, "promulgated": ConventionPromulgated.type}
    # Both events are retained. A description stands directly before the last promulgation of its version, or after it.
    rows = await tx.rows(
        """
        WITH said AS (
            SELECT type, sequence, CAST(CAST(body AS jsonb) -> 'data' ->> 'version' AS integer) AS number
            FROM outgoing_events
            WHERE aggregate_id = (SELECT id FROM convention) AND type IN (:described, :promulgated)
        )
        SELECT number FROM versions LEFT JOIN said USING (number) WHERE in_force_on IS NOT NULL GROUP BY number
        HAVING coalesce(max(sequence) FILTER (WHERE type = :described) + 1, -1)
               < coalesce(max(sequence) FILTER (WHERE type = :promulgated), 0)
        ORDER BY number
        """,
        **types,
    )
    return [row.number for row in rows]


async def set_reminder(tx: Transaction, number: int, at: datetime | None) -> None:
    """Store when members hear that a version has come into force. Lock the convention first."""
    await tx.run(
        "UPDATE versions SET remind_at = :at WHERE number = :version", version=number, at=at
    )


async def to_remind(tx: Transaction) -> list[tuple[int, date]]:
    """The ``number`` and ``in_force_on`` of the versions whose reminder is due."""
    return [
        (row.number, row.in_force_on)
        for row in await tx.rows(
            "SELECT number, in_force_on FROM versions WHERE remind_at <= :now ORDER BY number"
        )
    ]


async def next_reminder(tx: Transaction) -> datetime | None:
    """The instant at which the next reminder is due, or None."""
    instant: datetime | None = await tx.value(
        "SELECT min(remind_at) FROM versions WHERE remind_at > :now"
    )
    return instant


@cache
def bundled_summary() -> Version:
    """The summary as version 0, which has no dates and is never in force."""
    summary = files(__package__).joinpath("summary.json").read_bytes()
    text = ValueJson(ConventionText).value_of(json.loads(summary))
    return Version(number=0, text=text, rulebook_version=REFERENCE_RULEBOOK.version, source=BUNDLED)


_changed = func.unnest(versions.c.changed).column_valued("changed_id")
_STALE_SINCE = (
    select(func.min(versions.c.number))
    .where(
        versions.c.number > interpretations.c.convention_version,
        versions.c.replaced_by.is_(None),
        exists(
            select(_changed).where(
                or_(
                    _changed == interpretations.c.provision_id,
                    func.starts_with(_changed, interpretations.c.provision_id + "_"),
                )
            )
        ).correlate(versions, interpretations),  # by default only with the query directly around it
    )
    .correlate(interpretations)
    .scalar_subquery()
    .label("stale_since")
)
"""SQL: the first later version that changed the provision or one of its items."""

_INTERPRETATIONS = select(interpretations, _STALE_SINCE)


@cache
def listed(*, of_provision: bool) -> Select[Any]:
    """A query for all interpretations, or for those of the parameter ``provision``. Newest first."""
    statement = paginated(_INTERPRETATIONS, interpretations.c.number, descending=True)
    if of_provision:
        statement = statement.where(interpretations.c.provision_id == bindparam("provision"))
    return statement


_INTERPRETATION = _INTERPRETATIONS.where(interpretations.c.id == bindparam("id"))


async def read_interpretation(db: Reader, interpretation_id: str) -> Row[Any]:
    """The row of one interpretation, with ``stale_since``. Raises NotFound."""
    row = await db.row(_INTERPRETATION, id=interpretation_id)
    if row is None:
        raise NotFound
    return row


async def get_interpretation(db: Reader, interpretation_id: str) -> Interpretation:
    """One interpretation. Raises NotFound."""
    return from_row(Interpretation, await read_interpretation(db, interpretation_id))


_later = interpretations.alias("later")

_HOLDING = _INTERPRETATIONS.where(
    or_(
        interpretations.c.superseded_by.is_(None),
        exists().where(
            _later.c.id == interpretations.c.superseded_by, _later.c.effective_on > TODAY
        ),
    )
).order_by(interpretations.c.number)


async def holding_interpretations(db: Reader) -> Sequence[Row[Any]]:
    """The rows of all interpretations that are valid now or will be.

    A superseded interpretation is valid until the new one takes effect.
    """
    return await db.rows(_HOLDING)


async def last_number(tx: Transaction) -> int:
    """The number of the last interpretation, or 0. Lock the convention first."""
    return await tx.value("SELECT max(number) FROM interpretations") or 0


async def save_interpretation(tx: Transaction, interpretation: Interpretation) -> None:
    """Insert or update an interpretation."""
    await tx.save(interpretations, to_row(interpretations, interpretation))
