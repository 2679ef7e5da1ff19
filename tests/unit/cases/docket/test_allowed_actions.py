"""Edge cases of a matter's allowed actions and suggested next action."""

import pytest

from services.cases.docket.domain.allowed_actions import ActionEvaluator
from services.cases.docket.domain.lifecycle import Capacity, ReportStatus
from services.cases.docket.domain.matter import Matter
from services.cases.docket.domain.procedures import INSPECTION, REPORT
from tests.unit.cases.examples import NOW, OFFICER, A, a_deadline, a_matter


def steps(matter: Matter, capacity: Capacity) -> tuple[list[str], str | None]:
    asked = ActionEvaluator(
        matter,
        frozenset({capacity}),
        NOW,
        OFFICER,
        A if capacity is Capacity.REPORTER else None,
        today=NOW.date(),
    )
    return asked.possible(), asked.next_among(asked.possible())


@pytest.mark.parametrize(("days", "next_action"), [(1, None), (0, "closure")])
def test_closure_is_the_next_action_after_the_inspection_deadline(
    days: int, next_action: str | None
) -> None:
    matter = a_matter(INSPECTION, {}, deadlines=[a_deadline("inspection.answer_term", days)])
    assert steps(matter, Capacity.ORGAN) == (["closure"], next_action)


def test_anonymous_report_offers_no_question_to_the_reporter() -> None:
    tip = a_matter(REPORT, {A: Capacity.REPORTED})
    assert steps(tip, Capacity.ORGAN) == (["opening", "joining", "refusal"], "opening")


def test_report_without_an_objection_deadline_offers_no_objection() -> None:
    joined = a_matter(REPORT, {A: Capacity.REPORTER}, status=ReportStatus.JOINED)
    assert steps(joined, Capacity.REPORTER) == (["response", "withdrawal"], None)
