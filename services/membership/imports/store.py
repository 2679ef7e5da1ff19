"""Imports: the file, the progress, and the result of each row."""

from collections.abc import AsyncIterator, Mapping, Sequence
from contextlib import asynccontextmanager
from dataclasses import dataclass
from datetime import date, datetime

from sqlalchemy import Integer, any_, bindparam, func, or_, select, update

from services.membership.imports.domain.change_list import ListedChange
from services.membership.imports.domain.member_list import ListEntry
from services.membership.imports.tables import import_rows, imports
from services.membership.mandates.store import IMPORTS_WITHOUT_FILE
from services.membership.register.tables import members, register_changes
from shared.db.database import Database
from shared.db.pagination import paginated
from shared.db.rows import from_optional_row, from_rows, to_row
from shared.db.transaction import Transaction
from shared.kernel.actor import Subject
from shared.kernel.ids import new_id

IMPORT_ROWS = paginated(
    select(import_rows)
    .join(imports, imports.c.id == import_rows.c.import_id)
    .where(import_rows.c.import_id == bindparam("id"), imports.c.finished_at.is_not(None)),
    import_rows.c.line,
)
REFUSED_ROWS = IMPORT_ROWS.where(func.cardinality(import_rows.c.problems) > 0)
ALL = paginated(IMPORTS_WITHOUT_FILE, imports.c.id, descending=True)
"""All imports without their files, latest first."""

_OF_IMPORT = import_rows.c.import_id == bindparam("id")
_ROWS = select(import_rows).where(_OF_IMPORT).order_by(import_rows.c.line)


class Overtaken(Exception):
    """Another process has gone on with the import, because this one lost its lock."""


@dataclass(frozen=True, slots=True)
class RowReport:
    """The result of one row: its problems, or the id of the member that it created.

    ``entry``: what was read, until it is written, and for the first rows of a dry run. ``changes``: what a list with changes changes in a member.
    ``is_unchanged``: the row changes nothing, and is not shown.
    """

    line: int
    problems: Sequence[str] = ()
    member_id: str | None = None
    entry: ListEntry | None = None
    changes: tuple[ListedChange, ...] = ()
    is_unchanged: bool = False


async def add_import(
    tx: Transaction,
    file: bytes,
    media_type: str,
    requested_by: Subject,
    *,
    dry_run: bool,
    has_changes: bool,
    with_extras: bool = False,
    joins_today: bool = False,
    seen: str | None = None,
    for_all: Mapping[str, str] | None = None,
) -> str:
    """Save a member list to be imported, or only checked (``dry_run``). Returns the id of the import.

    ``has_changes``: the list changes members instead of adding them. ``with_extras``: see ``Table``. ``for_all``: see ``checked_rows``.
    ``joins_today``: see ``joining_today``. ``seen``: the import whose report the registrar has read.
    """
    import_id = new_id("imp")
    await tx.add(
        imports,
        {
            "id": import_id,
            "status": "queued",
            "dry_run": dry_run,
            "has_changes": has_changes,
            "with_extras": with_extras,
            "joins_today": joins_today,
            "seen": seen,
            "for_all": dict(for_all or {}),
            "file": file,
            "media_type": media_type,
            "requested_by": requested_by,
            "created_at": tx.now,
            "updated_at": tx.now,
        },
    )
    return import_id


async def first_unfinished_at(tx: Transaction) -> datetime | None:
    """When the first import that has not finished was requested, or None."""
    instant: datetime | None = await tx.value(
        "SELECT min(created_at) FROM imports WHERE status IN ('queued', 'checking')"
    )
    return instant


@dataclass(frozen=True, slots=True)
class ImportJob:
    """An import that is being checked or written."""

    id: str
    dry_run: bool
    has_changes: bool
    with_extras: bool
    joins_today: bool
    seen: str | None
    for_all: dict[str, str]
    media_type: str
    file: bytes
    requested_by: Subject
    rows_written: int
    attempts: int


