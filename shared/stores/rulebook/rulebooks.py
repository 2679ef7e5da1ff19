"""A service's local copy of the rulebook (time limits and thresholds), published by the amendments service.

The default ("reference") rulebook applies until the first version arrives.
"""

from collections.abc import Collection
from datetime import date, datetime
from typing import Any

from sqlalchemy import (
    ARRAY,
    Column,
    Date,
    Integer,
    Row,
    String,
    Table,
    any_,
    bindparam,
    cast,
    func,
    select,
)

from shared.contracts.amendments import DaysEntered, RatioValue, RulebookInForce, TermValue
from shared.db.base import Instant, ValueJson, new_metadata
from shared.db.sql_time import NOW
from shared.db.transaction import Reader, Transaction
from shared.kernel.ratio import Ratio
from shared.kernel.rulebook import REFERENCE_RULEBOOK, Rulebook, RuleDefinition, Sector
from shared.kernel.time_limits import CalendarOverrides, Term

metadata = new_metadata()

rulebooks = Table(
    "rulebooks",
    metadata,
    Column("version", Integer, primary_key=True),
    Column("in_force_at", Instant, nullable=False),
    Column("entries", ValueJson(tuple[RuleDefinition, ...]), nullable=False),
    Column("sectors", ValueJson(tuple[Sector, ...]), nullable=False),
)

entered_days = Table(
    "entered_days",
    metadata,
    Column("version", Integer, primary_key=True),
    Column("days_off", ARRAY(Date), nullable=False),
    Column("working_days", ARRAY(Date), nullable=False),
)
"""The holidays and extra working days recorded by staff. Each row is a complete snapshot.

They are stored apart from the rulebook, whose versions are hashed and can take effect on a later date.
"""

_NEWEST_DAYS = select(entered_days).order_by(entered_days.c.version.desc()).limit(1)
_WITH_DAYS = select(
    rulebooks,
    *(
        _NEWEST_DAYS.with_only_columns(entered_days.c[name]).scalar_subquery().label(name)
        for name in ("days_off", "working_days")
    ),
)
_NEWEST = _WITH_DAYS.order_by(rulebooks.c.version.desc()).limit(1)


async def save_rulebook_copy(tx: Transaction, event: RulebookInForce) -> None:
    """Store a local copy of a rulebook version. This is idempotent."""
    await tx.save(
        rulebooks,
        {
            "version": event.rulebook_version,
            "in_force_at": event.in_force_at,
            "entries": tuple(
                RuleDefinition(entry.key, _rule_value(entry.value), entry.article, entry.given_by)
                for entry in event.entries
            ),
            "sectors": tuple(
                Sector(sector.key, sector.name_zh, sector.name_en) for sector in event.sectors
            ),
        },
    )


async def save_days_off(tx: Transaction, event: DaysEntered) -> dict[date, date]:
    """Store the recorded holidays and extra working days, and return the deadline dates that must be postponed.

    The result maps each affected date to the next working day.
    """
    await tx.save(entered_days, event.model_dump(include=set(entered_days.c.keys())))
    return (await rulebook_in_force(tx)).moves(event.changed, tx.today)


async def newest_days(db: Reader) -> tuple[int, CalendarOverrides]:
    """Return the version and content of the latest list of recorded holidays and extra working days.

    This works even if no rulebook has been stored yet.
    """
    row = await db.row(_NEWEST_DAYS)
    return (row.version, _overrides_from_row(row)) if row else (0, CalendarOverrides())


_IN_FORCE = _NEWEST.where(rulebooks.c.in_force_at <= NOW)


_SECTORS_IN_FORCE = func.json_array_elements(
    _IN_FORCE.with_only_columns(rulebooks.c.sectors).scalar_subquery()
).column_valued("sector")
SECTOR_KEYS = select(
    func.array_agg(cast(_SECTORS_IN_FORCE.op("->>")("key"), String(40)))
).scalar_subquery()
"""SQL for the array of the sector keys in force. It is NULL while the reference rulebook applies."""


async def rulebook_in_force(db: Reader) -> Rulebook:
    """Return the rulebook version currently in force, which applies to proceedings that start now."""
    return _rulebook_from_row(await db.row(_IN_FORCE))


_IN_FORCE_THEN = _NEWEST.where(rulebooks.c.in_force_at <= bindparam("since"))
_LATER = _WITH_DAYS.where(
    rulebooks.c.version > bindparam("version"), rulebooks.c.in_force_at <= NOW
)


async def rulebooks_since(db: Reader, since: datetime) -> list[Rulebook]:
    """Return the rulebook version in force at ``since``, followed by all versions that have taken effect since then."""
    first = _rulebook_from_row(await db.row(_IN_FORCE_THEN, since=since))
    return [first, *map(_rulebook_from_row, await db.rows(_LATER, version=first.version))]


async def newest_rulebook(db: Reader) -> Rulebook:
    """Return the latest known rulebook version, even if it is not in force yet."""
    return _rulebook_from_row(await db.row(_NEWEST))


_BY_VERSION = _WITH_DAYS.where(rulebooks.c.version == bindparam("version"))


async def find_rulebook(db: Reader, version: int) -> Rulebook | None:
    """Return the rulebook with this version number, or None if it is unknown.

    Version 1 is the default ("reference") rulebook and is always known.
    """
    row = await db.row(_BY_VERSION, version=version)
    return _rulebook_from_row(row) if row or version == REFERENCE_RULEBOOK.version else None


_BY_VERSIONS = _WITH_DAYS.where(
    rulebooks.c.version == any_(bindparam("versions", type_=ARRAY(Integer)))
)


async def find_rulebooks(db: Reader, versions: Collection[int]) -> dict[int, Rulebook]:
    """Return the rulebooks with these version numbers, by number, in one query. Unknown versions are left out."""
    rows = await db.rows(_BY_VERSIONS, versions=list(versions)) if versions else ()
    candidates = [REFERENCE_RULEBOOK, *map(_rulebook_from_row, rows)]
    return {rulebook.version: rulebook for rulebook in candidates if rulebook.version in versions}


def _rulebook_from_row(row: Row[Any] | None) -> Rulebook:
    """Build a ``Rulebook`` from a row, or return the default ("reference") rulebook if there is no row."""
    if row is None:
        return REFERENCE_RULEBOOK
    return Rulebook(
        row.version, _with_default_entries(row.entries), row.sectors, _overrides_from_row(row)
    )


def _with_default_entries(stored: Collection[RuleDefinition]) -> tuple[RuleDefinition, ...]:
    """Return the default rulebook's entries, followed by the ``stored`` ones that override them.

    A row of ``rulebooks`` lacks the entries that were added by a later release than the one that wrote it.
    """
    return (*REFERENCE_RULEBOOK.entries.values(), *stored)


def _overrides_from_row(row: Row[Any]) -> CalendarOverrides:
    return CalendarOverrides(frozenset(row.days_off or ()), frozenset(row.working_days or ()))


def _rule_value(value: RatioValue | TermValue) -> Ratio | Term:
    if isinstance(value, RatioValue):
        return Ratio(value.numerator, value.denominator, value.inclusive, value.of)
    return Term(days=value.days, months=value.months)
