"""Domain rules for confirming, contesting and reversing terminations."""

from dataclasses import replace
from datetime import date

import pytest

from services.membership.endings.domain.confirming import (
    EndingApproval,
    confirm,
    object_to,
    reverse,
)
from services.membership.endings.domain.entering import RegisteredAct, dissolve, retract
from services.membership.endings.errors import EndingNotInEffect, EndingNotPending, NothingToConfirm
from services.membership.register.domain.facts import EndingAnnounced, EndingNotified, EndingStage
from services.membership.register.domain.member import Member
from services.membership.register.domain.period import Ending, EndingObjection, EndingReversal
from services.membership.register.errors import NotMember
from shared.kernel.actor import Subject
from shared.kernel.time_limits import Term, WaitingPeriod, end_of
from tests.unit.membership.examples import DAY, NOW, TODAY, member, moment

FIRST, SECOND = Subject("issuer", "first"), Subject("issuer", "second")
AGREED = EndingApproval(
    SECOND, None, has_four_eyes=True, objection_term=WaitingPeriod(Term(days=10))
)
OBJECTION = EndingObjection("mem_1", "我单位仍在经营。")


def dissolving_member(on: date | None = None) -> Member:
    """Build a member whose dissolution has been recorded but not yet confirmed."""
    unit = member()
    act = RegisteredAct("2026-118", on, FIRST, objection_term=WaitingPeriod(Term(days=10)))
    dissolve(unit, "end_1", act, None, [], moment())
    return unit


def test_unconfirmed_termination_does_not_take_effect() -> None:
    unit = dissolving_member()
    assert unit.due_at is None
    assert unit.apply_due(moment(NOW + 20 * DAY)) == ()
    assert unit.is_member


def test_timely_confirmation_keeps_the_announced_effective_date() -> None:
    unit = dissolving_member()
    assert confirm(unit, "end_1", AGREED, moment(NOW + 9 * DAY)) == ()
    (ending,) = unit.pending
    assert (ending.effective_on, ending.confirmed_by) == (TODAY + 11 * DAY, SECOND)


def test_effective_date_is_never_before_the_end_of_the_objection_period() -> None:
    days = [dissolving_member(TODAY + days * DAY).pending[0].effective_on for days in (0, 3, 40)]
    assert days == [TODAY + 11 * DAY, TODAY + 11 * DAY, TODAY + 40 * DAY]


def test_termination_without_a_recorded_author_needs_confirmation_only_after_an_objection() -> None:
    """Terminations announced before confirmation was required have no ``entered_by``."""
    unit = dissolving_member()
    unit.pending = [replace(unit.pending[0], entered_by=None)]
    assert unit.due_at is not None
    object_to(unit, "end_1", OBJECTION, moment())
    assert unit.due_at is None
    with_reasons = replace(AGREED, by=FIRST, reasons="已核实。")
    told, announced = confirm(unit, "end_1", with_reasons, moment(NOW + DAY))
    assert isinstance(told, EndingNotified)
    assert announced == EndingAnnounced(Ending.DISSOLVED, TODAY + 12 * DAY)


def test_only_a_termination_in_effect_can_be_reversed() -> None:
    unit = dissolving_member()
    reversal = EndingReversal("2026-119", FIRST)
    with pytest.raises(EndingNotInEffect):
        reverse(unit, "end_1", reversal, moment(), has_four_eyes=True)
    unit.announce_withdrawal("end_2", None, WaitingPeriod(), moment(NOW, 2))
    assert reverse(unit, "end_2", reversal, moment(), has_four_eyes=True) == ()
    with pytest.raises(NothingToConfirm):
        confirm(unit, "end_1", AGREED, moment())


def test_termination_is_reversed_immediately_without_two_person_approval() -> None:
    unit = dissolving_member()
    confirm(unit, "end_1", AGREED, moment())
    unit.apply_due(moment(NOW + 11 * DAY, 2))
    later = moment(NOW + 12 * DAY, 3)
    _, told = reverse(unit, "end_1", EndingReversal("2026-119", FIRST), later, has_four_eyes=False)
    assert isinstance(told, EndingNotified)
    assert told.stage is EndingStage.REVERSED
    assert unit.is_member


def test_withdrawal_can_be_retracted_until_local_midnight() -> None:
    unit, midnight = member(), end_of(TODAY, moment().zone)
    unit.announce_withdrawal("end_1", None, WaitingPeriod(), moment(NOW, 2))
    with pytest.raises(NotMember):
        retract(unit, Ending.WITHDRAWN, moment(midnight, 3), by_registrar=False)
    retract(unit, Ending.WITHDRAWN, moment(midnight - midnight.resolution, 3), by_registrar=False)
    assert unit.periods == member().periods


def test_unit_cannot_evade_dissolution_by_withdrawing_and_retracting() -> None:
    unit = dissolving_member()
    unit.announce_withdrawal("end_2", None, WaitingPeriod(), moment(NOW, 2))
    with pytest.raises(NotMember):
        retract(unit, Ending.WITHDRAWN, moment(NOW, 3), by_registrar=False)


def test_a_withdrawal_cannot_be_contested() -> None:
    unit = member()
    unit.announce_withdrawal("end_1", TODAY + DAY, WaitingPeriod(), moment())
    with pytest.raises(EndingNotPending):
        object_to(unit, "end_1", OBJECTION, moment())
