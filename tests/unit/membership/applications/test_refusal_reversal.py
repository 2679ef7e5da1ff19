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


def refused_application() -> Application:
    made = application()
    made.refuse(REGISTRAR, "not_a_practitioner", "经营范围不符。", NOW)
    return made


def test_application_cannot_be_reopened_if_the_unit_is_already_a_member() -> None:
    with pytest.raises(AlreadyMember):
        reopen(refused_application(), OTHER_REGISTRAR, "误操作。", member(), TODAY, NOW)


def test_registrar_cannot_reopen_their_own_application() -> None:
    with pytest.raises(HandlerIsParty):
        reopen(refused_application(), APPLICANT, "误操作。", None, TODAY, NOW)


def test_refusing_registrar_cannot_become_the_legal_representative() -> None:
    made = refused_application()
    reopen(made, OTHER_REGISTRAR, "误操作。", None, TODAY, NOW)
    with pytest.raises(HandledByRepresentative):
        made.name_successor(APPLICANT, "王强", REGISTRAR, TODAY)
