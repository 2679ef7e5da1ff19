"""The rows of a change list that mark a current member as having left. They change nothing, and become tasks."""

from collections.abc import Sequence
from dataclasses import replace

from services.membership.imports import store
from services.membership.imports.domain.change_list import (
    LISTED_AS_LEFT,
    ChangeRow,
    may_report_departure,
    reports_departure,
)
from services.membership.members.store.departures import mark_as_left
from services.membership.members.store.extras import find_extras
from services.membership.register.store import members
from services.membership.register.usecases import lock_register
from shared.db.transaction import Transaction
from shared.kernel.problem import FieldProblem


async def skip_listed_departures(tx: Transaction, rows: Sequence[ChangeRow]) -> Sequence[ChangeRow]:
    """Return ``rows``, with a problem in place of the values and questions of each such row."""
    marked = [row for row in rows if may_report_departure(row)]
    if not marked:
        return rows

    members_by_key = await members.get_members(tx, [row.id for row in marked])
    members_by_key |= await members.find_members(tx, [row.identifier for row in marked])
    extras = await find_extras(tx, [member.id for member in members_by_key.values()])

    skipped = {}
    for row in marked:
        member = members_by_key.get(row.unit)
        if member and reports_departure(row, member, extras[member.id]):
            skipped[row.line] = ChangeRow(
                row.line,
                id=member.id,
                problems=(FieldProblem(None, LISTED_AS_LEFT),),
                review=replace(row.review, doubts=()),
            )
    return [skipped.get(row.line, row) for row in rows]


async def open_departure_tasks(tx: Transaction, import_id: str) -> None:
    """Give the registrars a task for each member that an imported list marks as having left."""
    member_ids = await store.members_with_problem(tx, import_id, LISTED_AS_LEFT)
    if member_ids:
        await lock_register(tx)
        await mark_as_left(tx, member_ids)
