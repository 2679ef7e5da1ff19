"""The effective date of a membership cancellation (Art. 23)."""

from dataclasses import replace
from datetime import date, datetime, timedelta
from zoneinfo import ZoneInfo

import pytest

from services.cases.docket.domain.acts import Decision, Effect, Reconsideration, Statement
from services.cases.docket.domain.expulsion import (
    cancellation_date,
    proposed_effective_date,
    was_stayed,
)
from services.cases.docket.domain.lifecycle import RECONSIDERATION_TERM, Action, CaseStatus
from services.cases.docket.domain.procedures import VIOLATION_CASE
from shared.kernel.rulebook import REFERENCE_RULEBOOK
from tests.unit.cases.examples import TODAY, a_deadline, a_matter, an_entry

ZONE = ZoneInfo("Asia/Shanghai")
DAY = timedelta(days=1)


@pytest.mark.parametrize(
    ("named", "has_ended", "days"),
    [(15, False, 15), (16, False, 41), (50, False, 50), (16, True, 16)],
)
def test_effective_date_after_the_review_deadline_stays_after_it_when_extended(
    named: int, has_ended: bool, days: int
) -> None:
    decision = an_entry(Action.DECISION, Decision("cancellation", TODAY + named * DAY))
    effects = [an_entry(Action.EFFECT, Effect("ended"))] * has_ended
    moved = [a_deadline(RECONSIDERATION_TERM, 40)]
    case = a_matter(VIOLATION_CASE, {}, decision, *effects, deadlines=moved)
    assert cancellation_date(case, REFERENCE_RULEBOOK, ZONE) == TODAY + days * DAY


@pytest.mark.parametrize("action", [Action.RECONSIDERATION_REQUEST, Action.REOPENING])
def test_review_request_suspends_a_cancellation_effective_the_next_day(
    action: Action,
) -> None:
    case = a_matter(VIOLATION_CASE, {}, an_entry(action), status=CaseStatus.RECONSIDERATION)
    is_request = action is Action.RECONSIDERATION_REQUEST
    assert [was_stayed(case, day, ZONE) for day in (TODAY, TODAY + DAY)] == [False, is_request]


AT_NIGHT = datetime(2026, 10, 2, 1, tzinfo=ZONE)


def test_the_proposed_date_is_the_day_after_the_deadline_for_reconsideration():
    assert proposed_effective_date(REFERENCE_RULEBOOK, TODAY) == date(2026, 10, 17)


@pytest.mark.parametrize(
    ("rulings", "day"),
    [
        ([Decision("cancellation", date(2026, 10, 17))], date(2026, 10, 17)),
        ([Decision("cancellation")], None),
        ([Decision("cancellation", date(2026, 10, 17)), Reconsideration("annulled")], None),
    ],
    ids=["last day of the local term", "immediate", "annulled"],
)
def test_only_a_cancellation_in_force_for_a_later_day_has_a_date(rulings, day):
    entries = (replace(an_entry(Action.DECISION, one), entered_at=AT_NIGHT) for one in rulings)
    case = a_matter(VIOLATION_CASE, {}, *entries, deadlines=[a_deadline(RECONSIDERATION_TERM, 40)])
    assert cancellation_date(case, REFERENCE_RULEBOOK, ZONE) == day


def test_a_request_after_local_midnight_does_not_stay_that_days_cancellation():
    request = replace(an_entry(Action.RECONSIDERATION_REQUEST), entered_at=AT_NIGHT)
    case = a_matter(VIOLATION_CASE, {}, request, status=CaseStatus.RECONSIDERATION)
    assert not was_stayed(case, date(2026, 10, 2), ZONE)


@pytest.mark.parametrize(("stay", "is_undone"), [("granted", True), ("too_late", False)])
def test_a_letter_recorded_after_the_ending_undoes_it_only_if_it_was_granted_a_stay(
    stay, is_undone
):
    letter = Statement(received_on=TODAY - 2 * DAY, stay=stay)
    appeal = an_entry(Action.RECONSIDERATION_REQUEST, letter)
    case = a_matter(VIOLATION_CASE, {}, appeal, status=CaseStatus.RECONSIDERATION)

    assert was_stayed(case, TODAY - DAY, ZONE) is is_undone
