"""Reversing a mistaken termination, which must not let a unit evade an expulsion."""

import pytest

from services.membership.endings.domain.entering import RegisteredAct, dissolve
from services.membership.endings.domain.reversing import reversible, undo
from services.membership.endings.errors import DecidedInCase, EndingNotInEffect, ExpelledMeanwhile
from services.membership.members.domain.allowed_actions import fresh_withdrawal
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


def test_a_reversed_ending_continues_the_same_membership_and_is_told() -> None:
    unit = withdrawn(member())
    ended = reversible(unit, "end_1")
    facts = undo(unit, ended, moment(NOW + DAY, 3))
    assert unit.is_member
    assert [(period.id, period.ended) for period in unit.periods] == [("per_1", None)]
    assert facts[-1] == EndingNotified(ended, EndingStage.REVERSED)


def test_only_the_ending_that_is_in_effect_can_be_reversed() -> None:
    for unit, ending_id in ((member(), "end_1"), (withdrawn(member()), "end_2")):
        with pytest.raises(EndingNotInEffect):
            reversible(unit, ending_id)


def test_an_expulsion_is_reversed_neither_by_registrars_nor_by_the_unit() -> None:
    unit = member()
    unit.decide_cancellation("end_1", cancellation(), moment())
    with pytest.raises(DecidedInCase):
        reversible(unit, "end_1")
    assert fresh_withdrawal(unit, TODAY) is None


def test_a_unit_cannot_shake_off_its_expulsion_by_leaving_for_a_minute() -> None:
    unit = member()
    unit.decide_cancellation("end_0", cancellation(effective_at=NOW + DAY), moment())
    withdrawn(unit)
    assert fresh_withdrawal(unit, TODAY) is None
    with pytest.raises(ExpelledMeanwhile):
        reversible(unit, "end_1")


def test_a_unit_can_take_back_its_withdrawal_until_the_end_of_that_day() -> None:
    unit = withdrawn(member())
    assert fresh_withdrawal(unit, TODAY) == reversible(unit, "end_1")
    assert fresh_withdrawal(unit, TODAY + DAY) is None
    assert fresh_withdrawal(member(), TODAY) is None


def test_only_registrars_reverse_a_dissolution() -> None:
    unit = member()
    dissolve(unit, "end_1", RegisteredAct("2026-118"), None, [], moment(NOW + HOUR, 2))
    assert reversible(unit, "end_1").id == "end_1"
    assert fresh_withdrawal(unit, TODAY) is None
