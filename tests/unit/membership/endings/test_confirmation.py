"""Domain rules for confirming, contesting and reversing terminations."""

from dataclasses import replace
from datetime import date

import pytest

from services.membership.endings.domain.confirming import Confirmation, confirm, object_to, reverse
from services.membership.endings.domain.entering import RegisteredAct, dissolve, retract
from services.membership.endings.errors import EndingNotInEffect, EndingNotPending, NothingToConfirm
from services.membership.register.domain.facts import EndingAnnounced, EndingNotified, EndingStage
from services.membership.register.domain.member import Member
from services.membership.register.domain.period import Ending, Objection, Reversal
from services.membership.register.errors import NotMember
from shared.kernel.actor import Subject
from shared.kernel.terms import Term, Wait, end_of
from tests.unit.membership.examples import DAY, NOW, TODAY, member, moment

FIRST, SECOND = Subject("issuer", "first"), Subject("issuer", "second")
AGREED = Confirmation(SECOND, None, has_four_eyes=True, objection_term=Wait(Term(days=10)))
OBJECTION = Objection("mem_1", "我单位仍在经营。")


def dissolving(on: date | None = None) -> Member:
    """Build a member whose dissolution has been recorded but not yet confirmed."""
    unit = member()
    act = RegisteredAct("2026-118", on, FIRST, objection_term=Wait(Term(days=10)))
    dissolve(unit, "end_1", act, None, [], moment())
    return unit


def test_an_unconfirmed_ending_has_no_effect_on_its_day() -> None:
    unit = dissolving()
    assert unit.due_at is None
    assert unit.apply_due(moment(NOW + 20 * DAY)) == ()
    assert unit.is_member


def test_a_confirmation_in_time_keeps_the_announced_day() -> None:
    unit = dissolving()
    assert confirm(unit, "end_1", AGREED, moment(NOW + 9 * DAY)) == ()
    (ending,) = unit.pending
    assert (ending.effective_on, ending.confirmed_by) == (TODAY + 11 * DAY, SECOND)


def test_a_day_that_the_registrar_names_can_be_later_but_not_earlier_than_the_term_allows() -> None:
    days = [dissolving(TODAY + days * DAY).pending[0].effective_on for days in (0, 3, 40)]
    assert days == [TODAY + 11 * DAY, TODAY + 11 * DAY, TODAY + 40 * DAY]


def test_an_ending_announced_without_a_registrar_takes_effect_unless_a_unit_objects() -> None:
    """Terminations announced before confirmation was required have no ``entered_by``."""
    unit = dissolving()
    unit.pending = [replace(unit.pending[0], entered_by=None)]
    assert unit.due_at is not None
    object_to(unit, "end_1", OBJECTION, moment())
    assert unit.due_at is None
    with_reasons = replace(AGREED, by=FIRST, reasons="已核实。")
    told, announced = confirm(unit, "end_1", with_reasons, moment(NOW + DAY))
    assert isinstance(told, EndingNotified)
    assert announced == EndingAnnounced(Ending.DISSOLVED, TODAY + 12 * DAY)


def test_only_an_ending_in_effect_can_be_put_right() -> None:
    unit = dissolving()
    reversal = Reversal("2026-119", FIRST)
    with pytest.raises(EndingNotInEffect):
        reverse(unit, "end_1", reversal, moment(), has_four_eyes=True)
    unit.announce_withdrawal("end_2", None, Wait(), moment(NOW, 2))
    assert reverse(unit, "end_2", reversal, moment(), has_four_eyes=True) == ()
    with pytest.raises(NothingToConfirm):
        confirm(unit, "end_1", AGREED, moment())


def test_one_registrar_puts_an_ending_right_at_once_if_that_is_enough() -> None:
    unit = dissolving()
    confirm(unit, "end_1", AGREED, moment())
    unit.apply_due(moment(NOW + 11 * DAY, 2))
    later = moment(NOW + 12 * DAY, 3)
    _, told = reverse(unit, "end_1", Reversal("2026-119", FIRST), later, has_four_eyes=False)
    assert isinstance(told, EndingNotified)
    assert told.stage is EndingStage.REVERSED
    assert unit.is_member


def test_a_unit_takes_back_its_withdrawal_until_midnight_in_the_zone_of_the_association() -> None:
    unit, midnight = member(), end_of(TODAY, moment().zone)
    unit.announce_withdrawal("end_1", None, Wait(), moment(NOW, 2))
    with pytest.raises(NotMember):
        retract(unit, Ending.WITHDRAWN, moment(midnight, 3), by_registrar=False)
    retract(unit, Ending.WITHDRAWN, moment(midnight - midnight.resolution, 3), by_registrar=False)
    assert unit.periods == member().periods


def test_a_unit_cannot_shake_off_its_dissolution_by_leaving_for_a_minute() -> None:
    unit = dissolving()
    unit.announce_withdrawal("end_2", None, Wait(), moment(NOW, 2))
    with pytest.raises(NotMember):
        retract(unit, Ending.WITHDRAWN, moment(NOW, 3), by_registrar=False)


def test_a_withdrawal_cannot_be_contested() -> None:
    unit = member()
    unit.announce_withdrawal("end_1", TODAY + DAY, Wait(), moment())
    with pytest.raises(EndingNotPending):
        object_to(unit, "end_1", OBJECTION, moment())
