"""A mandate's expiry triggers a notification unless it has no effect (Art. 26)."""

import pytest

from services.membership.mandates.domain import NEWS, Expiry, expiry_of
from services.membership.register.domain.mandate import Mandate
from services.membership.register.domain.member import Member
from shared.kernel.actor import Scope
from tests.unit.membership.examples import DAY, DEPUTY, NOW, entrusting, member

END = NOW + 60 * DAY


def with_deputy() -> tuple[Member, Mandate]:
    unit = member()
    unit.appoint("rep_1", entrusting(DEPUTY, Scope.VOTE, Scope.CASES, valid_until=END), NOW)
    return unit, unit.mandates[-1]


def test_it_is_news_before_and_after_but_not_much_later() -> None:
    unit, mandate = with_deputy()
    assert expiry_of(unit, mandate, END - DAY) == Expiry(END, is_over=False, leaves_nobody=False)
    assert expiry_of(unit, mandate, END) == Expiry(END, is_over=True, leaves_nobody=False)
    assert expiry_of(unit, mandate, END + NEWS + DAY) is None


def test_a_mandate_that_was_removed_does_not_run_out() -> None:
    unit, mandate = with_deputy()
    mandate.removed_at = END - 20 * DAY
    assert expiry_of(unit, mandate, END - DAY) is None


@pytest.mark.parametrize(("scope", "is_news"), [(Scope.ALL, False), (Scope.VOTE, True)])
def test_a_mandate_is_continued_only_by_one_that_covers_as_much(
    scope: Scope, is_news: bool
) -> None:
    unit, mandate = with_deputy()
    unit.appoint("rep_2", entrusting(DEPUTY, scope, valid_from=END), NOW)
    assert (expiry_of(unit, mandate, END - DAY) is not None) is is_news


def test_the_news_says_that_no_full_mandate_is_left() -> None:
    unit = member()
    (chair,) = unit.mandates
    chair.valid_until = END
    assert expiry_of(unit, chair, END) == Expiry(END, is_over=True, leaves_nobody=True)
