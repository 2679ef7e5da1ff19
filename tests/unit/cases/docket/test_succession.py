"""The respondent of a violation case after mergers (Art. 28)."""

from dataclasses import replace
from datetime import timedelta
from typing import Any

import pytest

from services.cases.docket.domain.acts import Decision, Effect, Extension, Reconsideration
from services.cases.docket.domain.deadlines import entries_since
from services.cases.docket.domain.expulsion import expelled_unit
from services.cases.docket.domain.lifecycle import (
    RECONSIDERATION_TERM,
    RESPONSE_TERM,
    Action,
    Capacity,
    CaseStatus,
)
from services.cases.docket.domain.matter import Matter, Participant
from services.cases.docket.domain.outcome import is_moot
from services.cases.docket.domain.procedures import VIOLATION_CASE
from services.cases.docket.domain.succession import (
    deadline_to_restart,
    previous_respondents,
    successors_in,
)
from tests.unit.cases.examples import NOW, TODAY, a_deadline, a_matter, an_entry


def case_with_respondents(*units: tuple[str, int, int | None]) -> Matter:
    """Return a case with these respondents, each given as (unit, start day, end day or None), in days after ``NOW``."""
    days = [NOW + timedelta(days=number) for number in range(9)]
    parts = [
        Participant(unit, Capacity.RESPONDENT, days[since], days[until] if until else None)
        for unit, since, until in units
    ]
    return replace(a_matter(VIOLATION_CASE, {}), participants=parts)


def test_a_case_stays_about_its_first_respondent() -> None:
    case = case_with_respondents(("c", 2, None), ("b", 1, 2), ("a", 0, 1))
    assert (case.accused, successors_in(case)) == ("a", {"b", "c"})
    assert [part.holder for part in previous_respondents(case)] == ["b", "a"]


def test_case_does_not_return_to_the_successor_of_a_reversed_merger() -> None:
    case = case_with_respondents(("a", 0, 4), ("b", 1, 2), ("c", 2, 3), ("d", 4, None))
    assert [part.holder for part in previous_respondents(case)] == ["a"]


@pytest.mark.parametrize(
    ("status", "action", "term"),
    [
        (CaseStatus.PUBLISHED, Action.PUBLICATION, None),
        (CaseStatus.RECONSIDERATION, Action.RECONSIDERATION_REQUEST, RECONSIDERATION_TERM),
        (CaseStatus.RECONSIDERATION, Action.REOPENING, RESPONSE_TERM),
    ],
)
def test_successor_gets_a_new_deadline_unless_the_decision_is_final(
    status: CaseStatus, action: Action, term: str | None
) -> None:
    over = [a_deadline(rule, -1, missed_at=NOW) for rule in (RESPONSE_TERM, RECONSIDERATION_TERM)]
    case = a_matter(VIOLATION_CASE, {}, an_entry(action), status=status, deadlines=over)
    assert deadline_to_restart(case) == term


def test_entries_before_a_renewed_deadline_do_not_count_for_the_successor() -> None:
    anew = an_entry(Action.EXTENSION, Extension(RESPONSE_TERM, TODAY))
    case = a_matter(VIOLATION_CASE, {}, an_entry(Action.SERVICE), anew)
    assert [entry.number for entry in entries_since(case, RESPONSE_TERM)] == [2]


@pytest.mark.parametrize(
    ("day", "effect", "unit"), [(0, "ended", "a"), (2, "moot", "a"), (2, "ended", "b")]
)
def test_annulment_applies_to_a_successor_expelled_by_an_earlier_release(
    day: int, effect: Any, unit: str
) -> None:
    decision = an_entry(Action.DECISION, Decision("cancellation"))
    entries = [
        replace(decision, number=1, entered_at=NOW + timedelta(days=day)),
        replace(an_entry(Action.EFFECT, Effect(effect)), number=2),
    ]
    assert (
        expelled_unit(replace(case_with_respondents(("a", 0, 1), ("b", 1, None)), entries=entries))
        == unit
    )


def test_a_new_cancellation_is_not_moot_because_an_annulled_one_was() -> None:
    moot = (
        an_entry(Action.DECISION, Decision("cancellation")),
        an_entry(Action.EFFECT, Effect("moot")),
    )
    outcomes = Reconsideration("annulled"), Reconsideration("replaced", measure="cancellation")
    anew = (an_entry(Action.RECONSIDERATION, outcome) for outcome in outcomes)
    assert is_moot(a_matter(VIOLATION_CASE, {}, *moot))
    assert not is_moot(a_matter(VIOLATION_CASE, {}, *moot, *anew))


@pytest.mark.parametrize(
    ("respondents", "unit"),
    [
        ([("b", 0, 2), ("c", 2, None)], "c"),
        ([("b", 0, 3), ("a", 1, None)], "b"),
        ([("a", 0, 1), ("c", 1, 3), ("b", 3, None)], "c"),
        ([("a", 0, 1)], "a"),
    ],
)
def test_the_expelled_unit_is_the_respondent_at_the_time_of_the_decision(respondents, unit):
    decision = an_entry(Action.DECISION, Decision("cancellation"))
    entries = [replace(decision, number=1, entered_at=NOW + timedelta(days=2))]
    assert expelled_unit(replace(case_with_respondents(*respondents), entries=entries)) == unit
