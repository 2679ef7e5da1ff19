"""Statistics on violation cases and disputes for the board. Complaints about the association are never counted."""

from typing import Any

from sqlalchemy import Select, exists, func, select

from services.cases.docket.domain.acts import Verdict
from services.cases.docket.domain.lifecycle import (
    DISPUTE,
    FINISHED_CASE_STATUSES,
    ORGAN_DEADLINES,
    VIOLATION_CASE,
    Procedure,
)
from services.cases.docket.store.views import IS_OVERDUE
from services.cases.docket.tables import deadlines, matters
from services.cases.results.store import IS_LATEST, VERDICT
from services.cases.results.tables import results
from shared.db.figures import SINCE, UNTIL, Figures

_IS_NEW = (matters.c.created_at >= SINCE) & (matters.c.created_at < UNTIL)


def _number_of(procedure: Procedure, *conditions: Any) -> Select[int]:
    counted = select(func.count()).select_from(matters)
    return counted.where(matters.c.id.startswith(f"{procedure.prefix}_"), *conditions)


def _count_results_with(verdict: Verdict) -> Select[int]:
    counted = select(func.count()).select_from(results)
    is_new = (results.c.published_at >= SINCE) & (results.c.published_at < UNTIL)
    return counted.where(IS_LATEST, is_new, VERDICT.element == verdict)


FIGURES: Figures = {
    "cases_opened": _number_of(VIOLATION_CASE, _IS_NEW),
    "cases_open_now": _number_of(
        VIOLATION_CASE, matters.c.status.not_in(sorted(FINISHED_CASE_STATUSES))
    ),
    "cases_late_now": _number_of(
        VIOLATION_CASE,
        exists().where(IS_OVERDUE, deadlines.c.rule.in_(sorted(ORGAN_DEADLINES))),
    ),
    "results_published": select(func.count())
    .select_from(results)
    .where(results.c.edition == 1, results.c.published_at >= SINCE, results.c.published_at < UNTIL),
    "results_cleared": _count_results_with("cleared"),
    "results_discontinued": _count_results_with("discontinued"),
    "disputes_opened": _number_of(DISPUTE, _IS_NEW),
}
