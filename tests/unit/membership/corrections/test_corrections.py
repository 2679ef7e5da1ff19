"""Correcting an imported member's register entry, with two-person approval."""

from dataclasses import replace
from datetime import date, timedelta

import pytest

from services.membership.corrections.domain import confirm, enter, take_back
from services.membership.corrections.errors import AccessionDayNotPossible
from services.membership.endings.errors import NothingToConfirm
from services.membership.members.domain.allowed_actions import withheld_on_member
from services.membership.members.errors import SecondRegistrarNeeded
from services.membership.register.domain.facts import ParticularsChanged, PeriodOpened
from services.membership.register.domain.member import Member
from services.membership.register.domain.period import AccessionBasis, Correction
from services.membership.register.errors import IdentifierNotValid, NothingChanged
from tests.unit.membership.examples import (
    ANOTHER_IDENTIFIER,
    IDENTIFIER,
    NOW,
    OTHER_REGISTRAR,
    PARTICULARS,
    REGISTRAR,
    TODAY,
    moment,
)

LISTED = date(2005, 3, 9)


def listed() -> Member:
    """Build a member that was imported from a list."""
    unit = Member("mem_1", IDENTIFIER)
    unit.accede("per_1", AccessionBasis.IMPORT, moment(), from_day=LISTED, particulars=PARTICULARS)
    return unit


def correction(**right: object) -> Correction:
    """Build a correction submitted by the first registrar."""
    return replace(Correction("form 31", REGISTRAR), **right)


def test_another_registrar_agrees_before_the_register_changes() -> None:
    unit = listed()
    assert not enter(unit, correction(member_since=date(2006, 3, 9)), moment(), has_four_eyes=True)
    assert unit.periods[0].opened_on == LISTED
    assert withheld_on_member(unit, REGISTRAR, has_four_eyes=True)
    assert not withheld_on_member(unit, OTHER_REGISTRAR, has_four_eyes=True)
    with pytest.raises(SecondRegistrarNeeded):
        confirm(unit, REGISTRAR, moment(), has_four_eyes=True)
    (fact,) = confirm(unit, OTHER_REGISTRAR, moment(NOW, 9), has_four_eyes=True)
    assert fact == PeriodOpened("per_1", AccessionBasis.IMPORT, None, date(2006, 3, 9), 9)
    assert unit.particulars[0].valid_from == unit.periods[0].opened_on == date(2006, 3, 9)
    with pytest.raises(NothingToConfirm):
        confirm(unit, OTHER_REGISTRAR, moment(), has_four_eyes=True)


def test_an_identifier_is_put_right_at_once_if_one_registrar_is_enough() -> None:
    unit = listed()
    (fact,) = enter(
        unit, correction(identifier=f" {ANOTHER_IDENTIFIER.lower()}"), moment(), has_four_eyes=False
    )
    assert isinstance(fact, ParticularsChanged)
    assert unit.identifier == ANOTHER_IDENTIFIER


def test_a_correction_can_be_withdrawn() -> None:
    unit = listed()
    enter(unit, correction(identifier=ANOTHER_IDENTIFIER), moment(), has_four_eyes=True)
    take_back(unit)
    assert unit.correction is None
    with pytest.raises(NothingToConfirm):
        take_back(unit)


def test_what_is_right_or_impossible_is_refused() -> None:
    unit = listed()
    for right in ({}, {"member_since": LISTED}, {"identifier": IDENTIFIER}):
        with pytest.raises(NothingChanged):
            enter(unit, correction(**right), moment(), has_four_eyes=True)
    with pytest.raises(IdentifierNotValid):
        enter(unit, correction(identifier="123"), moment(), has_four_eyes=True)
    with pytest.raises(AccessionDayNotPossible):
        tomorrow = TODAY + timedelta(days=1)
        enter(unit, correction(member_since=tomorrow), moment(), has_four_eyes=True)


def test_the_day_of_a_signature_is_no_error_of_a_list() -> None:
    unit = Member("mem_1", IDENTIFIER)
    unit.accede("per_1", AccessionBasis.APPLICATION, moment(), particulars=PARTICULARS)
    with pytest.raises(AccessionDayNotPossible) as refusal:
        enter(unit, correction(member_since=LISTED), moment(), has_four_eyes=True)
    assert refusal.value.facts == {"earliest_on": f"{TODAY}", "latest_on": f"{TODAY}"}
