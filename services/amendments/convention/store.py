"""SQL queries for versions, translations and interpretations, and the lock that serializes convention changes.

Until a text is imported, the bundled ``summary.json`` is served instead.
"""

import json
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date, datetime
from functools import cache
from importlib.resources import files
from typing import Any

from sqlalchemy import (
    Date,
    Integer,
    Row,
    Select,
    bindparam,
    case,
    exists,
    false,
    func,
    or_,
    select,
    true,
)

from services.amendments.convention.domain.changes import BaseVersion
from services.amendments.convention.domain.interpretation import Interpretation
from services.amendments.convention.domain.provision import ConventionText, Translation
from services.amendments.convention.domain.version import BUNDLED, Version, VersionHead
from services.amendments.convention.errors import (
    ConventionNotImported,
    NotYetInForce,
    VersionUnknown,
)
from services.amendments.convention.tables import (
    convention,
    interpretations,
    translations,
    versions,
)
from shared.contracts.amendments import ConventionDescribed, ConventionPromulgated
from shared.db.base import ValueJson
from shared.db.pagination import paginated
from shared.db.rows import from_row, to_row
from shared.db.sql_time import TODAY
from shared.db.transaction import Reader, Transaction
from shared.kernel.errors import NotFound
from shared.kernel.ids import new_id
from shared.kernel.rulebook import REFERENCE_RULEBOOK, Rulebook
from shared.stores.rulebook.rulebooks import find_rulebook, newest_rulebook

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
    """The result of locking the convention: the aggregate ids for publishing convention and rulebook events."""

    id: str
    rulebook_id: str


async def lock_convention(tx: Transaction) -> LockedConvention:
    """Lock the convention until the end of the transaction, and return its aggregate ids.

    The clock is read after the lock is acquired, so that later changes get later timestamps.
    """
    await tx.run(
        """
        INSERT INTO convention (id, rulebook_id) VALUES (:id, :rulebook_id) ON CONFLICT DO NOTHING
        """,
        id=new_id("cnv"),
        rulebook_id=new_id("rbk"),
    )

    locked = await tx.one("SELECT id, rulebook_id FROM convention FOR NO KEY UPDATE")
    await tx.read_clock()
    return from_row(LockedConvention, locked)


async def keeps_holidays_off(db: Reader) -> bool:
    """Check whether the secretary has confirmed that public holidays move no deadline."""
    return bool(await db.value("SELECT keeps_holidays_off FROM convention"))


async def save_holidays_kept_off(tx: Transaction) -> None:
    """Record that public holidays are to move no deadline. The caller must hold the convention lock."""
    await tx.run("UPDATE convention SET keeps_holidays_off = true")


_CAN_DECIDE_ON_HOLIDAYS = select(~convention.c.keeps_holidays_off).where(
    select(versions.c.number).where(versions.c.in_force_on <= TODAY).exists()
)


async def can_decide_on_holidays(db: Reader) -> bool:
    """Check whether a text is in force, so that house rules can be set, and the secretary has not opted out of holidays."""
    return bool(await db.value(_CAN_DECIDE_ON_HOLIDAYS))


_VERSIONS_WITH_TEXT = select(versions).order_by(versions.c.number)


async def all_versions(db: Reader) -> list[Version]:
    """Return all versions of the convention with their texts, oldest first."""
    return [from_row(Version, row) for row in await db.rows(_VERSIONS_WITH_TEXT)]


@dataclass(frozen=True, slots=True)
class FoundText:
    """The result of looking up the convention text: the requested version, and the metadata of all versions.

    ``all`` is sorted oldest first. ``today`` is the current date in the association's time zone.
    """

    version: Version
    all: Sequence[VersionHead] = ()
    today: date = date.min

    def is_in_force(self) -> bool:
        """Check whether ``version`` is the version in force today."""
        started_numbers = [
            head.number for head in self.all if head.in_force_on and head.in_force_on <= self.today
        ]
        return self.version.number == max(started_numbers, default=None)


_ON = bindparam("on", type_=Date)
_REQUESTED_NUMBER = func.coalesce(
    bindparam("number", type_=Integer),
    select(_IN_FORCE.with_only_columns(versions.c.number).subquery().c.number).scalar_subquery(),
    case((_ON.is_(None), 1)),
)
_HEADS_WITH_REQUESTED_TEXT = select(
    *(column for column in versions.c if column.name != "text"),
    case((versions.c.number == _REQUESTED_NUMBER, versions.c.text)).label("text"),
    TODAY.label("today"),
).order_by(versions.c.number)


