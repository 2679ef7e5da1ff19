"""Corrected and reversed refusals remain in the application's history."""

import pytest

from services.membership.applications.domain.application import Application, EarlierRefusal
from services.membership.applications.domain.refusals import correct_refusal, reopen
from services.membership.members.domain.lifecycle import ApplicationStatus
from services.membership.register.errors import AlreadyMember, NothingChanged
from tests.unit.membership.examples import DAY, NOW, REGISTRAR, TODAY, application, member

GROUND, LATER = "not_a_practitioner", NOW + DAY


def refused_application() -> Application:
    applied = application()
    applied.refuse(REGISTRAR, GROUND, "No licence.", NOW)
    return applied


def test_correction_preserves_previous_reasons_and_decision_time() -> None:
    applied = refused_application()
    correct_refusal(applied, REGISTRAR, GROUND, "The licence has expired.", LATER)
    assert (applied.reasons, applied.decided_at) == ("The licence has expired.", NOW)
    assert applied.earlier_refusals == (EarlierRefusal(GROUND, "No licence.", NOW, LATER),)


def test_correction_with_unchanged_reasons_is_rejected() -> None:
    applied = refused_application()
    with pytest.raises(NothingChanged):
        correct_refusal(applied, REGISTRAR, GROUND, "No licence.", LATER)
    assert applied == refused_application()


def test_reopening_restarts_the_review_and_records_the_reason() -> None:
    applied = refused_application()
    reopen(applied, REGISTRAR, "Wrong unit.", None, TODAY + DAY, LATER)
    assert (applied.status, applied.reasons) == (ApplicationStatus.SUBMITTED, None)
    assert applied.review_due_on == TODAY + DAY
    kept = EarlierRefusal(GROUND, "No licence.", NOW, LATER, "Wrong unit.")
    assert applied.earlier_refusals == (kept,)


def test_failed_reopening_leaves_the_application_unchanged() -> None:
    applied = refused_application()
    with pytest.raises(AlreadyMember):
        reopen(applied, REGISTRAR, "Wrong unit.", member(), TODAY + DAY, LATER)
    assert applied == refused_application()
