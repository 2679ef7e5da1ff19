"""A notice states the outcome of a case and the deadline that applies to the unit (Art. 22, 23)."""

from datetime import UTC, date, datetime

import pytest

from services.cases.docket.domain.acts import (
    NOTHING,
    ActionInput,
    Decision,
    Discontinuance,
    Due,
    Reconsideration,
)
from services.cases.docket.domain.lifecycle import DEADLINES, ORGAN_DEADLINES
from services.cases.docket.domain.matter import Deadline
from services.cases.docket.domain.notice_details import TERMS, deadline_name_of, notice_outcome_of


def running_deadline(word: str, day: int) -> Deadline:
    ends_at = datetime(2026, 3, day, 16, tzinfo=UTC)
    return Deadline(f"violation.{word}_term", "23", date(2026, 3, day), ends_at, None)


@pytest.mark.parametrize(
    ("payload", "outcome"),
    [
        (Decision("cancellation"), "cancellation"),
        (Decision(None), "no_measure"),
        (Discontinuance(), "discontinued"),
        (Reconsideration("annulled"), "annulled"),
        (NOTHING, None),
    ],
)
def test_each_end_of_a_case_has_an_outcome(payload: ActionInput, outcome: str | None) -> None:
    assert notice_outcome_of(payload) == outcome


def test_notice_names_the_units_deadline_and_not_the_organs() -> None:
    assert (
        deadline_name_of(
            [running_deadline("publication", 20), running_deadline("reconsideration", 20)]
        )
        == "reconsideration"
    )
    assert deadline_name_of([running_deadline("investigation", 20)]) is None
    assert deadline_name_of([], Due("violation.hearing_term", date(2026, 3, 20))) == "hearing"


def test_every_unit_deadline_in_a_report_or_case_has_a_label() -> None:
    of_units = {
        rule for rule in DEADLINES.keys() - ORGAN_DEADLINES if rule.startswith("violation.")
    }
    assert of_units == TERMS.keys()
