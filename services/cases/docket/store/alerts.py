"""Queries for alerts: situations that need an officer's attention but have no deadline."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from sqlalchemy import ColumnElement, literal_column, text

from services.cases.docket.domain.lifecycle import HANDLERS, SUSPENSION_KEY
from services.cases.docket.domain.procedures import (
    FINISHED_STATUSES,
    PROCEDURES,
)
from services.cases.docket.domain.submissions import HANDLED_STATUSES, SENDERS
from services.cases.docket.store.outsiders import sql_literals
from shared.db.rows import from_rows
from shared.db.transaction import Reader, Transaction
from shared.stores.officers.disclaimers import disclaimed_by


async def is_hidden_from_an_officer(tx: Transaction, matter_ids: Sequence[str]) -> bool:
    """Check whether any officer has declared a conflict of interest with a unit in one of these matters."""
    is_hidden: bool = await tx.value(
        """
        SELECT EXISTS (
            SELECT FROM matters AS m JOIN recusals AS r ON r.unit = ANY (m.units)
            WHERE m.id = ANY (:ids) AND r.lifted_at IS NULL AND cardinality(r.kinds) = :all_kinds
        )
        """,
        ids=list(matter_ids),
        all_kinds=len(PROCEDURES),
    )
    return is_hidden


async def is_notification_published(tx: Transaction, aggregate_id: str) -> bool:
    """Check whether the notification with this aggregate id, such as a daily reminder, has already been published."""
    is_published: bool = await tx.value(
        "SELECT EXISTS (SELECT FROM announcement_counts WHERE aggregate_id = :id)", id=aggregate_id
    )
    return is_published


_CONFLICTS = f"""
    SELECT p.matter_id, p.holder, p.capacity, r.member_id, r.representative_id, r.valid_from
    FROM participants AS p JOIN matters AS m ON m.id = p.matter_id LEFT JOIN officers AS o ON o.subject = p.holder
    JOIN roster_mandates AS r ON r.member_id = ANY (m.units)
        AND r.subject IN (p.holder, split_part(p.holder, ' ', 1) || ' ' || o.account)
    WHERE p.until IS NULL AND p.capacity IN ({sql_literals(HANDLERS)}) AND m.status NOT IN ({sql_literals(FINISHED_STATUSES)})
      AND coalesce(least(r.valid_until, r.removed_at), 'infinity') > p.since
"""  # noqa: S608 - only names of capacities and statuses
"""SQL query for conflicts of interest in open matters.

Selects the assigned officers and mediators who have held a mandate to represent one of the matter's units since their
assignment.
"""

CONFLICTS: ColumnElement[Any] = literal_column(
    f"""(
    SELECT json_agg(DISTINCT jsonb_build_object('holder', holder, 'capacity', capacity, 'member_id', member_id,
        'is_disclaimed', member_id IN ({disclaimed_by("conflict.holder")})))
    FROM ({_CONFLICTS}) AS conflict WHERE matter_id = matters.id
    )"""  # noqa: S608 - a constant
)
"""SQL expression: the conflicts of interest in one matter as a JSON array, or null if there are none."""

_BY_MANDATE = text(
    f"SELECT DISTINCT matter_id, holder FROM ({_CONFLICTS}) AS conflict WHERE representative_id = ANY (:ids)"  # noqa: S608 - a constant
)


async def conflicts_by(db: Reader, representative_ids: Sequence[str]) -> list[tuple[str, str]]:
    """Return a ``(matter id, officer)`` pair for each conflict of interest caused by these representatives'
    mandates.
    """
    rows = await db.rows(_BY_MANDATE, ids=representative_ids)
    return [(row.matter_id, row.holder) for row in rows]


_IN_MEDIATIONS = text(
    f"SELECT count(DISTINCT matter_id) FROM ({_CONFLICTS}) AS conflict WHERE holder = :holder AND capacity = 'mediator'"  # noqa: S608 - a constant
)


async def count_conflicts_of_mediator(db: Reader, holder: str) -> int:
    """Count the open mediations in which this mediator has held a mandate to represent a party since being assigned."""
    count: int = await db.value(_IN_MEDIATIONS, holder=holder)
    return count


@dataclass(frozen=True, slots=True)
class MatterAlert:
    """A matter that needs an officer's attention. ``rule`` identifies the reason."""

    matter_id: str
    rule: str