_BEGIN = (
    update(imports)
    .where(imports.c.id == bindparam("import_id"), imports.c.status.in_(["queued", "checking"]))
    .values(status="checking", attempts=imports.c.attempts + 1)
    .returning(imports)
)


@asynccontextmanager
async def next_unfinished(database: Database) -> AsyncIterator[ImportJob | None]:
    """Lock the next import that is queued or was interrupted. Yields None if there is none.

    Imports with fewer attempts come first. The new attempt is committed before the import runs, so
    that it counts even if the file crashes the process. The results of a check that was interrupted are deleted.
    """
    async with database.read() as db:  # without a transaction, each statement is committed
        unfinished = await db.rows(
            "SELECT id FROM imports WHERE status IN ('queued', 'checking') ORDER BY attempts, id LIMIT 10"
        )
        for waiting in unfinished:
            is_locked = await db.value(
                "SELECT pg_try_advisory_lock(hashtextextended(:id, 0))", id=waiting.id
            )
            if not is_locked:
                continue
            try:
                await db.rows(
                    """
                    DELETE FROM import_rows
                    WHERE import_id = :id AND EXISTS (SELECT FROM imports WHERE id = :id AND rows_written = 0)
                    """,
                    id=waiting.id,
                )
                yield from_optional_row(ImportJob, await db.row(_BEGIN, import_id=waiting.id))
            finally:
                await db.rows("SELECT pg_advisory_unlock(hashtextextended(:id, 0))", id=waiting.id)
            return
        yield None


async def save_checked(
    tx: Transaction, import_id: str, total: int, checked: int, reports: Sequence[RowReport] = ()
) -> None:
    """Save the results of some rows, how many rows the file has, and how many were checked."""
    shown = (report for report in reports if not report.is_unchanged)
    await tx.add(import_rows, *(to_row(import_rows, r, import_id=import_id) for r in shown))
    await tx.run(
        "UPDATE imports SET rows_total = :total, rows_checked = :checked, updated_at = :now WHERE id = :id",
        id=import_id,
        total=total,
        checked=checked,
    )


async def save_written(
    tx: Transaction, import_id: str, before: int, count: int, reports: Sequence[RowReport]
) -> None:
    """Save the results among the ``count`` rows of this transaction. ``before``: how many were written before.

    Raises Overtaken if another process has written them. Call it under the lock of the register.
    """
    updated = await tx.value(
        """
        UPDATE imports SET rows_written = :after, updated_at = :now
        WHERE id = :id AND status IN ('queued', 'checking') AND rows_written = :before
        RETURNING id
        """,
        id=import_id,
        before=before,
        after=before + count,
    )
    if updated is None:
        raise Overtaken
    await save_rows(tx, import_id, reports)


async def save_rows(tx: Transaction, import_id: str, reports: Sequence[RowReport]) -> None:
    """Save the results of rows that were checked before."""
    await tx.save(import_rows, *(to_row(import_rows, r, import_id=import_id) for r in reports))


@dataclass(frozen=True, slots=True)
class StoredRow:
    """A checked row of an import. It has an ``entry`` in a list of members, and ``changes`` in a list of changes."""

    line: int
    problems: list[str]
    member_id: str | None
    entry: ListEntry | None
    changes: tuple[ListedChange, ...]


_NEXT = (
    _ROWS.where(import_rows.c.line > bindparam("line", type_=Integer))
    .offset(bindparam("skip", type_=Integer))
    .limit(bindparam("most", type_=Integer))
)


async def next_rows(
    tx: Transaction, import_id: str, most: int, *, line: int = 0, skip: int = 0
) -> list[StoredRow]:
    """The checked rows of an import after this ``line``, without the first ``skip``."""
    return from_rows(StoredRow, await tx.rows(_NEXT, id=import_id, most=most, line=line, skip=skip))


