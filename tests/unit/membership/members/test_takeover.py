"""Handover of a unit to a new legal representative."""

import pytest

from services.membership.members.domain.takeover import (
    awaits_takeover,
    not_handed_over_by,
    take_over,
)
from services.membership.register.domain.mandate import MandateKind
from services.membership.register.errors import NotTheLegalRepresentative
from shared.kernel.actor import Scope
from tests.unit.membership.examples import CHAIR, DAY, DEPUTY, NOW, entrusting, member


def test_missing_handover_is_detected_when_register_and_mandate_names_differ() -> None:
    assert not_handed_over_by(member(), "张 三", NOW) is None
    assert not_handed_over_by(member(), "李四", NOW) == "张三"


def test_takeover_is_pending_from_the_successors_start_date_until_confirmed() -> None:
    unit, legal = member(), MandateKind.LEGAL_REPRESENTATIVE
    unit.appoint("rep_2", entrusting(DEPUTY, Scope.ALL, kind=legal, valid_from=NOW + DAY), NOW)
    assert not any(awaits_takeover(unit, person, NOW) for person in (CHAIR, DEPUTY))
    with pytest.raises(NotTheLegalRepresentative):
        take_over(unit, DEPUTY, NOW)
    unit.claim("rep_3", DEPUTY, "李四", NOW + 2 * DAY)  # to correct the name
    assert awaits_takeover(unit, DEPUTY, NOW + 2 * DAY)
    take_over(unit, DEPUTY, NOW + 2 * DAY)
    assert not awaits_takeover(unit, DEPUTY, NOW + 2 * DAY)
    unit.claim("rep_4", CHAIR, "张三", NOW + 3 * DAY)
    assert awaits_takeover(unit, CHAIR, NOW + 3 * DAY)
