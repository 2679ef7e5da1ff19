"""Edge cases of a matter's allowed actions and suggested next action."""

import pytest

from services.cases.docket.domain.allowed_actions import Steps
from services.cases.docket.domain.lifecycle import INSPECTION, REPORT, Capacity, ReportStatus
from services.cases.docket.domain.matter import Matter
from tests.unit.cases.examples import NOW, OFFICER, A, a_deadline, a_matter


def steps(matter: Matter, capacity: Capacity) -> tuple[list[str], str | None]:
    asked = Steps(
        matter, frozenset({capacity}), NOW, OFFICER, A if capacity is Capacity.REPORTER else None
    )
    return asked.possible(), asked.next_among(asked.possible())


@pytest.mark.parametrize(("days", "next_action"), [(1, None), (0, "closure")])
def test_an_inspection_waits_to_be_closed_after_its_last_day(
    days: int, next_action: str | None
) -> None:
    matter = a_matter(INSPECTION, {}, deadlines=[a_deadline("inspection.answer_term", days)])
    assert steps(matter, Capacity.ORGAN) == (["closure"], next_action)


def test_nobody_can_be_asked_about_a_tip_without_an_author() -> None:
    tip = a_matter(REPORT, {A: Capacity.REPORTED})
    assert steps(tip, Capacity.ORGAN) == (["opening", "joining", "refusal"], "opening")


def test_a_report_that_was_stored_without_a_term_offers_no_objection() -> None:
    joined = a_matter(REPORT, {A: Capacity.REPORTER}, status=ReportStatus.JOINED)
    assert steps(joined, Capacity.REPORTER) == (["response", "withdrawal"], None)
