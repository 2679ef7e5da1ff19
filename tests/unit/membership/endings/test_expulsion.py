"""Multiple cancellations of one membership, and stayed or annulled cancellations (Art. 23)."""

from datetime import date, datetime

import pytest

from services.membership.endings.domain.expelling import annul, expel, refuse_stay, stay
from services.membership.endings.domain.reversing import get_reversible_ending
from services.membership.register.domain.facts import (
    CancellationCounted,
    EndingAnnounced,
    EndingRetracted,
    Fact,
    PeriodOpened,
)
from services.membership.register.domain.member import Member
from services.membership.register.domain.period import (
    AccessionBasis,
    AnnulmentOutcome,
    Cancellation,
    CancellationAnnulment,
    Ending,
)
from services.membership.register.errors import CaseEndedNoPeriod
from shared.kernel.time_limits import WaitingPeriod
from tests.unit.membership.examples import DAY, DECIDERS, HOUR, NOW, cancellation, member, moment


def expelled(unit: Member, case: int, at: datetime = NOW, entry: int = 9) -> Member:
    decided = Cancellation(f"cas_{case}", f"cas_{case}/{entry}", at, DECIDERS)
    expel(unit, f"end_{case}_{entry}", decided, moment())
    return unit


def annulled(unit: Member, case: int) -> tuple[Fact, ...]:
    annulment = CancellationAnnulment(f"cas_{case}", AnnulmentOutcome.NEVER_CEASED)
    return annul(unit, annulment, "per_9", moment(NOW + 2 * DAY, 5))


def terminating_case_ids(unit: Member) -> list[str | None]:
    return [period.ended and period.ended.case_id for period in unit.periods]


@pytest.mark.parametrize("order", [(1, 2, 3), (2, 1, 3), (3, 2, 1)])
def test_unit_is_reinstated_once_all_its_cancellations_are_annulled(order: tuple[int, ...]) -> None:
    unit, back = expelled(expelled(expelled(member(), 1), 2), 3), []
    for case in order:
        annulled(unit, case)
        back.append(unit.is_member)
    assert back == [False, False, True]


def test_the_repeated_annulment_of_a_moot_cancellation_changes_nothing() -> None:
    unit = expelled(expelled(member(), 1), 2)
    assert [annulled(unit, 2), annulled(unit, 2), terminating_case_ids(unit)] == [(), (), ["cas_1"]]


def test_second_cancellation_keeps_its_future_date_if_the_first_is_annulled() -> None:
    unit = expelled(expelled(member(), 1), 2, NOW + 9 * DAY)
    annulled(unit, 1)
    assert (unit.is_member, unit.due_at) == (True, NOW + 9 * DAY)


def test_the_second_cancellation_does_not_end_a_new_membership() -> None:
    unit = expelled(expelled(member(), 1), 2, NOW + 9 * DAY)
    unit.accede("per_2", AccessionBasis.APPLICATION, moment(NOW + DAY, 3))
    assert [type(fact) for fact in annulled(unit, 1)] == [CancellationCounted]
    assert (terminating_case_ids(unit), unit.due_at) == (["cas_2", None], None)


@pytest.mark.parametrize("heard_at", [NOW, NOW + DAY], ids=["in time", "after midnight"])
def test_a_stayed_cancellation_has_no_effect_until_it_is_announced_again(
    heard_at: datetime,
) -> None:
    unit = expelled(member(), 1, NOW + DAY)
    unit.apply_due(moment(heard_at, 2))
    stay(unit, "cas_1", moment(heard_at, 3))
    assert (terminating_case_ids(unit), unit.due_at) == ([None], None)
    assert (terminating_case_ids(expelled(unit, 1)), unit.settled) == (["cas_1"], [])


def test_stayed_cancellation_does_not_replace_an_annulled_one() -> None:
    unit = expelled(expelled(member(), 1), 2, NOW + DAY)
    stay(unit, "cas_2", moment())
    annulled(unit, 1)
    assert (unit.is_member, unit.due_at) == (True, None)


def test_only_a_new_decision_expels_a_unit_after_an_annulment() -> None:
    unit = expelled(member(), 1)
    annulled(unit, 1)
    assert expelled(unit, 1).is_member
    assert not expelled(unit, 1, entry=20).is_member


