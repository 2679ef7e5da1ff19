"""An officer can disclaim only a mandate that they got after taking office."""

import pytest

from services.membership.mandates.domain.disclaimers import OfficerRecord, check_disclaimer
from services.membership.mandates.errors import MandateIsOwn
from tests.unit.membership.examples import CHAIR, DAY, NOW, member


def test_a_mandate_from_before_the_appointment_cannot_be_disclaimed() -> None:
    office = OfficerRecord(name=None, account=None, only_case=None, since=NOW + DAY, disclaimed=[])

    with pytest.raises(MandateIsOwn):
        check_disclaimer(member(), CHAIR, office, {}, NOW + 2 * DAY, has_acted=False)


def test_a_mandate_from_after_the_appointment_can_be_disclaimed() -> None:
    office = OfficerRecord(name=None, account=None, only_case=None, since=NOW - DAY, disclaimed=[])

    check_disclaimer(member(), CHAIR, office, {}, NOW, has_acted=False)
