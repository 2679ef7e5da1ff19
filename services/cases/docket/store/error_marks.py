"""SQL conditions for recorded letters that were entered in error. A mark is a later entry in the same docket."""

from sqlalchemy import DateTime, and_, cast, exists

from services.cases.docket.domain.lifecycle import Action, Capacity
from services.cases.docket.tables import docket_entries

_marks = docket_entries.alias("marks")

IS_LETTER_IN_ERROR = and_(
    # This spares most entries the subquery.
    docket_entries.c.capacity == Capacity.RESPONDENT,
    exists()
    .where(
        _marks.c.matter_id == docket_entries.c.matter_id,
        _marks.c.number > docket_entries.c.number,
        _marks.c.action == Action.REMINDER,
        _marks.c.details["letter_in_error"].as_integer() == docket_entries.c.number,
    )
    .correlate_except(_marks),
)
"""SQL condition: the docket entry is a letter that has been marked."""

IS_ERROR_MARK = docket_entries.c.details["letter_in_error"].as_integer().is_not(None)
"""SQL condition: the docket entry marks a letter."""

LETTER_RECORDED_AT = cast(
    docket_entries.c.details["letter_recorded_at"].as_string(), DateTime(timezone=True)
)
"""SQL expression: when the letter that this entry marks was recorded. Null for other entries."""
