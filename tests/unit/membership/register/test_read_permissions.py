"""The read permission of machine mandates, and the effective scopes of a mandate (Art. 24)."""

import pytest

from services.membership.mandates.domain.systems import may_set_reading, set_reading
from services.membership.mandates.errors import NotASystem, ReadingNotAllowed
from services.membership.register.domain.mandate import MandateKind, effective_scopes
from services.membership.register.domain.member import Member
from services.membership.register.errors import MandateOver
from shared.kernel.actor import Scope, Subject
from tests.unit.membership.examples import CHAIR, DAY, DEPUTY, NOW, entrusting, member

SYSTEM = Subject(CHAIR.issuer, "office-system")


def member_with_machine_mandate() -> Member:
    unit = member()
    unit.appoint("rep_deputy", entrusting(DEPUTY, Scope.ALL), NOW)
    validity = {"valid_from": NOW + DAY, "valid_until": NOW + 9 * DAY}
    unit.appoint(
        "rep_a", entrusting(SYSTEM, Scope.CIRCULARS, kind=MandateKind.MACHINE, **validity), NOW
    )
    return unit


def test_only_the_legal_representative_can_grant_read_access() -> None:
    unit = member_with_machine_mandate()

    assert may_set_reading(unit, unit.mandates[-1], CHAIR, NOW) is True
    assert may_set_reading(unit, unit.mandates[-1], DEPUTY, NOW) is False
    with pytest.raises(ReadingNotAllowed):
        set_reading(unit, "rep_a", "rep_b", DEPUTY, NOW, reads_all=True)


def test_granting_read_access_keeps_the_scopes_and_validity_of_the_mandate() -> None:
    unit = member_with_machine_mandate()

    granted, _ = set_reading(unit, "rep_a", "rep_b", CHAIR, NOW, reads_all=True)

    assert granted.reads_all is True
    assert granted.scopes == {Scope.CIRCULARS}
    assert (granted.valid_from, granted.valid_until) == (NOW + DAY, NOW + 9 * DAY)


def test_a_deputy_can_revoke_read_access() -> None:
    unit, later = member_with_machine_mandate(), NOW + 2 * DAY
    granted, _ = set_reading(unit, "rep_a", "rep_b", CHAIR, NOW, reads_all=True)
    assert may_set_reading(unit, granted, DEPUTY, NOW)

    set_reading(unit, "rep_b", "rep_c", DEPUTY, later, reads_all=False)

    held = [(m.id, m.reads_all) for m in unit.mandates_at(later) if m.subject == SYSTEM]
    assert held == [("rep_c", False)]


def test_setting_read_access_to_its_current_value_changes_nothing() -> None:
    unit = member_with_machine_mandate()
    held, happened = set_reading(unit, "rep_a", "rep_b", CHAIR, NOW, reads_all=False)
    assert (held.id, held.removed_at, happened) == ("rep_a", None, ())


def test_read_access_cannot_be_granted_to_a_person_or_an_ended_mandate() -> None:
    unit = member_with_machine_mandate()
    with pytest.raises(NotASystem):
        set_reading(unit, "rep_deputy", "rep_b", CHAIR, NOW, reads_all=True)
    unit.remove("rep_a", NOW, CHAIR)
    with pytest.raises(MandateOver):
        set_reading(unit, "rep_a", "rep_b", CHAIR, NOW, reads_all=True)


def test_a_former_member_has_no_vote_and_an_officer_acts_for_no_unit() -> None:
    held = [Scope.VOTE, Scope.CASES]
    former = effective_scopes(held, reads_all=False, is_member=False, is_officer=False)
    assert former == ([Scope.CASES, Scope.VOTE], [Scope.CASES])
    assert effective_scopes(held, reads_all=False, is_member=True, is_officer=True) == ([], [])