async def find_text(db: Reader, on: date | None, number: int | None) -> FoundText | None:
    """Return version ``number`` of the convention, or else the version in force on ``on``. Return None if not found.

    If both arguments are None, return the version in force today, or version 1 if none is in force yet.
    """
    rows = await db.rows(_HEADS_WITH_REQUESTED_TEXT, on=on, number=number)
    requested = next((from_row(Version, row) for row in rows if row.text is not None), None)
    if requested is None:
        return None
    return FoundText(requested, [from_row(VersionHead, row) for row in rows], rows[0].today)


_VERSION_BY_NUMBER = select(versions).where(versions.c.number == bindparam("number"))


async def get_version(db: Reader, number: int) -> Version:
    """Return the convention version with the given number, or raise ``VersionUnknown``."""
    row = await db.row(_VERSION_BY_NUMBER, number=number)
    if row is None:
        raise VersionUnknown
    return from_row(Version, row)


async def get_version_in_force(db: Reader, on: date | None = None) -> Version:
    """Return the convention version in force on a date (today by default), or raise ``NotYetInForce``."""
    row = await db.row(_IN_FORCE, on=on)
    if row is None:
        raise NotYetInForce
    return from_row(Version, row)


async def get_latest_version(db: Reader) -> Version:
    """Return the latest published version, even if it is not in force yet. Raises ``ConventionNotImported``."""
    row = await db.row(_LATEST)
    if row is None:
        raise ConventionNotImported
    return from_row(Version, row)


async def get_base(db: Reader) -> BaseVersion:
    """Return the latest convention version and rulebook, on which proposals must be based.

    Raises ``ConventionNotImported``.
    """
    latest = await get_latest_version(db)
    return BaseVersion(latest.number, latest.text, await newest_rulebook(db))


async def rulebooks_after(db: Reader, version: int) -> list[tuple[Rulebook, datetime]]:
    """Return the rulebook versions after ``version``, newest first, each with the time at which it takes effect."""
    rows = await db.rows(
        "SELECT version, in_force_at FROM rulebooks WHERE version > :version ORDER BY version DESC",
        version=version,
    )
    return [(await get_rulebook(db, row.version), row.in_force_at) for row in rows]


async def get_rulebook(db: Reader, version: int) -> Rulebook:
    """Return the given version of the rulebook, or raise ``VersionUnknown``."""
    rulebook = await find_rulebook(db, version)
    if rulebook is None:
        raise VersionUnknown
    return rulebook


async def save_version(tx: Transaction, *changed: Version) -> None:
    """Insert or update convention versions. The caller must hold the convention lock."""
    await tx.save(versions, *(to_row(versions, version) for version in changed))


async def last_translation_number(tx: Transaction) -> int:
    """Return the highest number of any translation change, or 0. The caller must hold the convention lock."""
    return await tx.value("SELECT max(number) FROM translations") or 0


_TRANSLATIONS_AFTER = (
    select(translations)
    .where(translations.c.translated_at > bindparam("instant"))
    .order_by(translations.c.number)
)


async def translations_after(db: Reader, instant: datetime) -> list[Translation]:
    """Return the changes of translations that were made after ``instant``, oldest first."""
    rows = await db.rows(_TRANSLATIONS_AFTER, instant=instant)
    return [from_row(Translation, row) for row in rows]


async def save_translation(tx: Transaction, translation: Translation) -> None:
    await tx.save(translations, to_row(translations, translation))


async def was_announced(tx: Transaction, occasion: str) -> bool:
    """Check whether an event has already been published with ``occasion`` as its aggregate id."""
    return bool(
        await tx.value(
            "SELECT true FROM announcement_counts WHERE aggregate_id = :occasion", occasion=occasion
        )
    )


async def undescribed_versions(tx: Transaction) -> list[int]:
    """Return the numbers of the published versions that have no up-to-date ``ConventionDescribed`` event.

    The data of 0.1.0 and of the first build of 0.2.0 has no such events.
    """
    # Both event types are retained. An up-to-date description comes directly before the last promulgation event of its
    # version, or after it.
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
        described=ConventionDescribed.type,
        promulgated=ConventionPromulgated.type,
    )
    return [row.number for row in rows]


async def set_reminder(tx: Transaction, number: int, at: datetime | None) -> None:
    """Set the time at which members are notified that a version has come into force, or clear it with None.

    The caller must hold the convention lock.
    """
    await tx.run(
        "UPDATE versions SET remind_at = :at WHERE number = :version", version=number, at=at
    )


async def due_reminders(tx: Transaction) -> list[tuple[int, date]]:
    """Return ``(number, in_force_on)`` for each version whose entry-into-force reminder is due."""
    rows = await tx.rows(
        "SELECT number, in_force_on FROM versions WHERE remind_at <= :now ORDER BY number"
    )
    return [(row.number, row.in_force_on) for row in rows]


