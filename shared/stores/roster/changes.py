"""Applies member register changes, in version order, to the service's local copy of the register (the roster)."""

from collections.abc import Mapping, Sequence
from datetime import datetime
from typing import Any
from zoneinfo import ZoneInfo

from pydantic_core import to_json

from shared.contracts.base import RegisterChange
from shared.contracts.membership import (
    AccessionBasis,
    Ending,
    MemberAcceded,
    MemberEnded,
    MemberParticularsChanged,
    RepresentativeAppointed,
    RepresentativeRemoved,
)
from shared.db.event_tables import RETAINED
from shared.db.transaction import Transaction
from shared.kernel.actor import Subject
from shared.kernel.chain import EMPTY_HEAD
from shared.kernel.time_limits import civil_day, end_of, start_of
from shared.logs import get_logger
from shared.stores.roster.roster import (
    MISTAKE,
    Watermark,
    lock_roster,
    roster_arrivals,
)

log = get_logger(__name__)


_ARRIVAL_TYPES: dict[str, type[RegisterChange]] = {
    event.type: event
    for event in (
        MemberAcceded,
        MemberEnded,
        MemberParticularsChanged,
        RepresentativeAppointed,
        RepresentativeRemoved,
    )
}
ROSTER_EVENTS = tuple(_ARRIVAL_TYPES.values())


async def apply_register_changes(
    tx: Transaction, changes: Sequence[RegisterChange]
) -> Sequence[RegisterChange]:
    """Apply member register changes to the local copy in version order, buffering those that arrive early.

    Duplicates are ignored. Return the applied changes, including previously buffered ones. If a change does not match
    the hash chain, start a rebuild and return an empty list.
    """
    watermark = await lock_roster(tx)
    if watermark.is_rebuilding:
        await tx.save(roster_arrivals, *map(_arrival_row, changes))
        # Check whether all changes up to the roster's highest version have been replayed.
        are_complete = await tx.value("""
            SELECT (SELECT count(*) FROM roster_arrivals WHERE register_version <= greatest(reached, 1))
                   = greatest(reached, 1)
            FROM roster_state
            """)
        if not are_complete:
            return []

        # Start over from an empty roster. All changes are in the buffer now.
        watermark = Watermark(version=0, head=EMPTY_HEAD)
        changes = []

    repeated = [change for change in changes if change.register_version <= watermark.version]
    await _note_fork(tx, repeated)

    arrived = {
        change.register_version: change
        for change in changes
        if change.register_version > watermark.version
    }
    next_changes = await _changes_up_to_gap(tx, arrived, after=watermark.version)

    version = watermark.version
    head = watermark.head
    for change in next_changes:
        if change.head_after(head) != change.register_head:
            log.error("roster_mismatch", register_version=change.register_version)
            await rebuild_roster(tx)
            return []
        version = change.register_version
        head = change.register_head

    if next_changes:
        if watermark.version == 0:
            # After a rebuild, the tables still hold the old copy.
            await tx.run("""
                WITH periods AS (DELETE FROM roster_periods), particulars AS (DELETE FROM roster_particulars)
                DELETE FROM roster_mandates
                """)
        await _write_history(tx, next_changes)
        await tx.run(
            """
            WITH applied AS (DELETE FROM roster_arrivals WHERE register_version <= :version)
            UPDATE roster_state SET watermark = :version, head = :head, reached = greatest(reached, :version),
                                    is_rebuilt = false
            """,
            version=version,
            head=head,
        )

    early = [change for change in arrived.values() if change.register_version > version]
    await _buffer(tx, early)
    return next_changes


async def _changes_up_to_gap(
    tx: Transaction, arrived: Mapping[int, RegisterChange], *, after: int
) -> list[RegisterChange]:
    """Return the consecutive changes that follow the version ``after``, from the buffer or else from ``arrived``.

    The buffer is read in ranges that double in size, so a backlog behind the gap is not loaded for each batch.
    """
    changes: list[RegisterChange] = []
    first = after + 1
    size = len(arrived) + 1
    while True:
        rows = await tx.rows(
            "SELECT register_version, type, data FROM roster_arrivals WHERE register_version BETWEEN :first AND :last",
            first=first,
            last=first + size - 1,
        )
        buffered = {row.register_version: row for row in rows}

        for version in range(first, first + size):
            if row := buffered.get(version):
                changes.append(_ARRIVAL_TYPES[row.type].model_validate(row.data))
            elif version in arrived:
                changes.append(arrived[version])
            else:
                return changes

        first += size
        size *= 2


async def _buffer(tx: Transaction, early: Sequence[RegisterChange]) -> None:
    """Store changes until the versions before them arrive. A version that is already buffered stays unchanged."""
    if early:
        await tx.run(
            """
            INSERT INTO roster_arrivals (register_version, type, data)
            SELECT register_version, type, data
            FROM json_populate_recordset(CAST(NULL AS roster_arrivals), CAST(:rows AS json))
            ON CONFLICT DO NOTHING
            """,
            rows=_as_json([_arrival_row(change) for change in early]),
        )


