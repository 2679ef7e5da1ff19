"""Revoking the mandate of a person who has left the unit, with two-person approval."""

import pytest

from services.membership.mandates.domain.revocation import revoke, withheld_revocation
from services.membership.members.errors import SecondRegistrarNeeded
from services.membership.register.domain.facts import MandateRemoved
from services.membership.register.domain.mandate import Revocation
from services.membership.register.errors import MandateOver, MandateUnknown, ParticularsNotValid
from shared.kernel.actor import Subject
from tests.unit.membership.examples import member, moment

FIRST, SECOND = Subject("https://issuer.test", "first"), Subject("https://issuer.test", "second")
LETTER = "来函〔2026〕第 8 号"


def test_mandate_is_revoked_when_a_second_registrar_approves() -> None:
    unit = member()
    (mandate, *_) = unit.mandates
    assert revoke(unit, mandate.id, Revocation(LETTER, FIRST), moment(), has_four_eyes=True) == ()
    assert not withheld_revocation(mandate, SECOND, has_four_eyes=True)
    assert withheld_revocation(mandate, FIRST, has_four_eyes=True)
    assert not withheld_revocation(mandate, FIRST, has_four_eyes=False)
    with pytest.raises(SecondRegistrarNeeded):
        revoke(unit, mandate.id, Revocation(LETTER, FIRST), moment(), has_four_eyes=True)
    assert mandate.removed_at is None
    (fact,) = revoke(unit, mandate.id, Revocation(LETTER, SECOND), moment(), has_four_eyes=True)
    assert isinstance(fact, MandateRemoved)
    assert mandate.is_over_at(moment().now)
    with pytest.raises(MandateOver):
        revoke(unit, mandate.id, Revocation(LETTER, SECOND), moment(), has_four_eyes=True)


def test_mandate_is_revoked_immediately_without_two_person_approval() -> None:
    unit = member()
    (mandate, *_) = unit.mandates
    assert revoke(unit, mandate.id, Revocation(LETTER, FIRST), moment(), has_four_eyes=False)


def test_revocation_requires_evidence_and_an_existing_mandate() -> None:
    unit = member()
    (mandate, *_) = unit.mandates
    with pytest.raises(ParticularsNotValid):
        revoke(unit, mandate.id, Revocation(" ", FIRST), moment(), has_four_eyes=True)
    with pytest.raises(MandateUnknown):
        revoke(unit, "rep_0", Revocation(LETTER, FIRST), moment(), has_four_eyes=True)