async def next_reminder(tx: Transaction) -> datetime | None:
    """Return the time of the next reminder that a version has come into force, or None if none is scheduled."""
    instant: datetime | None = await tx.value(
        "SELECT min(remind_at) FROM versions WHERE remind_at > :now"
    )
    return instant


@cache
def bundled_summary() -> Version:
    """Load the bundled summary of the reference convention as version 0, which has no dates and is never in force."""
    summary = files(__package__).joinpath("summary.json").read_bytes()
    text = ValueJson(ConventionText).value_of(json.loads(summary))
    return Version(number=0, text=text, rulebook_version=REFERENCE_RULEBOOK.version, source=BUNDLED)


_changed = func.unnest(versions.c.changed).column_valued("changed_id")
_STALE_SINCE = (
    select(func.min(versions.c.number))
    .where(
        versions.c.number > interpretations.c.convention_version,
        versions.c.replaced_by.is_(None),
        # Correlated explicitly: by default, only the enclosing query is.
        exists(
            select(_changed).where(
                or_(
                    _changed == interpretations.c.provision_id,
                    func.starts_with(_changed, interpretations.c.provision_id + "_"),
                )
            )
        ).correlate(versions, interpretations),
    )
    .correlate(interpretations)
    .scalar_subquery()
    .label("stale_since")
)
"""SQL subquery for the first version after an interpretation that changed its provision or one of the items."""

_earlier = interpretations.alias("earlier")
_later = interpretations.alias("later")
_successors = (
    select(_earlier.c.id, _earlier.c.superseded_by.label("successor_id"))
    .where(_earlier.c.superseded_by.is_not(None))
    .cte("successors", recursive=True)
)
_successors = _successors.union_all(
    select(_successors.c.id, _later.c.superseded_by).where(
        _later.c.id == _successors.c.successor_id, _later.c.superseded_by.is_not(None)
    )
)
_SUPERSEDED_ON = (
    select(func.min(_later.c.effective_on))
    .where(_successors.c.id == interpretations.c.id, _later.c.id == _successors.c.successor_id)
    .correlate(interpretations)
    .scalar_subquery()
)
"""SQL subquery for the first day on which a successor applies. A successor's own successor can start before it."""

_INTERPRETATIONS = select(
    interpretations,
    _STALE_SINCE,
    _SUPERSEDED_ON.label("superseded_on"),
    func.coalesce(_SUPERSEDED_ON <= TODAY, false()).label("is_superseded"),
)


@cache
def interpretations_query(*, of_provision: bool) -> Select[Any]:
    """Build the paginated query for interpretations, newest first.

    With ``of_provision``, the query filters by the bind parameter ``provision``.
    """
    statement = paginated(_INTERPRETATIONS, interpretations.c.number, descending=True)
    if of_provision:
        statement = statement.where(interpretations.c.provision_id == bindparam("provision"))
    return statement


_INTERPRETATION = _INTERPRETATIONS.where(interpretations.c.id == bindparam("id"))


async def read_interpretation(db: Reader, interpretation_id: str) -> Row[Any]:
    """Return an interpretation's database row, including ``stale_since``, or raise ``NotFound``."""
    row = await db.row(_INTERPRETATION, id=interpretation_id)
    if row is None:
        raise NotFound
    return row


async def get_interpretation(db: Reader, interpretation_id: str) -> Interpretation:
    """Return the interpretation with the given id, or raise ``NotFound``."""
    return from_row(Interpretation, await read_interpretation(db, interpretation_id))


_FIRST_DAY_SHOWN = func.coalesce(_ON, func.greatest(interpretations.c.effective_on, TODAY))
_APPLICABLE_INTERPRETATIONS = _INTERPRETATIONS.where(
    interpretations.c.effective_on <= _FIRST_DAY_SHOWN,
    func.coalesce(_SUPERSEDED_ON > _FIRST_DAY_SHOWN, true()),
).order_by(interpretations.c.number)


async def applicable_interpretations(db: Reader, on: date | None = None) -> Sequence[Row[Any]]:
    """Return the rows of the interpretations that apply on the day ``on``, or else today or on any later day."""
    return await db.rows(_APPLICABLE_INTERPRETATIONS, on=on)


async def last_interpretation_number(tx: Transaction) -> int:
    """Return the highest interpretation number, or 0. The caller must hold the convention lock."""
    return await tx.value("SELECT max(number) FROM interpretations") or 0


async def save_interpretation(tx: Transaction, interpretation: Interpretation) -> None:
    await tx.save(interpretations, to_row(interpretations, interpretation))
