"""Membership periods: joining, rejoining, and annulling a cancellation."""

from datetime import UTC, date, datetime

import pytest

from services.membership.members.domain.allowed_actions import may_act
from services.membership.register.domain.facts import EndingRetracted, PeriodOpened
from services.membership.register.domain.member import Member
from services.membership.register.domain.period import (
    AccessionBasis,
    AnnulmentOutcome,
    CancellationAnnulment,
    Ending,
    EndingOutcome,
)
from services.membership.register.errors import (
    AlreadyMember,
    CaseEndedNoPeriod,
    DayInTheFuture,
    LeftAgainSince,
    MandateUnknown,
    NotMember,
    PeriodsWouldOverlap,
    ReadmissionDayMissing,
)
from shared.kernel.actor import Scope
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
    entrusting,
    member,
    moment,
)

NEVER_CEASED = CancellationAnnulment("cas_1", AnnulmentOutcome.NEVER_CEASED)


def readmitted(day: date | None) -> CancellationAnnulment:
    """Return an annulment that readmits the unit from ``day``."""
    return CancellationAnnulment("cas_1", AnnulmentOutcome.READMITTED, day)


def cancelled_member() -> Member:
    """Return a unit whose membership was canceled in a violation case."""
    unit = member()
    unit.decide_cancellation("end_1", cancellation(), moment(NOW + HOUR, 2))
    return unit


def test_accession_opens_a_period_with_its_register_version() -> None:
    unit = Member("mem_1", IDENTIFIER)
    assert not unit.is_member
    facts = unit.accede("per_1", AccessionBasis.APPLICATION, moment(NOW, 5), application_id="app_1")
    assert facts == (PeriodOpened("per_1", AccessionBasis.APPLICATION, "app_1", TODAY, 5),)
    assert unit.current is unit.periods[0]
    assert unit.periods[0].opened_at == NOW


def test_a_founding_unit_is_a_member_from_the_day_the_convention_took_effect() -> None:
    """Art. 26."""
    unit = Member("mem_1", IDENTIFIER)
    unit.accede("per_1", AccessionBasis.FOUNDING, moment(), from_day=date(2026, 3, 1))
    assert unit.periods[0].opened_at == datetime(2026, 2, 28, 16, 0, tzinfo=UTC)
    assert unit.period_at(NOW - DAY) is unit.periods[0]


def test_a_membership_cannot_begin_in_the_future() -> None:
    with pytest.raises(DayInTheFuture):
        Member("mem_1", IDENTIFIER).accede(
            "per_1", AccessionBasis.IMPORT, moment(), from_day=TODAY + DAY
        )


def test_a_member_cannot_accede_again() -> None:
    with pytest.raises(AlreadyMember):
        member().accede("per_2", AccessionBasis.APPLICATION, moment())


def test_a_returning_unit_gets_a_new_period_without_its_old_mandates() -> None:
    unit = cancelled_member()
    unit.accede("per_2", AccessionBasis.APPLICATION, moment(NOW + DAY, 9))
    assert [period.id for period in unit.periods] == ["per_1", "per_2"]
    assert unit.is_member
    assert not may_act(unit, CHAIR, Scope.VOTE, NOW + DAY)
    assert may_act(unit, CHAIR, Scope.VOTE, NOW)
    assert unit.cancellation_deciders == DECIDERS
    with pytest.raises(MandateUnknown):
        unit.remove("rep_chair", NOW + DAY)
    unit.appoint("rep_2", entrusting(CHAIR, Scope.VOTE), NOW + DAY)
    assert may_act(unit, CHAIR, Scope.VOTE, NOW + DAY)


def test_a_new_period_cannot_begin_before_the_last_one_ended() -> None:
    unit = cancelled_member()
    with pytest.raises(PeriodsWouldOverlap):
        unit.accede("per_2", AccessionBasis.IMPORT, moment(NOW + DAY), from_day=TODAY - DAY)
    unit.accede("per_2", AccessionBasis.IMPORT, moment(NOW + DAY), from_day=TODAY)
    assert unit.periods[1].opened_at == NOW + HOUR


