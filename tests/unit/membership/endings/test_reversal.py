"""Reversing a mistaken termination, which must not let a unit evade an expulsion."""

import pytest

from services.membership.endings.domain.entering import RegisteredAct, dissolve
from services.membership.endings.domain.reversing import get_reversible_ending, undo
from services.membership.endings.errors import DecidedInCase, EndingNotInEffect, ExpelledMeanwhile
from services.membership.members.domain.allowed_actions import retractable_withdrawal
from services.membership.register.domain.facts import EndingNotified, EndingStage
from services.membership.register.domain.member import Member
from tests.unit.membership.examples import (
    AT_ONCE,
    DAY,
    HOUR,
    NOW,
    TODAY,
    cancellation,
    member,
    moment,
)


def withdrawn(unit: Member) -> Member:
    unit.announce_withdrawal("end_1", None, AT_ONCE, moment(NOW + HOUR, 2))
    return unit


def test_reversal_restores_the_same_membership_period_and_notifies_the_unit() -> None:
    unit = withdrawn(member())
    ended = get_reversible_ending(unit, "end_1")
    facts = undo(unit, ended, moment(NOW + DAY, 3))
    assert unit.is_member
    assert [(period.id, period.ended) for period in unit.periods] == [("per_1", None)]
    assert facts[-1] == EndingNotified(ended, EndingStage.REVERSED)


def test_only_the_termination_in_effect_can_be_reversed() -> None:
    for unit, ending_id in ((member(), "end_1"), (withdrawn(member()), "end_2")):
        with pytest.raises(EndingNotInEffect):
            get_reversible_ending(unit, ending_id)


def test_an_expulsion_is_reversed_neither_by_registrars_nor_by_the_unit() -> None:
    unit = member()
    unit.decide_cancellation("end_1", cancellation(), moment())
    with pytest.raises(DecidedInCase):
        get_reversible_ending(unit, "end_1")
    assert retractable_withdrawal(unit, TODAY) is None


def test_unit_cannot_evade_expulsion_by_withdrawing_and_retracting() -> None:
    unit = member()
    unit.decide_cancellation("end_0", cancellation(effective_at=NOW + DAY), moment())
    withdrawn(unit)
    assert retractable_withdrawal(unit, TODAY) is None
    with pytest.raises(ExpelledMeanwhile):
        get_reversible_ending(unit, "end_1")


def test_withdrawal_can_be_retracted_until_the_end_of_the_same_day() -> None:
    unit = withdrawn(member())
    assert retractable_withdrawal(unit, TODAY) == get_reversible_ending(unit, "end_1")
    assert retractable_withdrawal(unit, TODAY + DAY) is None
    assert retractable_withdrawal(member(), TODAY) is None


def test_only_registrars_reverse_a_dissolution() -> None:
    unit = member()
    dissolve(unit, "end_1", RegisteredAct("2026-118"), None, [], moment(NOW + HOUR, 2))
    assert get_reversible_ending(unit, "end_1").id == "end_1"
    assert retractable_withdrawal(unit, TODAY) is None
