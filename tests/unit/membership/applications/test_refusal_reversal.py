"""Reopening a refused application cannot be used to bypass other rules."""

import pytest

from services.membership.applications.domain.application import Application
from services.membership.applications.domain.refusals import reopen
from services.membership.applications.errors import HandledByRepresentative, HandlerIsParty
from services.membership.register.errors import AlreadyMember
from tests.unit.membership.examples import (
    APPLICANT,
    NOW,
    OTHER_REGISTRAR,
    REGISTRAR,
    TODAY,
    application,
    member,
)


def refused() -> Application:
    made = application()
    made.refuse(REGISTRAR, "not_a_practitioner", "经营范围不符。", NOW)
    return made


def test_it_stays_refused_if_the_unit_has_joined_meanwhile() -> None:
    with pytest.raises(AlreadyMember):
        reopen(refused(), OTHER_REGISTRAR, "误操作。", member(), TODAY, NOW)


def test_a_registrar_who_applied_cannot_take_it_back() -> None:
    with pytest.raises(HandlerIsParty):
        reopen(refused(), APPLICANT, "误操作。", None, TODAY, NOW)


def test_who_refused_it_cannot_become_its_legal_representative() -> None:
    made = refused()
    reopen(made, OTHER_REGISTRAR, "误操作。", None, TODAY, NOW)
    with pytest.raises(HandledByRepresentative):
        made.name_successor(APPLICANT, "王强", REGISTRAR, TODAY)
