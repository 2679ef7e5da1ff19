"""The actions that a caller is offered on an application."""

from services.membership.applications.domain.allowed_actions import (
    allowed_application_actions,
    withheld_application_actions,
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


def test_approval_is_offered_only_to_registrars_without_a_conflict_of_interest() -> None:
    submitted = application()
    assert "approval" in allowed_application_actions(submitted, REGISTRAR, NOW, is_registrar=True)
    assert "approval" not in allowed_application_actions(
        submitted, APPLICANT, NOW, is_registrar=True
    )
    withheld = withheld_application_actions(submitted, APPLICANT, NOW, is_registrar=True)
    assert isinstance(withheld["approval"], HandlerIsParty)


def test_only_the_signatory_is_offered_the_signature() -> None:
    approved = approved_application()
    assert "instrument" in allowed_application_actions(approved, CHAIR, NOW, is_registrar=False)
    assert "instrument" not in allowed_application_actions(
        approved, APPLICANT, NOW, is_registrar=False
    )
    assert allowed_application_actions(approved, STRANGER, NOW, is_registrar=False) == []