async def _note_fork(tx: Transaction, repeated: Sequence[RegisterChange]) -> None:
    """Log and store the first register version that has arrived again with a different hash, if any.

    This means that the member register was reset to an earlier state and has reused version numbers.
    """
    if not repeated:
        return

    version = await tx.value(
        """
        WITH received AS MATERIALIZED (
            SELECT CAST(body AS jsonb) -> 'data' AS data FROM incoming_events
            WHERE source = 'membership' AND type = ANY (CAST(:types AS text[])))
        SELECT min(version) FROM unnest(CAST(:versions AS integer[]), CAST(:heads AS text[])) AS new (version, head)
        JOIN received ON CAST(data ->> 'register_version' AS integer) = version AND data ->> 'register_head' <> head
        """,
        types=list(_ARRIVAL_TYPES),
        versions=[change.register_version for change in repeated],
        heads=[change.register_head for change in repeated],
    )
    if version is not None:
        log.error("register_went_back", register_version=version, hint="Run gongyue check.")
        await tx.run(
            "UPDATE roster_state SET differs_from = least(differs_from, :version)", version=version
        )


async def replace_roster(tx: Transaction, changes: Sequence[RegisterChange]) -> None:
    """Rebuild the roster at once from the register's first ``changes``. All later versions count as new again."""
    await tx.run("""
        WITH periods AS (DELETE FROM roster_periods), particulars AS (DELETE FROM roster_particulars),
             mandates AS (DELETE FROM roster_mandates), arrivals AS (DELETE FROM roster_arrivals)
        DELETE FROM roster_state
        """)
    await apply_register_changes(tx, changes)


def _arrival_row(change: RegisterChange) -> dict[str, Any]:
    data = change.model_dump(mode="json")
    return {"register_version": change.register_version, "type": change.type, "data": data}


async def rebuild_roster(tx: Transaction) -> None:
    """Start rebuilding the local copy of the member register from replayed events.

    The existing copy stays readable until all changes have arrived again, and is then replaced atomically. The received
    changes are deleted from the event inbox, along with the time of the last replay request, so that they are requested
    again immediately and not ignored as duplicates. If the register was reset to an earlier state, the rebuild waits
    only for the versions before ``differs_from``.
    """
    await lock_roster(tx)
    # If a rebuild is already running, leave the time of the last request, so that the next one comes after a delay.
    await tx.run(
        """
        WITH arrivals AS (DELETE FROM roster_arrivals),
             received AS (DELETE FROM incoming_events
                 WHERE source = 'membership' AND type = ANY (CAST(:types AS text[]))),
             request AS (DELETE FROM incoming_aggregates
                 WHERE source = 'membership' AND aggregate_id = :retained
                   AND NOT (SELECT is_rebuilt FROM roster_state))
        UPDATE roster_state SET is_rebuilt = true, reached = least(reached, differs_from - 1), differs_from = NULL
        """,
        types=list(_ARRIVAL_TYPES),
        retained=RETAINED,
    )


async def _write_history(tx: Transaction, changes: Sequence[RegisterChange]) -> None:
    """Write verified register changes to the roster's tables of membership periods, mandates and member details.

    New rows are inserted first, because a correction, ending or removal can refer to a row of the same batch.
    """
    corrections = await _corrections_among(tx, changes)
    await _add_periods(
        tx,
        [
            change
            for change in changes
            if isinstance(change, MemberAcceded) and change not in corrections
        ],
    )
    await _add_mandates(
        tx, [change for change in changes if isinstance(change, RepresentativeAppointed)]
    )
    await _write_particulars(
        tx,
        [
            change
            for change in changes
            if isinstance(change, MemberAcceded | MemberParticularsChanged)
        ],
    )

    for correction in corrections:
        await tx.run(
            "UPDATE roster_periods SET opened_on = :day WHERE period_id = :period_id",
            period_id=correction.period_id,
            day=correction.effective_on,
        )

    for change in changes:
        if isinstance(change, MemberEnded):
            await tx.run(
                """
                UPDATE roster_periods SET left_version = :version, ending = :ending, left_at = :left_at
                WHERE period_id = :period_id AND entered_version < :version AND left_version IS NULL
                """,
                version=change.register_version,
                ending=MISTAKE if change.is_mistake else change.ending.value,
                left_at=_took_effect_at(change, tx.zone),
                period_id=change.period_id,
            )
        elif isinstance(change, RepresentativeRemoved):
            await tx.run(
                "UPDATE roster_mandates SET removed_at = :at WHERE representative_id = :id",
                at=change.removed_at,
                id=change.representative_id,
            )


def _as_json(rows: Sequence[Mapping[str, Any]]) -> str:
    """Encode rows for a single INSERT. ``Transaction.add`` runs one for each row, which takes twice as long."""
    return to_json(rows).decode()


