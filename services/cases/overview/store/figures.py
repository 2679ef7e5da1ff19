"""Statistics on violation cases and disputes for the board. Complaints about the association are never counted."""

from typing import Any

from sqlalchemy import Date, Select, cast, exists, func, select, tuple_

from services.cases.docket.domain.acts import Verdict
from services.cases.docket.domain.lifecycle import (
    ORGAN_DEADLINES,
    REQUIRED_OFFICER,
    SUSPENSION_KEY,
    Procedure,
)
from services.cases.docket.domain.procedures import (
    DISPUTE,
    FINISHED_CASE_STATUSES,
    REPORT,
    VIOLATION_CASE,
)
from services.cases.docket.store.views import IS_CURRENT_PARTICIPANT, IS_OVERDUE
from services.cases.docket.tables import deadlines, docket_entries, matters, participants
from services.cases.results.store import IS_LATEST, VERDICT
from services.cases.results.tables import results
from shared.db.sql_time import TODAY
from shared.stores.figures import SINCE, UNTIL, Figures, select_overdue, sum_up_overdue

_IS_NEW = (matters.c.created_at >= SINCE) & (matters.c.created_at < UNTIL)


def _count_matters(procedure: Procedure, *conditions: Any) -> Select[int]:
    counted = select(func.count()).select_from(matters)
    return counted.where(matters.c.id.startswith(f"{procedure.prefix}_"), *conditions)


def _count_results_with(verdict: Verdict) -> Select[int]:
    counted = select(func.count()).select_from(results)
    is_new = (results.c.published_at >= SINCE) & (results.c.published_at < UNTIL)
    return counted.where(IS_LATEST, is_new, VERDICT.element == verdict)


_IS_LATE = IS_OVERDUE & deadlines.c.rule.in_(sorted(ORGAN_DEADLINES))
_LATE_SINCE = select(func.min(deadlines.c.due_on)).where(_IS_LATE).scalar_subquery()
_RESPONSIBLE = (
    select(func.min(participants.c.holder))
    .where(
        IS_CURRENT_PARTICIPANT,
        tuple_(matters.c.status, participants.c.capacity).in_(list(REQUIRED_OFFICER.items())),
    )
    .scalar_subquery()
)
OVERDUE = sum_up_overdue(
    *(
        select_overdue(procedure.name, "case_officer", _LATE_SINCE, _RESPONSIBLE)
        .select_from(matters)
        .where(matters.c.id.startswith(f"{procedure.prefix}_"), exists().where(_IS_LATE))
        for procedure in (REPORT, VIOLATION_CASE)
    )
)

_RESUMES_ON = (
    select(cast(docket_entries.c.details["until"].as_string(), Date))
    .where(
        docket_entries.c.matter_id == matters.c.id,
        docket_entries.c.details["deadline"].as_string() == SUSPENSION_KEY,
    )
    .order_by(docket_entries.c.number.desc())
    .limit(1)
    .scalar_subquery()
)
SUSPENDED = _count_matters(
    VIOLATION_CASE, matters.c.status.not_in(sorted(FINISHED_CASE_STATUSES)), _RESUMES_ON > TODAY
)

FIGURES: Figures = {
    "cases_opened": _count_matters(VIOLATION_CASE, _IS_NEW),
    "cases_open_now": _count_matters(
        VIOLATION_CASE, matters.c.status.not_in(sorted(FINISHED_CASE_STATUSES))
    ),
    "cases_late_now": _count_matters(VIOLATION_CASE, exists().where(_IS_LATE)),
    "results_published": select(func.count())
    .select_from(results)
    .where(results.c.edition == 1, results.c.published_at >= SINCE, results.c.published_at < UNTIL),
    "results_cleared": _count_results_with("cleared"),
    "results_discontinued": _count_results_with("discontinued"),
    "disputes_opened": _count_matters(DISPUTE, _IS_NEW),
    "reports_received": _count_matters(REPORT, _IS_NEW),
    "reports_late_now": _count_matters(REPORT, exists().where(_IS_LATE)),
}
