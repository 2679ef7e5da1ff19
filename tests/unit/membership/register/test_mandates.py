"""Mandates, which authorize representatives to act for a member."""

from datetime import datetime

import pytest

from services.membership.members.domain.allowed_actions import may_act, withheld_mandate_actions
from services.membership.register.domain.facts import MandateGiven, MandateRemoved
from services.membership.register.domain.mandate import Appointment, Mandate, MandateKind
from services.membership.register.errors import (
    LastFullMandate,
    MandateOver,
    MandateTermNotValid,
    MandateUnknown,
    NotMember,
    NotTheLegalRepresentative,
    ScopesNotOfKind,
    SubjectHasMandate,
)
from shared.kernel.actor import Scope
from tests.unit.membership.examples import (
    AT_ONCE,
    CHAIR,
    DAY,
    DEPUTY,
    EVERYTHING,
    HOUR,
    NOW,
    STRANGER,
    entrusting,
    member,
    moment,
)

LEGAL, MACHINE = MandateKind.LEGAL_REPRESENTATIVE, MandateKind.MACHINE


@pytest.mark.parametrize("scope", list(Scope))
def test_a_legal_representative_has_every_scope(scope: Scope) -> None:
    assert may_act(member(), CHAIR, scope, NOW)
    assert not may_act(member(), STRANGER, scope, NOW)


VOTES_AND_CASES = entrusting(
    DEPUTY, Scope.VOTE, Scope.CASES, valid_from=NOW + HOUR, valid_until=NOW + DAY
)


def test_an_appointment_gives_a_mandate_with_its_scopes_and_validity_period() -> None:
    scopes = frozenset({Scope.VOTE, Scope.CASES})

    facts = member().appoint("rep_2", VOTES_AND_CASES, NOW)

    mandate = Mandate(
        "rep_2", "per_1", MandateKind.ENTRUSTED, DEPUTY, "李四", scopes, NOW + HOUR, NOW + DAY
    )
    assert facts == (MandateGiven(mandate),)


def test_an_entrusted_mandate_is_valid_from_its_start_until_just_before_its_end() -> None:
    unit = member()
    unit.appoint("rep_2", VOTES_AND_CASES, NOW)

    allowed = [
        may_act(unit, DEPUTY, Scope.VOTE, instant)
        for instant in (NOW, NOW + HOUR, NOW + DAY - HOUR, NOW + DAY)
    ]

    assert allowed == [False, True, True, False]


def test_an_entrusted_mandate_is_limited_to_its_scopes() -> None:
    unit = member()
    unit.appoint("rep_2", VOTES_AND_CASES, NOW)

    assert not may_act(unit, DEPUTY, Scope.CIRCULARS, NOW + HOUR)
    assert not may_act(unit, DEPUTY, Scope.ALL, NOW + HOUR)


def test_a_mandate_is_not_valid_before_it_is_given() -> None:
    unit = member(NOW - DAY)
    unit.appoint("rep_2", entrusting(valid_from=NOW - HOUR), NOW)
    assert not may_act(unit, DEPUTY, Scope.CIRCULARS, NOW - HOUR)
    assert may_act(unit, DEPUTY, Scope.CIRCULARS, NOW)


@pytest.mark.parametrize(
    "appointment",
    [
        entrusting(DEPUTY, Scope.VOTE, kind=LEGAL),
        entrusting(DEPUTY, Scope.ALL, Scope.VOTE, kind=LEGAL),
        entrusting(DEPUTY, Scope.ALL, kind=MACHINE),
        entrusting(DEPUTY, Scope.CIRCULARS, Scope.VOTE, kind=MACHINE),
        Appointment(MandateKind.ENTRUSTED, DEPUTY, "李四", frozenset(), NOW),
    ],
)
def test_the_scopes_must_fit_the_kind_of_mandate(appointment: Appointment) -> None:
    with pytest.raises(ScopesNotOfKind):
        member().appoint("rep_2", appointment, NOW)


