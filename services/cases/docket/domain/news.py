"""What a notice says about a new entry, beyond that there is one."""

from collections.abc import Sequence
from typing import Literal

from services.cases.docket.domain.acts import (
    ActionInput,
    Decision,
    Discontinuance,
    Due,
    Reconsideration,
)
from services.cases.docket.domain.matter import Deadline
from services.cases.docket.domain.terms import last_day_for_units

Outcome = Literal[
    "circular", "cancellation", "no_measure", "discontinued", "confirmed", "replaced", "annulled"
]
Term = Literal["response", "hearing", "reconsideration", "objection"]

TERMS: dict[str | None, Term] = {
    "violation.response_term": "response",
    "violation.hearing_term": "hearing",
    "violation.reconsideration_term": "reconsideration",
    "violation.objection_term": "objection",
}
"""Disputes and assessments are left out, because each of their terms asks for the same."""


def outcome_of(payload: ActionInput) -> Outcome | None:
    """How an entry ends a violation case or its reconsideration. None if it does not."""
    match payload:
        case Decision():
            return payload.measure or "no_measure"
        case Discontinuance():
            return "discontinued"
        case Reconsideration():
            return payload.outcome
    return None


def term_of(changed: Sequence[Deadline], reminder: Due | None = None) -> Term | None:
    """For what a unit has time: the term of a ``reminder``, or that of ``last_day_for_units``."""
    if reminder is not None:
        return TERMS.get(reminder.deadline)
    last_day = last_day_for_units(list(changed))
    ending = (d.rule for d in changed if d.is_running and d.due_on == last_day)
    return next((TERMS[rule] for rule in ending if rule in TERMS), None)
