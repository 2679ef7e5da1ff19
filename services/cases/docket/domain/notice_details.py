"""Determines the outcome and the deadline to mention in the notification about a new docket entry."""

from collections.abc import Sequence
from typing import Literal

from services.cases.docket.domain.acts import (
    ActionInput,
    Decision,
    Discontinuance,
    Due,
    Reconsideration,
)
from services.cases.docket.domain.deadlines import last_day_for_units
from services.cases.docket.domain.lifecycle import (
    HEARING_TERM,
    OBJECTION_TERM,
    RECONSIDERATION_TERM,
    RESPONSE_TERM,
)
from services.cases.docket.domain.matter import Deadline

NoticeOutcome = Literal[
    "circular", "cancellation", "no_measure", "discontinued", "confirmed", "replaced", "annulled"
]
DeadlineName = Literal["response", "hearing", "reconsideration", "objection"]

TERMS: dict[str | None, DeadlineName] = {
    RESPONSE_TERM: "response",
    HEARING_TERM: "hearing",
    RECONSIDERATION_TERM: "reconsideration",
    OBJECTION_TERM: "objection",
}
"""The name used in notifications for each deadline key.

Disputes and assessments are omitted, because all of their deadlines call for the same action.
"""


def notice_outcome_of(payload: ActionInput) -> NoticeOutcome | None:
    """Return the outcome with which an entry ends a violation case or its reconsideration, or None for other
    entries.
    """
    match payload:
        case Decision():
            return payload.measure or "no_measure"
        case Discontinuance():
            return "discontinued"
        case Reconsideration():
            return payload.outcome
    return None


def deadline_name_of(
    changed: Sequence[Deadline], reminder: Due | None = None
) -> DeadlineName | None:
    """Return the name of the deadline to mention in a unit's notification, or None.

    This is the deadline of ``reminder`` if given, otherwise the one selected by ``last_day_for_units``.
    """
    if reminder is not None:
        return TERMS.get(reminder.deadline)

    last_day = last_day_for_units(list(changed))
    ending_last = (
        deadline.rule for deadline in changed if deadline.is_running and deadline.due_on == last_day
    )
    return next((TERMS[rule] for rule in ending_last if rule in TERMS), None)