_OF_MEMBERS = _ROWS.where(import_rows.c.member_id == any_(bindparam("members")))


async def shown_changes(
    tx: Transaction, import_id: str, member_ids: Sequence[str]
) -> dict[str, tuple[ListedChange, ...]]:
    """The old and new values that the report of an import shows for these members."""
    rows = await tx.rows(_OF_MEMBERS, id=import_id, members=member_ids)
    return {row.member_id: row.changes for row in rows}


@dataclass(frozen=True, slots=True)
class JoinedUnit:
    """A unit whose membership began with an import."""

    legal_name_zh: str
    legal_name_en: str
    opened_on: date


async def joined_by(tx: Transaction, import_id: str) -> list[JoinedUnit]:
    """The names and first days of the units that an import has made members, in the order of its list."""
    return from_rows(
        JoinedUnit,
        await tx.rows(
            """
        SELECT n.legal_name_zh, n.legal_name_en, p.opened_on FROM import_rows AS r
        JOIN imports AS i ON i.id = r.import_id
        JOIN periods AS p ON p.member_id = r.member_id
        JOIN register_changes AS c ON c.version = p.opened_version
        JOIN particulars AS n ON n.member_id = p.member_id AND n.entered_version = p.opened_version
        WHERE r.import_id = :id AND c.recorded_at >= i.created_at
        ORDER BY r.line
        """,
            id=import_id,
        ),
    )


async def last_change(tx: Transaction) -> int:
    """The version of the last change of the register."""
    return int(await tx.value("SELECT coalesce(max(version), 0) FROM register_changes"))


_CHANGED = (
    select(members.c.id, members.c.identifier)
    .join(register_changes, register_changes.c.aggregate_id == members.c.id)
    .where(register_changes.c.version > bindparam("since", type_=Integer))
    .cte("changed")
)
_OVERTAKEN = _ROWS.where(
    or_(
        import_rows.c.member_id.in_(select(_CHANGED.c.id)),
        func.json_extract_path_text(import_rows.c.entry, "identifier").in_(
            select(_CHANGED.c.identifier)
        ),
    )
)


async def overtaken_rows(tx: Transaction, import_id: str, since: int) -> list[StoredRow]:
    """The checked rows whose units the register has changed after the version ``since``."""
    return from_rows(StoredRow, await tx.rows(_OVERTAKEN, id=import_id, since=since))


_LAYOUT = (
    update(imports)
    .where(imports.c.id == bindparam("import_id"))
    .values(
        left_out=bindparam("left_out"), columns=bindparam("columns", type_=imports.c.columns.type)
    )
)


async def save_layout(
    tx: Transaction, import_id: str, left_out: Sequence[str], columns: Mapping[str, str]
) -> None:
    """Save what is not read in the file, and the names of the columns that are."""
    await tx.run(_LAYOUT, import_id=import_id, left_out=list(left_out), columns=dict(columns))


async def finish_import(
    tx: Transaction, import_id: str, status: str, *, shows_rows: bool = False
) -> int:
    """Delete the file, and what was read in the rows unless a dry run ``shows_rows``. Returns the number of refused rows."""
    if not shows_rows:
        await tx.run(
            "UPDATE import_rows SET entry = NULL WHERE import_id = :id AND entry IS NOT NULL",
            id=import_id,
        )
    refused: int = await tx.value(
        """
        UPDATE imports
        SET status = :status, file = NULL, finished_at = :now, updated_at = :now,
            rows_checked = rows_total, rows_accepted = rows_total - refused, rows_refused = refused,
            rows_written = CASE WHEN :is_done THEN rows_total - refused ELSE 0 END
        FROM (SELECT count(*) AS refused FROM import_rows WHERE import_id = :id AND cardinality(problems) > 0) AS counted
        WHERE id = :id
        RETURNING rows_refused
        """,
        id=import_id,
        status=status,
        is_done=status == "done",
    )
    return refused
