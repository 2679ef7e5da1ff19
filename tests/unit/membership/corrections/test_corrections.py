"""Correcting an imported member's register entry, with two-person approval."""

from dataclasses import replace
from datetime import date, timedelta

import pytest

from services.membership.corrections.domain import confirm, submit, withdraw
from services.membership.corrections.errors import AccessionDayNotPossible
from services.membership.endings.errors import NothingToConfirm
from services.membership.members.domain.allowed_actions import withheld_member_actions
from services.membership.members.errors import SecondRegistrarNeeded
from services.membership.register.domain.facts import ParticularsChanged, PeriodOpened
from services.membership.register.domain.member import Member
from services.membership.register.domain.period import AccessionBasis, RegisterCorrection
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


def imported_member() -> Member:
    """Build a member that was imported from a list."""
    unit = Member("mem_1", IDENTIFIER)
    unit.accede("per_1", AccessionBasis.IMPORT, moment(), from_day=LISTED, particulars=PARTICULARS)
    return unit


def correction(**corrected_values: object) -> RegisterCorrection:
    """Build a correction submitted by the first registrar."""
    return replace(RegisterCorrection("form 31", REGISTRAR), **corrected_values)


def test_correction_takes_effect_only_after_a_second_registrar_approves() -> None:
    unit = imported_member()
    assert not submit(unit, correction(member_since=date(2006, 3, 9)), moment(), has_four_eyes=True)
    assert unit.periods[0].opened_on == LISTED
    assert withheld_member_actions(unit, REGISTRAR, has_four_eyes=True)
    assert not withheld_member_actions(unit, OTHER_REGISTRAR, has_four_eyes=True)
    with pytest.raises(SecondRegistrarNeeded):
        confirm(unit, REGISTRAR, moment(), has_four_eyes=True)
    (fact,) = confirm(unit, OTHER_REGISTRAR, moment(NOW, 9), has_four_eyes=True)
    assert fact == PeriodOpened("per_1", AccessionBasis.IMPORT, None, date(2006, 3, 9), 9)
    assert unit.particulars[0].valid_from == unit.periods[0].opened_on == date(2006, 3, 9)
    with pytest.raises(NothingToConfirm):
        confirm(unit, OTHER_REGISTRAR, moment(), has_four_eyes=True)


def test_identifier_is_corrected_immediately_without_two_person_approval() -> None:
    unit = imported_member()
    (fact,) = submit(
        unit, correction(identifier=f" {ANOTHER_IDENTIFIER.lower()}"), moment(), has_four_eyes=False
    )
    assert isinstance(fact, ParticularsChanged)
    assert unit.identifier == ANOTHER_IDENTIFIER


def test_a_correction_can_be_withdrawn() -> None:
    unit = imported_member()
    submit(unit, correction(identifier=ANOTHER_IDENTIFIER), moment(), has_four_eyes=True)
    withdraw(unit)
    assert unit.correction is None
    with pytest.raises(NothingToConfirm):
        withdraw(unit)


def test_unchanged_or_invalid_values_are_rejected() -> None:
    unit = imported_member()
    for corrected_values in ({}, {"member_since": LISTED}, {"identifier": IDENTIFIER}):
        with pytest.raises(NothingChanged):
            submit(unit, correction(**corrected_values), moment(), has_four_eyes=True)
    with pytest.raises(IdentifierNotValid):
        submit(unit, correction(identifier="123"), moment(), has_four_eyes=True)
    with pytest.raises(AccessionDayNotPossible):
        tomorrow = TODAY + timedelta(days=1)
        submit(unit, correction(member_since=tomorrow), moment(), has_four_eyes=True)


def test_join_date_cannot_be_corrected_if_the_member_joined_by_application() -> None:
    unit = Member("mem_1", IDENTIFIER)
    unit.accede("per_1", AccessionBasis.APPLICATION, moment(), particulars=PARTICULARS)
    with pytest.raises(AccessionDayNotPossible) as refusal:
        submit(unit, correction(member_since=LISTED), moment(), has_four_eyes=True)
    assert refusal.value.facts == {"earliest_on": f"{TODAY}", "latest_on": f"{TODAY}"}
