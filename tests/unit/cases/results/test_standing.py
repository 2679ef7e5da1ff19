"""Where an edition of a published result stands today."""

from dataclasses import replace
from datetime import timedelta
from zoneinfo import ZoneInfo

import pytest

from services.cases.docket.domain.acts import (
    Answer,
    Decision,
    Effect,
    Findings,
    Reconsideration,
    ServedAllegations,
    Statement,
)
from services.cases.docket.domain.error_marks import mark_for
from services.cases.docket.domain.lifecycle import Action, Capacity, CaseStatus
from services.cases.docket.domain.procedures import VIOLATION_CASE
from services.cases.results.domain.answers import milder_answer
from services.cases.results.domain.standing import case_at, developments_since, ended_on, upheld_on
from shared.kernel.rulebook import REFERENCE_RULEBOOK
from tests.unit.cases.examples import (
    NOW,
    OFFICER,
    TODAY,
    C,
    a_finding,
    a_matter,
    an_allegation,
    an_entry,
)

ZONE = ZoneInfo("Asia/Shanghai")
DAY = timedelta(days=1)

CIRCULAR = Decision("circular")
EXPULSION_IN_TEN_DAYS = Decision("cancellation", TODAY + 10 * DAY)


def on_day(day, action, payload=Statement(), by=OFFICER):  # noqa: B008
    return replace(an_entry(action, payload, by), entered_at=NOW + day * DAY)


def appeal(day, **details):
    return on_day(day, Action.RECONSIDERATION_REQUEST, Statement(**details), C)


def ruling(day, outcome):
    return on_day(day, Action.RECONSIDERATION, Reconsideration(outcome))


def decided_case(decision, *later):
    """Return a case that was decided on day 0. It is under review unless a ruling has followed the last appeal."""
    reviews = (Action.RECONSIDERATION_REQUEST, Action.RECONSIDERATION)
    last_step = [entry.action for entry in later if entry.action in reviews][-1:]
    is_under_review = last_step == [Action.RECONSIDERATION_REQUEST]

    return a_matter(
        VIOLATION_CASE,
        {C: Capacity.RESPONDENT},
        on_day(0, Action.SERVICE, ServedAllegations([an_allegation()])),
        on_day(0, Action.FINDINGS, Findings([a_finding()])),
        on_day(0, Action.DECISION, decision),
        *later,
        status=CaseStatus.RECONSIDERATION if is_under_review else CaseStatus.PUBLISHED,
    )


def developments(case, *, published=0, today=5):
    """Return the kind and the day of each development of the edition that was published on that day."""
    found = developments_since(
        NOW + published * DAY, case, REFERENCE_RULEBOOK, TODAY + today * DAY, ZONE
    )
    return [(development.kind, (development.on - TODAY).days) for development in found]


def test_an_unchallenged_circular_has_no_developments():
    assert developments(decided_case(CIRCULAR)) == []


@pytest.mark.parametrize(("today", "expected"), [(9, [("takes_effect", 10)]), (10, [])])
def test_a_cancellation_says_when_it_takes_effect_until_that_day(today, expected):
    assert developments(decided_case(EXPULSION_IN_TEN_DAYS), today=today) == expected


def test_an_appeal_is_shown_from_its_day():
    assert developments(decided_case(CIRCULAR, appeal(2))) == [("under_appeal", 2)]


def test_an_appeal_that_stays_a_cancellation_replaces_its_day():
    case = decided_case(EXPULSION_IN_TEN_DAYS, appeal(2, stay="granted"))

    assert developments(case) == [("under_appeal", 2), ("on_hold", 2)]


def test_a_late_appeal_does_not_put_the_cancellation_on_hold():
    ended = on_day(1, Action.EFFECT, Effect("ended"), None)
    case = decided_case(Decision("cancellation"), ended, appeal(2, stay="too_late"))

    assert developments(case) == [("under_appeal", 2)]


def test_a_late_appeal_that_0_5_0_recorded_does_not_put_the_cancellation_on_hold():
    ended = on_day(10, Action.EFFECT, Effect("ended", TODAY + 10 * DAY), None)
    letter = appeal(12, received_on=TODAY + 9 * DAY)  # That release stored no ``stay``.

    case = decided_case(EXPULSION_IN_TEN_DAYS, ended, letter)

    assert developments(case, today=13) == [("under_appeal", 12)]


def test_an_appeal_that_was_entered_in_error_is_not_called_the_members():
    letter = appeal(2, received_on=TODAY)
    mark = mark_for(decided_case(CIRCULAR, letter), 4)

    case = decided_case(CIRCULAR, letter, on_day(3, Action.REMINDER, mark))

    assert developments(case) == [("reopened", 2)]


@pytest.mark.parametrize(
    ("outcome", "expected"), [("annulled", "set_aside"), ("replaced", "changed")]
)
def test_a_ruling_that_lifts_the_cancellation_is_shown_from_its_day(outcome, expected):
    case = decided_case(EXPULSION_IN_TEN_DAYS, appeal(2), ruling(4, outcome))

    assert developments(case) == [(expected, 4)]


def test_a_lost_appeal_leaves_the_result_in_force():
    assert developments(decided_case(CIRCULAR, appeal(2), ruling(4, "confirmed"))) == []


def test_a_ruling_does_not_qualify_the_edition_that_publishes_it():
    case = decided_case(EXPULSION_IN_TEN_DAYS, appeal(2), ruling(4, "annulled"))

    assert developments(case, published=4) == []


def test_a_cancellation_has_no_effect_if_the_member_leaves_first():
    left = on_day(3, Action.EFFECT, Effect("moot", ended_by="withdrawn"), None)

    assert developments(decided_case(EXPULSION_IN_TEN_DAYS, left)) == [("moot", 3)]


def test_a_cancellation_that_was_published_as_moot_needs_no_note_on_that():
    left = on_day(3, Action.EFFECT, Effect("moot", ended_by="withdrawn"), None)

    assert developments(decided_case(EXPULSION_IN_TEN_DAYS, left), published=4) == []


@pytest.mark.parametrize(("today", "expected"), [(9, None), (10, TODAY + 10 * DAY)])
def test_an_edition_has_the_end_of_the_membership_from_that_day(today, expected):
    case = decided_case(EXPULSION_IN_TEN_DAYS)

    assert ended_on(case, case, REFERENCE_RULEBOOK, TODAY + today * DAY, ZONE) == expected


@pytest.mark.parametrize(
    ("outcome", "published", "expected"),
    [("confirmed", 0, TODAY + 4 * DAY), ("confirmed", 4, None), ("annulled", 0, None)],
)
def test_only_an_edition_from_before_the_review_says_that_it_was_upheld(
    outcome, published, expected
):
    case = decided_case(CIRCULAR, appeal(2), ruling(4, outcome))

    assert upheld_on(case_at(case, NOW + published * DAY), case, ZONE) == expected


def test_a_reporters_answer_loses_a_provision_that_is_not_breached_any_more():
    breached = an_allegation().provision
    given = Answer(1, "breach", [breached, "art_99"], "circular")

    assert milder_answer(given, decided_case(CIRCULAR)) == replace(given, provisions=[breached])


def test_a_reporter_learns_of_no_new_breach_before_it_is_published():
    assert milder_answer(Answer(1, "cleared"), decided_case(CIRCULAR)) is None
