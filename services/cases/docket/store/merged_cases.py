"""Queries for the cases that were merged into a violation case, and for the respondent's statements in them.

The statements stay in their own dockets. A caller can read them as if they were entries of the case that continues.
"""

from sqlalchemy import ColumnElement, Text, and_, any_, bindparam, func, select

from services.cases.docket.domain.lifecycle import Action
from services.cases.docket.domain.procedures import VIOLATION_CASE
from services.cases.docket.store.error_marks import IS_ERROR_MARK
from services.cases.docket.tables import docket_entries, matters
from shared.db.transaction import Reader


def is_merged_statement(parameter: str) -> ColumnElement[bool]:
    """Return the SQL condition that a docket entry is a statement in a case that was merged into another.

    The mark of a letter that was entered in error counts as a statement, because it takes the letter's place.

    ``parameter`` names the bind parameter with the id of that other case.
    """
    # The ``file_id`` of a case is its own id until it is merged, and then that of the case that continues.
    absorbed = matters.alias("absorbed")
    merged_cases = select(absorbed.c.id).where(
        absorbed.c.file_id == bindparam(parameter, type_=Text),
        absorbed.c.id.startswith(VIOLATION_CASE.prefix),
        absorbed.c.id != absorbed.c.file_id,
    )

    return and_(
        docket_entries.c.matter_id == any_(func.array(merged_cases.scalar_subquery())),
        (docket_entries.c.action == Action.RESPONSE) | IS_ERROR_MARK,
    )


_CASES_WITH_STATEMENTS = (
    select(docket_entries.c.matter_id)
    .distinct()
    .where(is_merged_statement("id"))
    .order_by(docket_entries.c.matter_id)
)


async def merged_cases_with_statements(db: Reader, case_id: str) -> list[str]:
    """Return the ids of the cases merged into this one in which the respondent made a statement."""
    return [row.matter_id for row in await db.rows(_CASES_WITH_STATEMENTS, id=case_id)]
