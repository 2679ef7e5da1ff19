"""Withdrawal and cancellation, and what happens when a unit has both."""

from datetime import UTC, date, datetime
from zoneinfo import ZoneInfo

import pytest

from services.membership.members.domain.allowed_actions import may_act
from services.membership.register.domain.facts import (
    CancellationKnown,
    CancellationMoot,
    EndingAnnounced,
    EndingRetracted,
    PeriodEnded,
)
from services.membership.register.domain.member import Member
from services.membership.register.domain.period import Ending, EndingOutcome, RegisterMoment
from services.membership.register.domain.rules import MembershipStatus
from services.membership.register.errors import (
    NotMember,
    NoWithdrawalPending,
    WithdrawalDayTooEarly,
)
from shared.kernel.actor import Scope
from shared.kernel.time_limits import Term, WaitingPeriod
from tests.unit.membership.examples import (
    AT_ONCE,
    CHAIR,
    DAY,
    DECIDERS,
    HOUR,
    IDENTIFIER,
    NOW,
    TODAY,
    cancellation,
    member,
    moment,
)

IN_A_WEEK = date(2026, 3, 17)
START_OF_THAT_DAY = datetime(2026, 3, 16, 16, 0, tzinfo=UTC)


@pytest.mark.parametrize("day", [None, TODAY])
def test_a_withdrawal_takes_effect_at_once(day: date | None) -> None:
    """Art. 28."""
    unit = member()
    facts = unit.announce_withdrawal("end_1", day, AT_ONCE, moment(NOW + HOUR, 7))
    assert facts == (PeriodEnded("per_1", Ending.WITHDRAWN, TODAY, None, 7),)
    assert unit.status is MembershipStatus.CEASED
    assert unit.periods[0].ended_version == 7
    assert unit.period_at(NOW) is unit.periods[0]
    assert unit.period_at(NOW + HOUR) is None


def test_scheduled_withdrawal_takes_effect_at_local_midnight() -> None:
    unit = member()
    facts = unit.announce_withdrawal("end_1", IN_A_WEEK, AT_ONCE, moment())
    assert facts == (EndingAnnounced(Ending.WITHDRAWN, IN_A_WEEK),)
    assert unit.is_member
    assert unit.due_at == START_OF_THAT_DAY
    assert unit.apply_due(moment(START_OF_THAT_DAY - HOUR)) == ()
    assert unit.apply_due(moment(START_OF_THAT_DAY + 5 * DAY, 8)) == (
        PeriodEnded("per_1", Ending.WITHDRAWN, IN_A_WEEK, None, 8),
    )
    assert unit.pending == []
    assert unit.apply_due(moment(START_OF_THAT_DAY + 5 * DAY, 9)) == ()


def test_scheduled_withdrawal_accounts_for_daylight_saving_changes() -> None:
    new_york = RegisterMoment(NOW, ZoneInfo("America/New_York"), 2)
    unit = member()
    unit.announce_withdrawal("end_1", date(2026, 11, 2), AT_ONCE, new_york)
    assert unit.due_at == datetime(2026, 11, 2, 5, 0, tzinfo=UTC)


def test_a_withdrawal_cannot_take_effect_on_a_past_day() -> None:
    unit = member()
    with pytest.raises(WithdrawalDayTooEarly) as refusal:
        unit.announce_withdrawal("end_1", TODAY - DAY, AT_ONCE, moment())
    assert refusal.value.facts == {"earliest_on": "2026-03-10"}


def test_notice_period_delays_the_earliest_withdrawal_date() -> None:
    unit, ten_days = member(), WaitingPeriod(Term(days=10))
    with pytest.raises(WithdrawalDayTooEarly):
        unit.announce_withdrawal("end_1", IN_A_WEEK, ten_days, moment())
    assert unit.announce_withdrawal("end_1", None, ten_days, moment()) == (
        EndingAnnounced(Ending.WITHDRAWN, date(2026, 3, 21)),
    )


def test_a_withdrawal_can_be_retracted_until_it_takes_effect() -> None:
    unit = member()
    unit.announce_withdrawal("end_1", IN_A_WEEK, AT_ONCE, moment())
    assert unit.retract(Ending.WITHDRAWN, START_OF_THAT_DAY - HOUR) == (
        EndingRetracted(Ending.WITHDRAWN, IN_A_WEEK),
    )
    assert [fact.outcome for fact in unit.settled] == [EndingOutcome.RETRACTED]
    with pytest.raises(NoWithdrawalPending):
        unit.retract(Ending.WITHDRAWN, START_OF_THAT_DAY - HOUR)
    unit.announce_withdrawal("end_2", IN_A_WEEK, AT_ONCE, moment())
    with pytest.raises(NotMember) as refusal:
        unit.retract(Ending.WITHDRAWN, START_OF_THAT_DAY)
    assert refusal.value.facts == {"ended_by": "withdrawn", "ended_on": "2026-03-17"}


def test_a_new_withdrawal_replaces_the_pending_one() -> None:
    unit = member()
    unit.announce_withdrawal("end_1", IN_A_WEEK, AT_ONCE, moment())
    unit.announce_withdrawal("end_2", IN_A_WEEK + DAY, AT_ONCE, moment())
    assert [ending.id for ending in unit.pending] == ["end_2"]
    assert [(f.ending.id, f.outcome) for f in unit.settled] == [("end_1", EndingOutcome.REPLACED)]