def test_an_annulled_cancellation_does_not_hinder_the_reversal_of_a_withdrawal() -> None:
    unit = member()
    unit.announce_withdrawal("end_w", None, WaitingPeriod(), moment())
    annulled(expelled(unit, 1), 1)
    assert get_reversible_ending(unit, "end_w").id == "end_w"


def march(day):
    return date(2026, 3, day)


def outcomes(unit):
    return [(one.ending.id, one.outcome) for one in unit.settled]


def rejoined():
    """Return a unit that joined on 1 March, was expelled on 10 March and joined again on 15 March."""
    unit = expelled(member(NOW - 9 * DAY), 1)
    unit.accede("per_2", AccessionBasis.APPLICATION, moment(NOW + 5 * DAY, 3))
    return unit


@pytest.mark.parametrize(
    ("outcome", "readmitted_from", "starts"),
    [
        (AnnulmentOutcome.NEVER_CEASED, None, [1]),
        (AnnulmentOutcome.READMITTED, march(12), [1, 12]),
        (AnnulmentOutcome.READMITTED, march(5), [1, 10]),
        (AnnulmentOutcome.READMITTED, march(16), [1, 15]),
        (AnnulmentOutcome.READMITTED, None, [1, 15]),
    ],
)
def test_an_annulment_backdates_the_membership_of_a_unit_that_has_rejoined(
    outcome, readmitted_from, starts
):
    unit = rejoined()
    facts = annul(
        unit, CancellationAnnulment("cas_1", outcome, readmitted_from), "", moment(NOW + 9 * DAY, 5)
    )
    assert [period.opened_on for period in unit.memberships] == [march(day) for day in starts]
    corrected = PeriodOpened("per_2", AccessionBasis.IMPORT, None, march(starts[-1]), 5)
    assert facts == (() if starts[-1] == 15 else (corrected,))
    assert unit.version == rejoined().version + 1


@pytest.mark.parametrize(
    ("stated", "starts"), [(5, 10), (25, 19)], ids=["before the ending", "in the future"]
)
def test_the_winner_of_an_appeal_is_readmitted_on_the_nearest_possible_day(stated, starts):
    unit = expelled(member(NOW - 9 * DAY), 1)
    annulment = CancellationAnnulment("cas_1", AnnulmentOutcome.READMITTED, march(stated))

    annul(unit, annulment, "per_2", moment(NOW + 9 * DAY, 5))

    assert unit.latest_period.opened_on == march(starts)


def test_a_membership_that_has_ended_again_is_backdated_once_and_without_an_event():
    unit = rejoined()
    unit.announce_withdrawal("end_w", None, WaitingPeriod(), moment(NOW + 6 * DAY, 4))
    assert [annulled(unit, 1), annulled(unit, 1)] == [(), ()]
    assert [period.opened_on for period in unit.periods] == [march(10), march(1)]


def test_the_earliest_other_cancellation_that_is_due_replaces_an_annulled_one():
    unit = expelled(expelled(expelled(member(), 1), 2, NOW + 9 * DAY), 3, NOW + 2 * DAY)
    version, facts = unit.version, annulled(unit, 1)
    ended = unit.periods[0].ended
    assert (ended.id, ended.effective_at, ended.effective_on) == ("end_3_9", NOW, march(10))
    assert (facts, unit.version) == ((CancellationCounted(ended),), version + 1)
    assert outcomes(unit) == [("end_2_9", "moot"), ("end_1_9", "annulled")]
    assert unit.settled[-1].settled_at == NOW + 2 * DAY


def test_a_preempted_cancellation_is_announced_again_after_an_annulment():
    unit = expelled(expelled(member(), 1), 2, NOW + 9 * DAY)
    assert annulled(unit, 1)[1:] == (EndingAnnounced(Ending.CANCELLED, march(19)),)
    assert outcomes(unit) == [("end_1_9", "annulled")]