@pytest.mark.parametrize(
    ("valid_from", "valid_until"), [(NOW + DAY, NOW + HOUR), (NOW, NOW), (NOW - DAY, NOW - HOUR)]
)
def test_a_mandate_must_end_after_it_begins_and_in_the_future(
    valid_from: datetime, valid_until: datetime
) -> None:
    with pytest.raises(MandateTermNotValid):
        member().appoint("rep_2", entrusting(valid_from=valid_from, valid_until=valid_until), NOW)


def test_a_subject_can_hold_only_one_mandate_of_a_member_at_a_time() -> None:
    unit = member()
    unit.appoint("rep_2", entrusting(valid_until=NOW + DAY), NOW)
    with pytest.raises(SubjectHasMandate):
        unit.appoint("rep_3", entrusting(valid_from=NOW + HOUR), NOW)
    with pytest.raises(SubjectHasMandate):
        unit.appoint("rep_3", entrusting(kind=MACHINE, valid_until=NOW + HOUR), NOW)
    unit.appoint("rep_3", entrusting(valid_from=NOW + DAY), NOW)
    unit.appoint("rep_4", entrusting(STRANGER, valid_from=NOW + DAY), NOW)
    unit.appoint("rep_5", entrusting(STRANGER, valid_until=NOW + DAY), NOW)
    assert [m.id for m in unit.mandates_at(NOW)] == ["rep_chair", "rep_2", "rep_5"]
    assert [m.id for m in unit.mandates_at(NOW + DAY)] == ["rep_chair", "rep_3", "rep_4"]


def test_a_new_legal_representative_replaces_the_former_one_when_the_mandate_begins() -> None:
    unit = member()
    facts = unit.appoint(
        "rep_2", entrusting(DEPUTY, Scope.ALL, kind=LEGAL, valid_from=NOW + DAY), NOW
    )
    assert facts[0] == MandateRemoved("rep_chair", "per_1", NOW + DAY)
    assert [m.subject for m in unit.mandates_at(NOW + HOUR)] == [CHAIR]
    assert [m.subject for m in unit.mandates_at(NOW + DAY)] == [DEPUTY]


def test_a_new_legal_representative_also_replaces_one_whose_mandate_begins_later() -> None:
    unit = member()
    unit.appoint("rep_2", entrusting(DEPUTY, Scope.ALL, kind=LEGAL, valid_from=NOW + DAY), NOW)
    unit.appoint("rep_3", entrusting(STRANGER, Scope.ALL, kind=LEGAL), NOW + HOUR)
    for instant in (NOW + HOUR, NOW + DAY, NOW + 2 * DAY):
        assert [m.id for m in unit.mandates_at(instant)] == ["rep_3"]


def test_becoming_legal_representative_ends_the_subjects_other_mandate() -> None:
    unit = member()
    unit.appoint("rep_2", entrusting(DEPUTY, Scope.VOTE), NOW)
    facts = unit.appoint("rep_3", entrusting(DEPUTY, Scope.ALL, kind=LEGAL), NOW + HOUR)
    assert [fact.mandate_id for fact in facts if isinstance(fact, MandateRemoved)] == [
        "rep_chair",
        "rep_2",
    ]
    assert [m.id for m in unit.mandates_at(NOW + HOUR)] == ["rep_3"]
    later = unit.appoint("rep_4", entrusting(CHAIR, Scope.ALL, kind=LEGAL), NOW + DAY)
    assert [fact.mandate_id for fact in later if isinstance(fact, MandateRemoved)] == ["rep_3"]


def test_only_the_legal_representative_ends_or_hands_over_its_own_mandate() -> None:
    unit = member()
    unit.appoint("rep_2", entrusting(DEPUTY, Scope.ALL), NOW, CHAIR)
    with pytest.raises(NotTheLegalRepresentative):
        unit.remove("rep_chair", NOW, DEPUTY)
    successor = entrusting(STRANGER, Scope.ALL, kind=LEGAL, valid_from=NOW + DAY)
    with pytest.raises(NotTheLegalRepresentative):
        unit.appoint("rep_3", successor, NOW, DEPUTY)
    unit.appoint("rep_3", successor, NOW, CHAIR)
    with pytest.raises(NotTheLegalRepresentative):
        unit.remove("rep_3", NOW, DEPUTY)
    unit.remove("rep_3", NOW, CHAIR)


