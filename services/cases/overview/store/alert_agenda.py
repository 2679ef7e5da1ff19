"""Agenda items for alerts, which have no deadline: a conflict of interest, the suspension of a decided case, or a new
submission.
"""

from dataclasses import replace
from datetime import datetime
from functools import cache
from typing import Any

from sqlalchemy import ARRAY, Select, Text, any_, bindparam, or_, select

from services.cases.docket.domain.lifecycle import Capacity
from services.cases.docket.domain.procedures import DISPUTE, REPORT, procedure_of
from services.cases.docket.store.alerts import open_alerts, open_submissions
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
    is_for_all_officers = or_(~IS_ASSIGNED, matters.c.id.startswith(REPORT.prefix))
    return select(
        *matters.c["id", "rulebook_version"],
        or_(IS_ASSIGNED_TO_CALLER, is_for_all_officers).label("is_mine"),
        title_for(traits, of_any_kind=True),
    ).where(
        matters.c.id == any_(bindparam("ids", type_=ARRAY(Text))),
        visible_to(traits, of_any_kind=True),
        or_(~matters.c.id.startswith(DISPUTE.prefix), IS_ASSIGNED_TO_CALLER),
    )


async def alerts_for(db: Reader, actor: Actor) -> list[UpcomingDeadline]:
    """Return agenda items, all due today, for the unanswered alerts that the caller can see.

    An external decider or reviewer gets only those about submissions.
    """
    is_staff = actor.has(Role.CASE_OFFICER, Role.MEDIATOR)
    is_external = CallerTraits.OUTSIDE in CallerTraits.of(actor) and actor.member_id is None
    alerts = await open_alerts(db) if is_staff else []
    submissions = await open_submissions(db) if is_staff or is_external else []
    if not (alerts or submissions):
        return []

    ids = [alert.matter_id for alert in alerts]
    ids += [id for submission in submissions for id in (submission.file_id, submission.matter_id)]
    rows = await db.rows(_visible_matters(CallerTraits.of(actor)), ids=ids, **caller_params(actor))
    visible = {row.id: row for row in rows}
    ends_at = end_of(await db.read_today(), db.zone)

    agenda = [
        _agenda_item(visible[alert.matter_id], alert.rule, ends_at)
        for alert in alerts
        if alert.matter_id in visible
    ]

    # A file has one item, for its latest submission. An officer knows of a letter that they have recorded.
    latest = {
        submission.file_id: submission.entered_at
        for submission in submissions
        if submission.matter_id in visible and submission.subject != str(actor.subject)
    }
    for file_id in sorted(latest.keys() & visible.keys()):
        item = _agenda_item(visible[file_id], "violation.new_submission", ends_at)
        agenda.append(replace(item, is_mine=visible[file_id].is_mine, submitted_at=latest[file_id]))
    return agenda


def _agenda_item(row: Any, rule: str, ends_at: datetime) -> UpcomingDeadline:
    is_dispute = procedure_of(row.id) is DISPUTE
    return UpcomingDeadline(
        path=f"{procedure_of(row.id).path}/{row.id}",
        title_zh=row.title,
        # The numbers are articles of the convention.
        basis=Basis(rule, "21" if is_dispute else "22", row.rulebook_version),
        ends_at=ends_at,
        # Who must act. ``ORGAN`` is any case officer.
        binds=(Capacity.MEDIATOR if is_dispute else Capacity.ORGAN,),
        is_mine=True,
        then=None,
    )
