"""SQL expressions for the violation case that a self-assessment has led to.

They see only the cases that the caller can see, so a member learns nothing before the allegations are served.
"""

from functools import cache
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement, exists, func, select

from services.cases.docket.domain.lifecycle import Action, CaseStatus
from services.cases.docket.domain.procedures import VIOLATION_CASE
from services.cases.docket.store.visibility import CallerTraits, visible_to
from services.cases.docket.tables import docket_entries, matters


class ResultingCase(NamedTuple):
    """``id`` is that of the case, or null. ``replaces_review`` is true unless the member has added something since."""

    id: ColumnElement[Any]
    replaces_review: ColumnElement[bool]


@cache
def resulting_case(traits: CallerTraits) -> ResultingCase:
    """Return the expressions for a row of ``matters`` that is a self-assessment."""
    file = matters.alias("case_file")
    cases = (
        select(*matters.c["file_id", "source_id", "units", "created_at"])
        .join(file, file.c.id == matters.c.file_id)
        .where(
            matters.c.id.startswith(VIOLATION_CASE.prefix),
            file.c.status != CaseStatus.DISCONTINUED,  # it was opened by mistake
            visible_to(traits, of_any_kind=True),
        )
        .correlate(None)
        .subquery("resulting")
    )
    is_resulting = (cases.c.source_id == matters.c.id) & cases.c.units.bool_op("&&")(
        matters.c.units
    )

    additions = docket_entries.alias("additions")
    has_later_addition = (
        exists()
        .where(
            additions.c.matter_id == cases.c.source_id,
            additions.c.action == Action.ANSWER,
            additions.c.entered_at > cases.c.created_at,
        )
        .correlate(cases)
    )

    return ResultingCase(
        id=select(func.max(cases.c.file_id))
        .where(is_resulting)
        .correlate(matters)
        .scalar_subquery(),
        replaces_review=exists().where(is_resulting, ~has_later_addition).correlate(matters),
    )
