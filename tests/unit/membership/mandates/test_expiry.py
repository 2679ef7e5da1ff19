"""A mandate's expiry triggers a notification unless it has no effect (Art. 26)."""

import pytest

from services.membership.mandates.domain.expiry import MAX_EXPIRY_AGE, MandateExpiry, expiry_of
from services.membership.register.domain.mandate import Mandate
from services.membership.register.domain.member import Member
from shared.kernel.actor import Scope
from tests.unit.membership.examples import DAY, DEPUTY, NOW, entrusting, member

END = NOW + 60 * DAY


def with_deputy() -> tuple[Member, Mandate]:
    unit = member()
    unit.appoint("rep_1", entrusting(DEPUTY, Scope.VOTE, Scope.CASES, valid_until=END), NOW)
    return unit, unit.mandates[-1]


def test_expiry_is_reported_before_and_shortly_after_the_end_date() -> None:
    unit, mandate = with_deputy()
    assert expiry_of(unit, mandate, END - DAY) == MandateExpiry(
        END, is_over=False, leaves_nobody=False
    )
    assert expiry_of(unit, mandate, END) == MandateExpiry(END, is_over=True, leaves_nobody=False)
    assert expiry_of(unit, mandate, END + MAX_EXPIRY_AGE + DAY) is None


def test_expiry_is_not_reported_for_a_removed_mandate() -> None:
    unit, mandate = with_deputy()
    mandate.removed_at = END - 20 * DAY
    assert expiry_of(unit, mandate, END - DAY) is None


@pytest.mark.parametrize(("scope", "is_news"), [(Scope.ALL, False), (Scope.VOTE, True)])
def test_expiry_is_reported_unless_a_new_mandate_covers_the_same_scopes(
    scope: Scope, is_news: bool
) -> None:
    unit, mandate = with_deputy()
    unit.appoint("rep_2", entrusting(DEPUTY, scope, valid_from=END), NOW)
    assert (expiry_of(unit, mandate, END - DAY) is not None) is is_news


def test_expiry_indicates_when_no_full_mandate_remains() -> None:
    unit = member()
    (chair,) = unit.mandates
    chair.valid_until = END
    assert expiry_of(unit, chair, END) == MandateExpiry(END, is_over=True, leaves_nobody=True)
