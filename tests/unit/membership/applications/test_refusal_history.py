"""Corrected and reversed refusals remain in the application's history."""

import pytest

from services.membership.applications.domain.application import Application, EarlierRefusal
from services.membership.applications.domain.refusals import correct_refusal, reopen
from services.membership.members.domain.lifecycle import ApplicationStatus
from services.membership.register.errors import AlreadyMember, NothingChanged
from tests.unit.membership.examples import DAY, NOW, REGISTRAR, TODAY, application, member

GROUND, LATER = "not_a_practitioner", NOW + DAY


def refused() -> Application:
    applied = application()
    applied.refuse(REGISTRAR, GROUND, "No licence.", NOW)
    return applied


def test_a_correction_keeps_the_former_words_and_the_day_of_the_decision() -> None:
    applied = refused()
    correct_refusal(applied, REGISTRAR, GROUND, "The licence has expired.", LATER)
    assert (applied.reasons, applied.decided_at) == ("The licence has expired.", NOW)
    assert applied.earlier_refusals == (EarlierRefusal(GROUND, "No licence.", NOW, LATER),)


def test_the_same_words_are_no_correction() -> None:
    applied = refused()
    with pytest.raises(NothingChanged):
        correct_refusal(applied, REGISTRAR, GROUND, "No licence.", LATER)
    assert applied == refused()


def test_a_refusal_that_is_taken_back_begins_the_review_again_and_says_why() -> None:
    applied = refused()
    reopen(applied, REGISTRAR, "Wrong unit.", None, TODAY + DAY, LATER)
    assert (applied.status, applied.reasons) == (ApplicationStatus.SUBMITTED, None)
    assert applied.review_due_on == TODAY + DAY
    kept = EarlierRefusal(GROUND, "No licence.", NOW, LATER, "Wrong unit.")
    assert applied.earlier_refusals == (kept,)


def test_a_refusal_stays_if_the_unit_has_joined_meanwhile() -> None:
    applied = refused()
    with pytest.raises(AlreadyMember):
        reopen(applied, REGISTRAR, "Wrong unit.", member(), TODAY + DAY, LATER)
    assert applied == refused()
