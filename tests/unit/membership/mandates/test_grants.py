"""The limit that a colleague's last day sets, and the edit of a contact address's mandate."""

import pytest

from services.membership.mandates.domain.grants import MandateEdit, check_may_grant, edit_mandate
from services.membership.mandates.errors import BeyondOwnLastDay
from shared.kernel.actor import Scope
from shared.kernel.time_limits import end_of
from tests.unit.membership.examples import (
    CHAIR,
    DAY,
    DEPUTY,
    NOW,
    SHANGHAI,
    STRANGER,
    TODAY,
    entrusting,
    member,
)


def test_a_colleague_whose_mandate_ends_at_noon_can_grant_that_whole_day_but_no_more() -> None:
    unit = member()
    unit.appoint("rep_deputy", entrusting(DEPUTY, Scope.ALL, valid_until=NOW + DAY), NOW)
    midnight = end_of(TODAY + DAY, SHANGHAI)

    check_may_grant(unit, entrusting(STRANGER, valid_until=midnight), DEPUTY, NOW, SHANGHAI)
    with pytest.raises(BeyondOwnLastDay):
        longer = entrusting(STRANGER, valid_until=midnight + midnight.resolution)
        check_may_grant(unit, longer, DEPUTY, NOW, SHANGHAI)


@pytest.mark.parametrize(("scope", "is_contact"), [(Scope.CIRCULARS, True), (Scope.VOTE, False)])
def test_a_contacts_mandate_ends_with_the_address_unless_its_permissions_were_edited(
    scope: Scope, is_contact: bool
) -> None:
    unit = member()
    unit.appoint_contact("rep_contact", entrusting(DEPUTY), NOW)
    edit = MandateEdit(frozenset({scope}), NOW + DAY)

    edited, _ = edit_mandate(unit, "rep_contact", "rep_next", edit, CHAIR, NOW, SHANGHAI)

    assert edited.is_contact is is_contact
