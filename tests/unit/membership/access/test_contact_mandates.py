"""The mandate of an invited contact address."""

from dataclasses import replace

import pytest

from services.membership.access.domain import Invitee
from services.membership.register.errors import SubjectHasMandate
from shared.kernel.actor import Issuer, Scope
from tests.unit.membership.examples import HOUR, NOW, member

ISSUER = Issuer("https://issuer.example", names_addresses=True)
APPOINTMENT = Invitee("mem_1", "示例", "Example", "Info@a.example", None).appointment(ISSUER, NOW)


def scopes_of_contact(unit):
    return [
        one.scopes for one in unit.mandates_at(NOW + HOUR) if one.subject.sub == "info@a.example"
    ]


def test_it_covers_only_circulars_and_lasts_while_the_address_is_the_contact():
    unit = member()
    unit.appoint_contact("rep_contact", APPOINTMENT, NOW)

    assert unit.end_former_contacts("INFO@a.example", NOW) == ()
    assert scopes_of_contact(unit) == [{Scope.CIRCULARS}]
    assert len(unit.end_former_contacts("other@a.example", NOW)) == 1
    assert scopes_of_contact(unit) == []


def test_a_mandate_from_the_member_extends_it_and_then_stays():
    unit = member()
    unit.appoint_contact("rep_contact", APPOINTMENT, NOW)

    unit.appoint("rep_own", replace(APPOINTMENT, scopes=frozenset({Scope.VOTE})), NOW)

    assert unit.end_former_contacts("other@a.example", NOW) == ()
    assert scopes_of_contact(unit) == [{Scope.VOTE, Scope.CIRCULARS}]
    with pytest.raises(SubjectHasMandate):
        unit.appoint("rep_third", APPOINTMENT, NOW)