def test_a_retroactive_annulment_restores_the_period_and_representatives() -> None:
    """Art. 23."""
    unit = cancelled_member()
    facts = unit.annul_cancellation(NEVER_CEASED, "per_2", moment(NOW + DAY, 3))
    assert facts == (PeriodOpened("per_1", AccessionBasis.REINSTATED, "app_1", TODAY, 3),)
    (period,) = unit.periods
    assert (period.ended, period.ended_version, period.opened_version) == (None, None, 1)
    assert [(f.ending.case_id, f.outcome) for f in unit.settled] == [
        ("cas_1", EndingOutcome.ANNULLED)
    ]
    assert may_act(unit, CHAIR, Scope.VOTE, NOW + DAY)
    assert unit.cancellation_deciders == frozenset()


def test_a_readmitted_unit_gets_a_new_period_from_the_given_day() -> None:
    """Art. 23."""
    unit = cancelled_member()
    day = date(2026, 3, 12)
    facts = unit.annul_cancellation(readmitted(day), "per_2", moment(NOW + 9 * DAY, 3))
    assert facts == (PeriodOpened("per_2", AccessionBasis.READMITTED, None, day, 3),)
    assert unit.period_at(NOW + DAY) is None
    assert unit.period_at(NOW + 3 * DAY) is unit.periods[1]


def test_a_readmission_needs_a_date_between_the_termination_and_today() -> None:
    unit = cancelled_member()
    with pytest.raises(ReadmissionDayMissing):
        unit.annul_cancellation(readmitted(None), "per_2", moment(NOW + DAY))
    with pytest.raises(DayInTheFuture):
        unit.annul_cancellation(readmitted(TODAY + 2 * DAY), "per_2", moment(NOW + DAY))
    with pytest.raises(PeriodsWouldOverlap):
        unit.annul_cancellation(readmitted(TODAY - DAY), "per_2", moment(NOW + DAY))


def test_a_cancellation_can_be_annulled_once_and_only_if_it_ended_the_membership() -> None:
    withdrawn = member()
    withdrawn.announce_withdrawal("end_1", None, AT_ONCE, moment())
    withdrawn.decide_cancellation("end_2", cancellation(), moment())
    with pytest.raises(CaseEndedNoPeriod):
        withdrawn.annul_cancellation(NEVER_CEASED, "per_2", moment())
    again = cancelled_member()
    again.annul_cancellation(readmitted(TODAY), "per_2", moment(NOW + DAY))
    with pytest.raises(AlreadyMember):
        again.annul_cancellation(readmitted(TODAY), "per_3", moment(NOW + DAY))


def test_annulment_is_refused_if_the_unit_returned_and_left_again() -> None:
    unit = cancelled_member()
    unit.accede("per_2", AccessionBasis.APPLICATION, moment(NOW + DAY))
    unit.announce_withdrawal("end_2", None, AT_ONCE, moment(NOW + 2 * DAY))
    with pytest.raises(LeftAgainSince):
        unit.annul_cancellation(NEVER_CEASED, "per_3", moment(NOW + 3 * DAY))


def test_a_cancellation_annulled_before_it_takes_effect_is_called_off() -> None:
    unit = member()
    unit.decide_cancellation("end_1", cancellation(effective_at=NOW + DAY), moment())
    assert unit.annul_cancellation(NEVER_CEASED, "per_2", moment(NOW + HOUR)) == (
        EndingRetracted(Ending.CANCELLED, date(2026, 3, 11)),
    )
    assert unit.apply_due(moment(NOW + 2 * DAY)) == ()
    assert unit.is_member


def test_a_due_cancellation_must_be_applied_before_it_can_be_annulled() -> None:
    unit = member()
    unit.decide_cancellation("end_1", cancellation(effective_at=NOW + DAY), moment())
    with pytest.raises(NotMember):
        unit.annul_cancellation(NEVER_CEASED, "per_2", moment(NOW + DAY))
    unit.apply_due(moment(NOW + DAY))
    unit.annul_cancellation(NEVER_CEASED, "per_2", moment(NOW + DAY))
    assert unit.is_member
