"""The roster: a service's local copy of the member register, including its history.

Register changes can arrive in any order. They are buffered in ``roster_arrivals`` until all earlier versions have
arrived, then verified against the hash chain and applied. The watermark is the latest applied version.
"""

from dataclasses import dataclass
from typing import Any

from sqlalchemy import (
    ARRAY,
    JSON,
    Boolean,
    CheckConstraint,
    Column,
    ColumnElement,
    Date,
    Index,
    Integer,
    ScalarSelect,
    Select,
    String,
    Table,
    Text,
    and_,
    any_,
    exists,
    func,
    or_,
    select,
    text,
)

from shared.db.base import IdText, Instant, SubjectText, new_metadata
from shared.db.searching import search_column
from shared.db.transaction import Reader, Transaction
from shared.kernel.chain import EMPTY_HEAD

metadata = new_metadata()

roster_state = Table(
    "roster_state",
    metadata,
    Column("only", Boolean, primary_key=True, server_default=text("true")),
    Column("watermark", Integer, nullable=False, server_default="0"),
    Column("head", String(64), nullable=False, server_default=EMPTY_HEAD),
    Column("reached", Integer, nullable=False, server_default="0"),
    Column("is_rebuilt", Boolean, nullable=False, server_default=text("false")),
    Column("differs_from", Integer, comment="The first version that has arrived with two contents"),
    CheckConstraint('"only"', name="one_row"),
    comment="reached: the highest watermark so far. If the watermark is lower, changes are missing."
    " is_rebuilt: the changes in roster_arrivals will replace the roster once they reach its version",
)
IS_WHOLE = and_(roster_state.c.watermark >= roster_state.c.reached, ~roster_state.c.is_rebuilt)
"""SQL condition that is true if the local copy of the member register is complete. See ``Watermark``."""

roster_arrivals = Table(
    "roster_arrivals",
    metadata,
    Column("register_version", Integer, primary_key=True),
    Column("type", String(120), nullable=False),
    Column("data", JSON, nullable=False),
    Column("received_at", Instant, nullable=False, server_default=func.clock_timestamp()),
)

roster_periods = Table(
    "roster_periods",
    metadata,
    Column("period_id", IdText, primary_key=True),
    Column("entered_version", Integer, primary_key=True),
    Column("left_version", Integer),
    Column("member_id", IdText, nullable=False, index=True),
    Column("opened_on", Date, nullable=False),
    Column("ending", String(40)),
    Column("left_at", Instant),
)
Index("ix_roster_periods_versions", roster_periods.c.entered_version, roster_periods.c.left_version)

MISTAKE = "entered_by_mistake"
"""The ``ending`` of a period that was annulled. The unit never was a member in it, and has no access after its end."""

roster_particulars = Table(
    "roster_particulars",
    metadata,
    Column("member_id", IdText, primary_key=True),
    Column("entered_version", Integer, primary_key=True),
    Column("until_version", Integer),
    Column("legal_name_zh", Text, nullable=False),
    Column("legal_name_en", Text, nullable=False),
    Column("sectors", ARRAY(String(40)), nullable=False),
    search_column("searched_names", "legal_name_zh", "legal_name_en"),
)

roster_mandates = Table(
    "roster_mandates",
    metadata,
    Column("representative_id", IdText, primary_key=True),
    Column("member_id", IdText, nullable=False, index=True),
    Column("period_id", IdText, nullable=False),
    Column("subject", SubjectText, nullable=False),
    Column("scopes", ARRAY(String(40)), nullable=False),
    Column("valid_from", Instant, nullable=False),
    Column("valid_until", Instant),
    Column("removed_at", Instant),
    Column("reads_all", Boolean, nullable=False, server_default=text("false")),
    Column("recorded_at", Instant, comment="Null if a release up to 0.3.0 wrote the row"),
)
Index("ix_roster_mandates_subject", roster_mandates.c.subject, roster_mandates.c.member_id)