_OPEN_ALERTS = text(
    f"""
    SELECT matter_id, 'conflict_of_interest' AS rule FROM ({_CONFLICTS}) AS c
    WHERE NOT EXISTS (
        SELECT FROM docket_entries AS e WHERE e.matter_id = c.matter_id AND e.entered_at > c.valid_from
          AND (e.action = 'note' AND e.subject <> c.holder OR e.action = 'session' AND c.capacity = 'mediator'))
    UNION
    SELECT m.id, 'violation.suspended_alone' FROM matters AS m, LATERAL (
        SELECT number, subject, CAST(details ->> 'until' AS date) AS until FROM docket_entries
        WHERE matter_id = m.id AND action = 'extension' AND details ->> 'deadline' = '{SUSPENSION_KEY}' ORDER BY number DESC LIMIT 1
    ) AS suspension
    WHERE 'authority' = ANY (m.visible_to) AND m.status IN ('decided', 'published', 'reconsideration')
      AND CAST(timezone(:zone, procedure_now()) AS date) < suspension.until
      AND NOT EXISTS (
        SELECT FROM docket_entries AS e WHERE e.matter_id = m.id AND e.number > suspension.number
          AND e.member_id IS NULL AND e.subject <> suspension.subject)
    """  # noqa: S608 - constants
)


async def open_alerts(db: Reader) -> list[MatterAlert]:
    """Return the alerts to which no officer has responded yet.

    A conflict-of-interest alert is cleared by a colleague's note or by a mediator's session with the parties. One about
    the suspension of a decided case is cleared by an entry from another officer.
    """
    return from_rows(MatterAlert, await db.rows(_OPEN_ALERTS))


@dataclass(frozen=True, slots=True)
class OpenSubmission:
    """The latest submission in the matter ``matter_id``, which belongs to the file ``file_id``.

    ``subject`` is the person who entered it. For a letter, that is an officer.
    """

    file_id: str
    matter_id: str
    entered_at: datetime
    subject: str


def _is_submission(entry: str) -> str:
    """Return the SQL form of ``is_submission`` for the docket entry with this alias."""
    return f"""coalesce(
        {entry}.capacity IN ({sql_literals(SENDERS)}) OR {entry}.capacity = 'organ' AND {entry}.action = 'response',
        false)"""


_OPEN_SUBMISSIONS = text(
    f"""
    SELECT file.id AS file_id, m.id AS matter_id, latest.entered_at, latest.subject
    FROM matters AS file JOIN matters AS m ON m.file_id = file.id, LATERAL (
        SELECT e.number, e.entered_at, e.subject FROM docket_entries AS e
        WHERE e.matter_id = m.id AND e.number > 1 AND {_is_submission("e")} ORDER BY e.number DESC LIMIT 1
    ) AS latest
    WHERE file.status IN ({sql_literals(HANDLED_STATUSES)}) AND NOT EXISTS (
        SELECT FROM matters AS other JOIN docket_entries AS reply ON reply.matter_id = other.id
        WHERE other.file_id = file.id AND reply.subject IS NOT NULL AND NOT {_is_submission("reply")}
          AND CASE WHEN other.id = m.id THEN coalesce(reply.read_up_to, reply.number) >= latest.number
              ELSE reply.entered_at > latest.entered_at AND coalesce(reply.file_read_at >= latest.entered_at, true) END)
    ORDER BY latest.entered_at
    """  # noqa: S608 - constants
)


async def open_submissions(db: Reader) -> list[OpenSubmission]:
    """Return the submissions in open files that staff have not answered by an entry in the file, oldest first."""
    return from_rows(OpenSubmission, await db.rows(_OPEN_SUBMISSIONS))
