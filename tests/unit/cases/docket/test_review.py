"""Limits on changing a decision in a review, and when the respondent can request another review (Art. 22, 23)."""

from dataclasses import replace
from typing import Any

import pytest

from services.cases.docket import errors
from services.cases.docket.domain import review
from services.cases.docket.domain.acts import (
    Decision,
    Findings,
    Reconsideration,
    Reopening,
    Service,
)
from services.cases.docket.domain.lifecycle import VIOLATION_CASE, Action, Capacity
from services.cases.docket.domain.matter import Entry, Matter
from tests.unit.cases.examples import (
    NOW,
    TODAY,
    C,
    a_deadline,
    a_finding,
    a_matter,
    an_allegation,
    an_entry,
)

DECIDED = an_entry(Action.DECISION, Decision("circular"))
ASKED = an_entry(Action.RECONSIDERATION_REQUEST, by=C)
REOPENED = an_entry(Action.REOPENING, Reopening())
UPHELD = Reconsideration("confirmed")
NEW_BREACH = Reconsideration("replaced", findings=[a_finding(2)])
EXPELLED = Reconsideration("replaced", measure="cancellation")


def a_case(*later: Entry[Any], to_answer: int = -1, to_ask: int = -1) -> Matter:
    """Return a case with two allegations, one of which is a breach.

    ``to_answer`` and ``to_ask`` are the days that the respondent has left to respond and to request a review.
    """
    days = {review.HEARING: -1, review.RESPONSE: to_answer, review.RECONSIDERATION: to_ask}
    return a_matter(
        VIOLATION_CASE,
        {C: Capacity.RESPONDENT},
        an_entry(Action.SERVICE, Service([an_allegation(1), an_allegation(2)])),
        an_entry(Action.FINDINGS, Findings([a_finding(1), a_finding(2, breach=False)])),
        *later,
        deadlines=[a_deadline(rule, left) for rule, left in days.items()],
    )


@pytest.mark.parametrize("heavier", [NEW_BREACH, EXPELLED])
def test_only_a_reopening_without_a_request_of_the_respondent_can_end_heavier(
    heavier: Reconsideration,
) -> None:
    review.check_ruling(a_case(DECIDED, REOPENED), heavier, TODAY, NOW)
    assert review.terms_to_hear(a_case(DECIDED, REOPENED), heavier) == (review.RESPONSE,)
    for rounds in ([ASKED], [REOPENED, ASKED]):
        with pytest.raises(errors.HeavierOutcome):
            review.check_ruling(a_case(DECIDED, *rounds), heavier, TODAY, NOW)


def test_a_new_cancellation_waits_for_the_whole_term_to_answer() -> None:
    with pytest.raises(errors.HearingTermRuns):
        review.check_ruling(a_case(DECIDED, REOPENED, to_answer=1), EXPELLED, TODAY, NOW)


@pytest.mark.parametrize(
    ("finding", "refusal"),
    [
        (a_finding(2), errors.NotHeardOnThis),
        (replace(a_finding(1), provision="art_9"), errors.NotHeardOnThis),
        (a_finding(1, verified=False), errors.ConditionMissing),
        (a_finding(3), errors.FindingsIncomplete),
    ],
)
def test_a_decider_departs_from_findings_only_in_favour_of_the_respondent(
    finding: Any, refusal: type[Exception]
) -> None:
    with pytest.raises(refusal):
        review.check_ruling(a_case(), Decision("circular", findings=[finding]), TODAY, NOW)


def test_a_reopening_takes_no_request_from_the_respondent_and_gives_one_only_if_it_adds() -> None:
    assert review.can_ask_after(a_case(DECIDED, REOPENED, to_ask=1), UPHELD)
    assert not review.can_ask_after(a_case(DECIDED, REOPENED), UPHELD)
    used = (DECIDED, ASKED, an_entry(Action.RECONSIDERATION, UPHELD), REOPENED)
    assert not review.can_ask_after(a_case(*used, to_ask=1), UPHELD)
    assert review.can_ask_after(a_case(*used), NEW_BREACH)
    assert review.has_asked(a_case(*used))
    assert not review.has_asked(a_case(*used, an_entry(Action.RECONSIDERATION, NEW_BREACH)))