@dataclass(frozen=True, slots=True)
class Watermark:
    """The sync state of the local copy of the member register: the latest applied version and its chain hash.

    ``is_whole`` is False while the copy is being rebuilt. It can still be queried then, but members may be missing, so
    do not count them. ``is_rebuilding`` is True while a rebuild is waiting for all changes to be replayed; see
    ``rebuild_roster``.
    """

    version: int
    head: str
    is_whole: bool = True
    is_rebuilding: bool = False


_STATE = select(
    roster_state.c.watermark,
    roster_state.c.head,
    IS_WHOLE.label("is_whole"),
    roster_state.c.is_rebuilt,
)


async def watermark(db: Reader) -> Watermark:
    """Return the sync state of the local copy of the member register. The version is 0 if the copy is empty."""
    row = await db.row(_STATE)
    return Watermark(*row) if row else Watermark(0, EMPTY_HEAD)


async def highest_version(db: Reader) -> int:
    """Return the highest version that the local copy of the member register has ever reached.

    A rebuild lowers this value only if the register has gone back in time.
    """
    return await db.value("SELECT reached FROM roster_state") or 0


_LOCKED_STATE = _STATE.with_for_update()


async def lock_roster(tx: Transaction) -> Watermark:
    """Lock the local copy of the member register until the transaction ends, and return its sync state.

    Use this when several reads of the roster must be consistent, or when later roster changes must see what you write.
    To avoid deadlocks, take this lock before any other. It is always exclusive, because upgrading a shared lock can
    deadlock.
    """
    row = await tx.row(_LOCKED_STATE)
    if row is None:
        await tx.save(roster_state, {"only": True})
        row = await tx.one(_LOCKED_STATE)
    return Watermark(*row)


def was_member_at(version: Any, periods: Any = roster_periods) -> Any:
    """Return a SQL condition that is true if a membership period was active at this version of the member register."""
    return and_(
        periods.c.entered_version <= version,
        or_(periods.c.left_version.is_(None), periods.c.left_version > version),
    )


def is_annulled(period_id: Any) -> ColumnElement[bool]:
    """Return a SQL condition that is true if a period was annulled as entered by mistake, and not restored since.

    Each reversal of an ending adds a row for the same period, so the last row decides.
    """
    annulled = roster_periods.alias("annulled")
    restored = roster_periods.alias("restored")
    is_restored = exists().where(
        restored.c.period_id == annulled.c.period_id,
        restored.c.entered_version > annulled.c.entered_version,
    )
    return (
        exists()
        .where(annulled.c.period_id == period_id, annulled.c.ending == MISTAKE, ~is_restored)
        .correlate_except(annulled)
    )


def latest_real_version(member_id: Any) -> ScalarSelect[int]:
    """Return a SQL expression for the ``entered_version`` of the last row of a unit's latest real period.

    A period is real unless it is annulled. The result is null if the unit never was a member.
    """
    periods = roster_periods.alias("real_periods")
    return (
        select(func.max(periods.c.entered_version))
        .where(periods.c.member_id == member_id, ~is_annulled(periods.c.period_id))
        .correlate_except(periods)
        .scalar_subquery()
    )


def was_in_sector_at(version: Any, sector: Any, particulars: Any = roster_particulars) -> Any:
    """Return a SQL condition that is true if a member belonged to ``sector`` at this version of the member register.

    It matches the row of ``particulars`` (member details) that was valid at that version.
    """
    return and_(
        particulars.c.entered_version <= version,
        or_(particulars.c.until_version.is_(None), particulars.c.until_version > version),
        any_(particulars.c.sectors) == sector,
    )


def members_at(version: Any, sector: Any = None) -> Select[tuple[str, str, str]]:
    """Build a query for the members at this version of the member register, optionally limited to one ``sector``.

    Each row has the member's id, Chinese name and English name.
    """
    periods = roster_periods
    particulars = roster_particulars
    statement = (
        select(
            periods.c.member_id,
            particulars.c.legal_name_zh,
            particulars.c.legal_name_en,
        )
        .join(particulars, particulars.c.member_id == periods.c.member_id)
        .where(
            was_member_at(version),
            particulars.c.entered_version <= version,
            or_(particulars.c.until_version.is_(None), particulars.c.until_version > version),
        )
    )

    if sector is None:
        return statement
    return statement.where(any_(particulars.c.sectors) == sector)