def test_withdrawal_by_former_member_fails_with_termination_details() -> None:
    unit = member()
    unit.decide_cancellation("end_1", cancellation(), moment())
    with pytest.raises(NotMember) as refusal:
        unit.announce_withdrawal("end_2", None, AT_ONCE, moment())
    assert refusal.value.facts == {"ended_by": "cancelled", "ended_on": "2026-03-10"}


def test_a_unit_that_was_never_a_member_cannot_withdraw_or_be_cancelled() -> None:
    with pytest.raises(NotMember) as refusal:
        Member("mem_1", IDENTIFIER).announce_withdrawal("end_1", None, AT_ONCE, moment())
    assert refusal.value.facts == {}
    with pytest.raises(NotMember):
        Member("mem_1", IDENTIFIER).decide_cancellation("end_1", cancellation(), moment())


def test_a_cancellation_ends_the_period_and_records_the_decision() -> None:
    unit = member()
    facts = unit.decide_cancellation(
        "end_1", cancellation(effective_at=NOW - DAY), moment(NOW + HOUR, 5)
    )
    assert facts == (PeriodEnded("per_1", Ending.CANCELLED, TODAY, "cas_1", 5),)
    ended = unit.periods[0].ended
    assert ended is not None
    assert (ended.decision_number, ended.effective_at) == (
        "cas_019f7d4067067b92b0c97126850cca89/12",
        NOW + HOUR,
    )
    assert unit.cancellation_deciders == DECIDERS


def test_a_repeated_cancellation_changes_nothing() -> None:
    known = (CancellationKnown("cas_1"),)
    pending = member()
    pending.decide_cancellation("end_1", cancellation(effective_at=NOW + DAY), moment())
    assert pending.decide_cancellation("end_2", cancellation(), moment()) == known
    ended = member()
    ended.decide_cancellation("end_1", cancellation(), moment())
    version = ended.version
    assert ended.decide_cancellation("end_2", cancellation(), moment()) == known
    moot = member()
    moot.announce_withdrawal("end_1", None, AT_ONCE, moment())
    moot.decide_cancellation("end_2", cancellation(), moment())
    assert moot.decide_cancellation("end_3", cancellation(), moment()) == known
    assert ended.version == version


def test_a_cancellation_after_a_withdrawal_is_moot() -> None:
    unit = member()
    unit.announce_withdrawal("end_1", None, AT_ONCE, moment())
    facts = unit.decide_cancellation("end_2", cancellation(), moment(NOW + DAY))
    assert facts == (
        CancellationMoot("cas_1", "cas_019f7d4067067b92b0c97126850cca89/12", Ending.WITHDRAWN),
    )
    (fact,) = unit.settled
    assert (fact.outcome, fact.ended_by, fact.ended_on) == (
        EndingOutcome.MOOT,
        Ending.WITHDRAWN,
        TODAY,
    )
    assert unit.cancellation_deciders == frozenset()


def test_a_withdrawal_before_a_pending_cancellation_makes_it_moot() -> None:
    unit = member()
    facts = unit.decide_cancellation("end_1", cancellation(effective_at=NOW + 9 * DAY), moment())
    assert facts == (EndingAnnounced(Ending.CANCELLED, date(2026, 3, 19)),)
    assert unit.announce_withdrawal("end_2", None, AT_ONCE, moment(NOW + DAY, 4)) == (
        PeriodEnded("per_1", Ending.WITHDRAWN, date(2026, 3, 11), None, 4),
        CancellationMoot("cas_1", "cas_019f7d4067067b92b0c97126850cca89/12", Ending.WITHDRAWN),
    )
    assert unit.pending == []


def test_earliest_pending_termination_ends_the_membership() -> None:
    unit = member()
    unit.announce_withdrawal("end_1", IN_A_WEEK, AT_ONCE, moment())
    decided_later = cancellation(effective_at=NOW + DAY)
    unit.decide_cancellation("end_2", decided_later, moment(NOW + HOUR))
    facts = unit.apply_due(moment(START_OF_THAT_DAY + DAY, 6))
    assert facts == (PeriodEnded("per_1", Ending.CANCELLED, date(2026, 3, 11), "cas_1", 6),)
    (fact,) = unit.settled
    assert (fact.ending.id, fact.outcome, fact.ended_by) == (
        "end_1",
        EndingOutcome.MOOT,
        Ending.CANCELLED,
    )


def test_due_termination_is_effective_before_it_is_applied() -> None:
    unit = member()
    unit.announce_withdrawal("end_1", IN_A_WEEK, AT_ONCE, moment())
    assert may_act(unit, CHAIR, Scope.VOTE, START_OF_THAT_DAY - HOUR)
    assert not may_act(unit, CHAIR, Scope.VOTE, START_OF_THAT_DAY)
    with pytest.raises(NotMember):
        unit.announce_withdrawal("end_2", None, AT_ONCE, moment(START_OF_THAT_DAY))
    late = cancellation(effective_at=START_OF_THAT_DAY)
    assert unit.decide_cancellation("end_3", late, moment(START_OF_THAT_DAY)) == (
        CancellationMoot("cas_1", "cas_019f7d4067067b92b0c97126850cca89/12", Ending.WITHDRAWN),
    )
    assert unit.apply_due(moment(START_OF_THAT_DAY, 6)) == (
        PeriodEnded("per_1", Ending.WITHDRAWN, IN_A_WEEK, None, 6),
    )
