"""Multiple cancellations of one membership, and stayed or annulled cancellations (Art. 23)."""

from datetime import datetime

import pytest

from services.membership.endings.domain.expelling import annul, expel, stay
from services.membership.endings.domain.reversing import get_reversible_ending
from services.membership.register.domain.facts import CancellationCounted, Fact
from services.membership.register.domain.member import Member
from services.membership.register.domain.period import (
    AccessionBasis,
    Annulment,
    AnnulmentOutcome,
    Cancellation,
)
from shared.kernel.time_limits import WaitingPeriod
from tests.unit.membership.examples import DAY, DECIDERS, NOW, member, moment


def expelled(unit: Member, case: int, at: datetime = NOW, entry: int = 9) -> Member:
    decided = Cancellation(f"cas_{case}", f"cas_{case}/{entry}", at, DECIDERS)
    expel(unit, f"end_{case}_{entry}", decided, moment())
    return unit


def annulled(unit: Member, case: int) -> tuple[Fact, ...]:
    annulment = Annulment(f"cas_{case}", AnnulmentOutcome.NEVER_CEASED)
    return annul(unit, annulment, "per_9", moment(NOW + 2 * DAY, 5))


def terminating_case_ids(unit: Member) -> list[str | None]:
    return [period.ended and period.ended.case_id for period in unit.periods]


@pytest.mark.parametrize("order", [(1, 2, 3), (2, 1, 3), (3, 2, 1)])
def test_unit_is_reinstated_once_all_its_cancellations_are_annulled(order: tuple[int, ...]) -> None:
    unit, back = expelled(expelled(expelled(member(), 1), 2), 3), []
    for case in order:
        annulled(unit, case)
        back.append(unit.is_member)
    assert back == [False, False, True]


def test_the_repeated_annulment_of_a_moot_cancellation_changes_nothing() -> None:
    unit = expelled(expelled(member(), 1), 2)
    assert [annulled(unit, 2), annulled(unit, 2), terminating_case_ids(unit)] == [(), (), ["cas_1"]]


def test_second_cancellation_keeps_its_future_date_if_the_first_is_annulled() -> None:
    unit = expelled(expelled(member(), 1), 2, NOW + 9 * DAY)
    annulled(unit, 1)
    assert (unit.is_member, unit.due_at) == (True, NOW + 9 * DAY)


def test_the_second_cancellation_does_not_end_a_new_membership() -> None:
    unit = expelled(expelled(member(), 1), 2, NOW + 9 * DAY)
    unit.accede("per_2", AccessionBasis.APPLICATION, moment(NOW + DAY, 3))
    assert [type(fact) for fact in annulled(unit, 1)] == [CancellationCounted]
    assert (terminating_case_ids(unit), unit.due_at) == (["cas_2", None], None)


@pytest.mark.parametrize("heard_at", [NOW, NOW + DAY], ids=["in time", "after midnight"])
def test_a_stayed_cancellation_has_no_effect_until_it_is_announced_again(
    heard_at: datetime,
) -> None:
    unit = expelled(member(), 1, NOW + DAY)
    unit.apply_due(moment(heard_at, 2))
    stay(unit, "cas_1", moment(heard_at, 3))
    assert (terminating_case_ids(unit), unit.due_at) == ([None], None)
    assert (terminating_case_ids(expelled(unit, 1)), unit.settled) == (["cas_1"], [])


def test_stayed_cancellation_does_not_replace_an_annulled_one() -> None:
    unit = expelled(expelled(member(), 1), 2, NOW + DAY)
    stay(unit, "cas_2", moment())
    annulled(unit, 1)
    assert (unit.is_member, unit.due_at) == (True, None)


def test_only_a_new_decision_expels_a_unit_after_an_annulment() -> None:
    unit = expelled(member(), 1)
    annulled(unit, 1)
    assert expelled(unit, 1).is_member
    assert not expelled(unit, 1, entry=20).is_member


def test_an_annulled_cancellation_does_not_hinder_the_reversal_of_a_withdrawal() -> None:
    unit = member()
    unit.announce_withdrawal("end_w", None, WaitingPeriod(), moment())
    annulled(expelled(unit, 1), 1)
    assert get_reversible_ending(unit, "end_w").id == "end_w"
