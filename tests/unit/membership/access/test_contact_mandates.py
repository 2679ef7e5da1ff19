"""The mandate of an invited contact address."""

from dataclasses import replace

import pytest

from services.membership.access.domain import Invitee
from services.membership.members.domain.contact_person import name_contact_person
from services.membership.register.domain.contact_mandates import follow_contact_person
from services.membership.register.domain.mandate import Revocation
from services.membership.register.domain.particulars import ParticularsRow
from services.membership.register.errors import SubjectHasMandate
from shared.kernel.actor import Issuer, Scope
from tests.unit.membership.examples import (
    AT_ONCE,
    DAY,
    HOUR,
    NOW,
    PARTICULARS,
    REGISTRAR,
    TODAY,
    member,
    moment,
)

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


def invited(name):
    """Return a member whose contact address has a mandate under the name of its contact person."""
    unit = member()
    details = replace(PARTICULARS, contact_email="info@a.example", contact_person=name)
    unit.particulars = [ParticularsRow(TODAY, 1, details)]
    unit.appoint_contact("rep_contact", replace(APPOINTMENT, name=name), NOW)
    return unit


def mandate_after_naming(unit, name):
    name_contact_person(unit, name, moment(register_version=9), by_registrar=True)
    follow_contact_person(unit, NOW + HOUR, TODAY, lambda: "rep_next")
    return unit.mandates[-1]


def test_the_next_persons_mandate_keeps_the_end_and_a_pending_revocation():
    unit = invited("杨柳")
    unit.mandates[-1].valid_until = NOW + DAY
    unit.mandates[-1].revocation = revocation = Revocation("函", REGISTRAR)

    mandate = mandate_after_naming(unit, "秦朗")

    assert (mandate.name, mandate.ends_at, mandate.revocation) == ("秦朗", NOW + DAY, revocation)


def test_without_a_contact_person_the_next_mandate_is_named_after_the_address():
    assert mandate_after_naming(invited("杨柳"), None).name == "info@a.example"


def test_a_former_members_contact_person_gets_a_version_from_the_day_of_leaving():
    unit = invited("杨柳")
    unit.announce_withdrawal("end_1", None, AT_ONCE, moment())

    later = replace(moment(register_version=9), now=NOW + 9 * DAY)
    (fact,) = name_contact_person(unit, "秦朗", later, by_registrar=True)

    assert fact.row.valid_from == TODAY
    assert [row.particulars.contact_person for row in unit.particulars] == ["杨柳", "秦朗"]