async def _add_periods(tx: Transaction, changes: Sequence[MemberAcceded]) -> None:
    """Insert a membership period for each member that has joined."""
    rows = [
        {
            "period_id": change.period_id,
            "member_id": change.member_id,
            "entered_version": change.register_version,
            "opened_on": change.effective_on,
        }
        for change in changes
    ]
    if rows:
        await tx.run(
            """
            INSERT INTO roster_periods (period_id, member_id, entered_version, opened_on)
            SELECT period_id, member_id, entered_version, opened_on
            FROM json_populate_recordset(CAST(NULL AS roster_periods), CAST(:rows AS json))
            """,
            rows=_as_json(rows),
        )


async def _add_mandates(tx: Transaction, changes: Sequence[RepresentativeAppointed]) -> None:
    """Insert a mandate (authorization) for each appointed representative."""
    rows = [
        {
            "representative_id": change.representative_id,
            "member_id": change.member_id,
            "period_id": change.period_id,
            "subject": str(Subject(change.subject_issuer, change.subject_sub)),
            "scopes": change.scopes,
            "reads_all": change.reads_all,
            "valid_from": change.valid_from,
            "valid_until": change.valid_until,
            "recorded_at": change.recorded_at,
        }
        for change in changes
    ]
    if rows:
        await tx.run(
            """
            INSERT INTO roster_mandates
                (representative_id, member_id, period_id, subject, scopes, reads_all, valid_from, valid_until,
                 recorded_at)
            SELECT representative_id, member_id, period_id, subject, scopes, reads_all, valid_from, valid_until,
                   recorded_at
            FROM json_populate_recordset(CAST(NULL AS roster_mandates), CAST(:rows AS json))
            """,
            rows=_as_json(rows),
        )


async def _corrections_among(
    tx: Transaction, changes: Sequence[RegisterChange]
) -> Sequence[MemberAcceded]:
    """Return the ``MemberAcceded`` events that correct the start date of a known membership instead of adding one.

    A membership period is known if it is in the roster or was opened earlier in ``changes``.
    """
    accessions = [change for change in changes if isinstance(change, MemberAcceded)]
    imported_ids = [
        change.period_id for change in accessions if change.basis is AccessionBasis.IMPORT
    ]
    known_ids: set[str] = set()
    if imported_ids:
        rows = await tx.rows(
            "SELECT period_id FROM roster_periods WHERE period_id = ANY (CAST(:ids AS text[]))",
            ids=imported_ids,
        )
        known_ids = {row.period_id for row in rows}

    corrections = []
    for change in accessions:
        if change.basis is AccessionBasis.IMPORT and change.period_id in known_ids:
            corrections.append(change)
        known_ids.add(change.period_id)
    return corrections


def _took_effect_at(ended: MemberEnded, zone: ZoneInfo) -> datetime:
    """Return the time at which a membership ended, which can be earlier than ``recorded_at``.

    If the termination was recorded after its effective date, a cancellation takes effect at the end of that day,
    because the event does not contain the exact time. All other terminations take effect at the start of that day.
    """
    if civil_day(ended.recorded_at, zone) <= ended.effective_on:
        return ended.recorded_at
    if ended.ending is Ending.CANCELLED:
        return end_of(ended.effective_on, zone)
    return start_of(ended.effective_on, zone)


async def _write_particulars(
    tx: Transaction, changes: Sequence[MemberAcceded | MemberParticularsChanged]
) -> None:
    """Add a row with the member's names and sectors for each change. Each row is valid until the member's next change."""
    if not changes:
        return

    rows = []
    next_version: dict[str, int] = {}
    for change in reversed(changes):
        rows.append(
            {
                "member_id": change.member_id,
                "entered_version": change.register_version,
                "until_version": next_version.get(change.member_id),
                "legal_name_zh": change.legal_name_zh,
                "legal_name_en": change.legal_name_en,
                "sectors": change.sectors,
            }
        )
        next_version[change.member_id] = change.register_version

    # `next_version` now holds each member's first change, which ends the row that was valid so far.
    await tx.run(
        """
        UPDATE roster_particulars AS p SET until_version = next.version
        FROM unnest(CAST(:members AS text[]), CAST(:versions AS integer[])) AS next (member_id, version)
        WHERE p.member_id = next.member_id AND p.until_version IS NULL
        """,
        members=list(next_version),
        versions=list(next_version.values()),
    )

    await tx.run(
        """
        INSERT INTO roster_particulars (member_id, entered_version, until_version, legal_name_zh, legal_name_en, sectors)
        SELECT member_id, entered_version, until_version, legal_name_zh, legal_name_en, sectors
        FROM json_populate_recordset(CAST(NULL AS roster_particulars), CAST(:rows AS json))
        """,
        rows=_as_json(rows),
    )