def test_a_removed_representative_cannot_act_but_earlier_actions_stay_valid() -> None:
    unit = member()
    unit.appoint("rep_2", entrusting(), NOW)
    assert unit.remove("rep_2", NOW + HOUR) == (MandateRemoved("rep_2", "per_1", NOW + HOUR),)
    assert may_act(unit, DEPUTY, Scope.CIRCULARS, NOW)
    assert not may_act(unit, DEPUTY, Scope.CIRCULARS, NOW + HOUR)
    with pytest.raises(MandateOver):
        unit.remove("rep_2", NOW + DAY)
    with pytest.raises(MandateUnknown):
        unit.remove("rep_3", NOW + DAY)


def test_the_last_mandate_with_all_scopes_cannot_be_removed() -> None:
    unit = member()
    unit.appoint("rep_2", entrusting(DEPUTY, Scope.VOTE, Scope.CASES, Scope.CIRCULARS), NOW)
    unit.appoint("rep_3", entrusting(STRANGER, Scope.ALL, valid_from=NOW + DAY), NOW)
    with pytest.raises(LastFullMandate):
        unit.remove("rep_chair", NOW + HOUR)
    unit.remove("rep_chair", NOW + DAY)
    with pytest.raises(LastFullMandate):
        unit.remove("rep_3", NOW + DAY)


def test_a_future_legal_representative_cannot_be_removed_if_the_present_one_expires() -> None:
    unit = member()
    unit.mandates[0].valid_until = NOW + 2 * DAY
    unit.appoint("rep_2", entrusting(DEPUTY, Scope.ALL, kind=LEGAL, valid_from=NOW + DAY), NOW)

    withheld = withheld_mandate_actions(unit, unit.mandates[-1], CHAIR, NOW)

    assert isinstance(withheld["removal"], LastFullMandate)


def test_a_new_legal_representative_replaces_a_future_one() -> None:
    unit = member()
    unit.appoint("rep_2", entrusting(DEPUTY, Scope.ALL, kind=LEGAL, valid_from=NOW + DAY), NOW)
    unit.appoint("rep_3", entrusting(CHAIR, Scope.ALL, kind=LEGAL), NOW + HOUR)
    for instant in (NOW + HOUR, NOW + DAY, NOW + 9 * DAY):
        assert [mandate.id for mandate in unit.mandates_at(instant)] == ["rep_3"]


def test_a_future_legal_representative_can_be_removed_if_another_mandate_has_all_scopes() -> None:
    unit = member()
    unit.appoint("rep_2", entrusting(DEPUTY, Scope.ALL, kind=LEGAL, valid_from=NOW + DAY), NOW)
    unit.appoint("rep_3", entrusting(STRANGER, Scope.ALL, valid_from=NOW + HOUR), NOW)
    unit.remove("rep_2", NOW)
    assert [mandate.id for mandate in unit.mandates_at(NOW + DAY)] == ["rep_3"]


def test_a_mandate_that_expires_does_not_replace_one_without_an_end() -> None:
    unit = member()
    unit.appoint("rep_2", entrusting(DEPUTY, Scope.ALL, valid_until=NOW + DAY), NOW)
    with pytest.raises(LastFullMandate):
        unit.remove("rep_chair", NOW + HOUR)
    unit.remove("rep_2", NOW + HOUR)


def test_redeeming_a_claim_code_makes_its_holder_the_legal_representative() -> None:
    unit = member()
    removed, given = unit.claim("rep_2", DEPUTY, "李四", NOW + HOUR)
    assert removed == MandateRemoved("rep_chair", "per_1", NOW + HOUR)
    assert isinstance(given, MandateGiven)
    assert (given.mandate.kind, given.mandate.scopes) == (LEGAL, EVERYTHING)


def test_a_unit_that_left_has_no_representatives_and_cannot_appoint_any() -> None:
    unit = member()
    unit.announce_withdrawal("end_1", None, AT_ONCE, moment(NOW + HOUR))
    assert not may_act(unit, CHAIR, Scope.ALL, NOW + HOUR)
    with pytest.raises(NotMember):
        unit.appoint("rep_2", entrusting(), NOW + HOUR)
    with pytest.raises(NotMember):
        unit.remove("rep_chair", NOW + HOUR)
