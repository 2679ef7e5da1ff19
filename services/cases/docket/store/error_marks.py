"""SQL conditions for recorded letters that were entered in error. A mark is a later entry in the same docket."""

from sqlalchemy import ColumnElement, DateTime, FromClause, and_, cast, exists, or_

from services.cases.docket.domain.error_marks import ANSWERS
from services.cases.docket.domain.lifecycle import Action, Capacity
from services.cases.docket.tables import docket_entries

_marks = docket_entries.alias("marks")
_answers = docket_entries.alias("answers")


def _is_marked(entries: FromClause) -> ColumnElement[bool]:
    return (
        exists()
        .where(
            _marks.c.matter_id == entries.c.matter_id,
            _marks.c.number > entries.c.number,
            _marks.c.action == Action.REMINDER,
            _marks.c.details["letter_in_error"].as_integer() == entries.c.number,
        )
        .correlate_except(_marks)
    )


def has_answer(assessments: FromClause) -> ColumnElement[bool]:
    """Return the SQL condition that a self-assessment has an answer that was not entered in error."""
    return (
        exists()
        .where(
            _answers.c.matter_id == assessments.c.id,
            or_(*(_answers.c.action == action for action in ANSWERS)),
            ~_is_marked(_answers),
        )
        .correlate_except(_answers)
    )


IS_LETTER_IN_ERROR = and_(
    # This spares most entries the subquery.
    or_(
        docket_entries.c.capacity == Capacity.RESPONDENT,
        docket_entries.c.capacity == Capacity.INSPECTED,
    ),
    _is_marked(docket_entries),
)
"""SQL condition: the docket entry is a letter that has been marked."""

IS_ERROR_MARK = docket_entries.c.details["letter_in_error"].as_integer().is_not(None)
"""SQL condition: the docket entry marks a letter."""

LETTER_RECORDED_AT = cast(
    docket_entries.c.details["letter_recorded_at"].as_string(), DateTime(timezone=True)
)
"""SQL expression: when the letter that this entry marks was recorded. Null for other entries."""