def test_a_preempted_withdrawal_does_not_replace_an_annulled_cancellation():
    unit = member()
    unit.announce_withdrawal("end_w", march(11), WaitingPeriod(), moment())
    annulled(expelled(unit, 1), 1)
    assert (unit.is_member, unit.pending) == (True, [])


def test_readmission_opens_a_new_membership_period():
    unit, annulment = (
        expelled(member(), 1),
        CancellationAnnulment("cas_1", AnnulmentOutcome.READMITTED, march(11)),
    )
    facts = annul(unit, annulment, "per_9", moment(NOW + 2 * DAY, 5))
    assert facts == (PeriodOpened("per_9", AccessionBasis.READMITTED, None, march(11), 5),)


def test_a_new_pending_cancellation_of_the_same_case_can_be_annulled_again():
    unit = expelled(member(), 1)
    annulled(unit, 1)
    expelled(unit, 1, NOW + 9 * DAY, entry=20)
    assert annulled(unit, 1) == (EndingRetracted(Ending.CANCELLED, march(19)),)


def test_a_case_without_a_cancellation_has_nothing_to_stay_or_annul():
    unit = expelled(member(), 1, NOW + 9 * DAY)
    assert (stay(unit, "cas_2", moment()), unit.due_at) == ((), NOW + 9 * DAY)
    with pytest.raises(CaseEndedNoPeriod):
        annulled(unit, 2)


def test_a_stayed_cancellation_resumes_under_its_first_id():
    unit = expelled(member(), 1, NOW + DAY)
    assert stay(unit, "cas_1", moment()) == (EndingRetracted(Ending.CANCELLED, march(11)),)
    assert expelled(unit, 1, entry=20).periods[0].ended.id == "end_1_9"


def test_a_stay_affects_only_its_own_case_and_can_end_in_an_annulment():
    unit = expelled(expelled(expelled(member(), 1), 2), 3)
    stay(unit, "cas_3", moment())
    assert outcomes(unit) == [("end_2_9", "moot"), ("end_3_9", "retracted")]
    assert annulled(unit, 3) == ()
    assert outcomes(unit) == [("end_2_9", "moot"), ("end_3_9", "annulled")]


@pytest.mark.parametrize("later", [HOUR, DAY], ids=["same day", "next day"])
def test_a_cancellation_preempted_in_an_earlier_membership_does_not_end_a_later_one(later):
    unit = expelled(expelled(member(), 1), 2)
    unit.accede("per_2", AccessionBasis.APPLICATION, moment(NOW + later, 3))
    expel(unit, "end_3", cancellation("cas_3"), moment(NOW + later + HOUR, 4))
    annulled(unit, 3)
    assert terminating_case_ids(unit) == ["cas_1", None]


@pytest.mark.parametrize("is_stayed", [True, False])
def test_a_second_cancellation_in_the_same_case_can_be_stayed_or_annulled(is_stayed):
    unit = expelled(member(NOW - 9 * DAY), 1)
    readmission = CancellationAnnulment("cas_1", AnnulmentOutcome.READMITTED, march(12))
    annul(unit, readmission, "per_2", moment(NOW + 2 * DAY, 3))
    second = Cancellation("cas_1", "cas_1/20", NOW + 20 * DAY, DECIDERS)
    expel(unit, "end_b", second, moment(NOW + 3 * DAY, 6))
    at = moment(NOW + 4 * DAY, 7)
    if is_stayed:
        stay(unit, "cas_1", at)
    else:
        annul(unit, CancellationAnnulment("cas_1", AnnulmentOutcome.NEVER_CEASED), "per_3", at)
    unit.apply_due(moment(NOW + 21 * DAY, 8))
    assert unit.is_member
    assert [period.opened_on for period in unit.memberships] == [march(1), march(12)]


def test_a_stay_after_the_unit_has_rejoined_is_answered_with_the_ending_that_counts() -> None:
    unit = expelled(member(NOW - 9 * DAY), 1)
    assert refuse_stay(unit, "cas_1/9") == ()

    unit.accede("per_2", AccessionBasis.APPLICATION, moment(NOW + DAY, 3))

    assert refuse_stay(unit, "cas_1/9") == (CancellationCounted(unit.periods[0].ended),)
    assert refuse_stay(unit, "cas_1/20") == ()
