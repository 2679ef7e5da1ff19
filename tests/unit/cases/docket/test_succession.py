"""The respondent of a violation case after mergers (Art. 28)."""

from dataclasses import replace
from datetime import timedelta
from typing import Any

import pytest

from services.cases.docket.domain.acts import Decision, Effect, Extension, Reconsideration
from services.cases.docket.domain.expulsion import expelled_unit
from services.cases.docket.domain.lifecycle import VIOLATION_CASE, Action, Capacity, CaseStatus
from services.cases.docket.domain.matter import Matter, Participant
from services.cases.docket.domain.outcome import is_moot
from services.cases.docket.domain.review import RECONSIDERATION, RESPONSE
from services.cases.docket.domain.succession import buyers_in, handed_on, term_to_renew
from services.cases.docket.domain.terms import entries_since
from tests.unit.cases.examples import NOW, TODAY, a_deadline, a_matter, an_entry


def answered_by(*units: tuple[str, int, int | None]) -> Matter:
    """Return a case with these respondents, each given as (unit, start day, end day or None), in days after ``NOW``."""
    days = [NOW + timedelta(days=number) for number in range(9)]
    parts = [
        Participant(unit, Capacity.RESPONDENT, days[since], days[until] if until else None)
        for unit, since, until in units
    ]
    return replace(a_matter(VIOLATION_CASE, {}), participants=parts)


def test_a_case_stays_about_its_first_respondent() -> None:
    case = answered_by(("c", 2, None), ("b", 1, 2), ("a", 0, 1))
    assert (case.accused, buyers_in(case)) == ("a", {"b", "c"})
    assert [part.holder for part in handed_on(case)] == ["b", "a"]


def test_a_case_does_not_go_back_to_the_buyer_in_a_reversed_merger() -> None:
    case = answered_by(("a", 0, 4), ("b", 1, 2), ("c", 2, 3), ("d", 4, None))
    assert [part.holder for part in handed_on(case)] == ["a"]


@pytest.mark.parametrize(
    ("status", "action", "term"),
    [
        (CaseStatus.PUBLISHED, Action.PUBLICATION, None),
        (CaseStatus.RECONSIDERATION, Action.RECONSIDERATION_REQUEST, RECONSIDERATION),
        (CaseStatus.RECONSIDERATION, Action.REOPENING, RESPONSE),
    ],
)
def test_a_buyer_is_heard_unless_the_decision_is_final(
    status: CaseStatus, action: Action, term: str | None
) -> None:
    over = [a_deadline(rule, -1, missed_at=NOW) for rule in (RESPONSE, RECONSIDERATION)]
    case = a_matter(VIOLATION_CASE, {}, an_entry(action), status=status, deadlines=over)
    assert term_to_renew(case) == term


def test_what_the_former_respondent_did_in_its_term_does_not_count_for_the_buyer() -> None:
    anew = an_entry(Action.EXTENSION, Extension(RESPONSE, TODAY))
    case = a_matter(VIOLATION_CASE, {}, an_entry(Action.SERVICE), anew)
    assert [entry.number for entry in entries_since(case, RESPONSE)] == [2]


@pytest.mark.parametrize(
    ("day", "effect", "unit"), [(0, "ended", "a"), (2, "moot", "a"), (2, "ended", "b")]
)
def test_an_annulment_reaches_a_buyer_that_an_earlier_release_has_expelled(
    day: int, effect: Any, unit: str
) -> None:
    decision = an_entry(Action.DECISION, Decision("cancellation"))
    entries = [
        replace(decision, number=1, entered_at=NOW + timedelta(days=day)),
        replace(an_entry(Action.EFFECT, Effect(effect)), number=2),
    ]
    assert expelled_unit(replace(answered_by(("a", 0, 1), ("b", 1, None)), entries=entries)) == unit


def test_a_new_cancellation_is_not_moot_because_an_annulled_one_was() -> None:
    moot = (
        an_entry(Action.DECISION, Decision("cancellation")),
        an_entry(Action.EFFECT, Effect("moot")),
    )
    outcomes = Reconsideration("annulled"), Reconsideration("replaced", measure="cancellation")
    anew = (an_entry(Action.RECONSIDERATION, outcome) for outcome in outcomes)
    assert is_moot(a_matter(VIOLATION_CASE, {}, *moot))
    assert not is_moot(a_matter(VIOLATION_CASE, {}, *moot, *anew))
