"""The actions that a caller is offered on an application."""

from services.membership.applications.domain.allowed_actions import (
    open_on_application,
    withheld_on_application,
)
from services.membership.applications.errors import HandlerIsParty
from tests.unit.membership.examples import (
    APPLICANT,
    CHAIR,
    NOW,
    REGISTRAR,
    STRANGER,
    application,
    approved_application,
)


def test_only_a_registrar_without_an_interest_is_offered_the_approval() -> None:
    submitted = application()
    assert "approval" in open_on_application(submitted, REGISTRAR, NOW, is_registrar=True)
    assert "approval" not in open_on_application(submitted, APPLICANT, NOW, is_registrar=True)
    withheld = withheld_on_application(submitted, APPLICANT, NOW, is_registrar=True)
    assert isinstance(withheld["approval"], HandlerIsParty)


def test_only_the_signatory_is_offered_the_signature() -> None:
    approved = approved_application()
    assert "instrument" in open_on_application(approved, CHAIR, NOW, is_registrar=False)
    assert "instrument" not in open_on_application(approved, APPLICANT, NOW, is_registrar=False)
    assert open_on_application(approved, STRANGER, NOW, is_registrar=False) == []
