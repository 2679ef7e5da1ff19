"""Agenda items for alerts, which have no deadline: a conflict of interest, the suspension of a decided case, or a
unit's submission in a suspended case.
"""

from functools import cache
from typing import Any

from sqlalchemy import ARRAY, Select, Text, any_, bindparam, or_, select

from services.cases.docket.domain.lifecycle import Capacity
from services.cases.docket.domain.procedures import DISPUTE, procedure_of
from services.cases.docket.store.alerts import open_alerts
from services.cases.docket.store.views import IS_ASSIGNED, IS_ASSIGNED_TO_CALLER, title_for
from services.cases.docket.store.visibility import CallerTraits, caller_params, visible_to
from services.cases.docket.tables import matters
from shared.db.transaction import Reader
from shared.kernel.actor import Actor, Role
from shared.kernel.agenda import UpcomingDeadline
from shared.kernel.rulebook import Basis
from shared.kernel.time_limits import end_of


@cache
def _visible_matters(traits: CallerTraits) -> Select[Any]:
    """Build the query for the matters among ``ids`` that the caller can see. A dispute must be assigned to them."""
    return select(
        *matters.c["id", "rulebook_version"],
        or_(IS_ASSIGNED_TO_CALLER, ~IS_ASSIGNED).label("is_mine"),
        title_for(traits, of_any_kind=True),
    ).where(
        matters.c.id == any_(bindparam("ids", type_=ARRAY(Text))),
        visible_to(traits, of_any_kind=True),
        or_(~matters.c.id.startswith(DISPUTE.prefix), IS_ASSIGNED_TO_CALLER),
    )


async def alerts_for(db: Reader, actor: Actor) -> list[UpcomingDeadline]:
    """Return agenda items, all due today, for the unanswered alerts that a case officer or mediator can see.

    An alert reports a conflict of interest, the suspension of a decided case, or a submission in a suspended case.
    """
    alerts = await open_alerts(db) if actor.has(Role.CASE_OFFICER, Role.MEDIATOR) else ()
    if not alerts:
        return []

    ids = [alert.matter_id for alert in alerts]
    rows = await db.rows(_visible_matters(CallerTraits.of(actor)), ids=ids, **caller_params(actor))
    visible_by_id = {row.id: row for row in rows}
    ends_at = end_of(await db.read_today(), db.zone)

    agenda = []
    for alert in alerts:
        row = visible_by_id.get(alert.matter_id)
        if row is None:
            continue
        is_dispute = procedure_of(alert.matter_id) is DISPUTE
        due = UpcomingDeadline(
            path=f"{procedure_of(row.id).path}/{row.id}",
            title_zh=row.title,
            # The numbers are articles of the convention.
            basis=Basis(alert.rule, "21" if is_dispute else "22", row.rulebook_version),
            ends_at=ends_at,
            # Who must act. ``ORGAN`` is any case officer.
            binds=(Capacity.MEDIATOR if is_dispute else Capacity.ORGAN,),
            # A submission is a task only if the case is the caller's or is unassigned.
            is_mine=row.is_mine or alert.rule != "violation.new_submission",
            then=None,
        )
        agenda.append(due)
    return agenda
