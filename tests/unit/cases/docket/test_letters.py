"""Whether a member's letter came in time."""

from dataclasses import replace
from datetime import timedelta

import pytest

from services.cases.docket.domain.letters import came_in_time
from services.cases.docket.domain.lifecycle import HEARING_TERM, RESPONSE_TERM, Action, Capacity
from services.cases.docket.domain.procedures import VIOLATION_CASE
from services.cases.docket.errors import ReceiptOutOfRange
from shared.kernel.rulebook import REFERENCE_RULEBOOK
from tests.support.postgres import ZONE
from tests.unit.cases.examples import NOW, TODAY, A, a_deadline, a_matter, an_entry

CASE = a_matter(
    VIOLATION_CASE,
    {A: Capacity.RESPONDENT},
    an_entry(Action.SERVICE),
    replace(an_entry(Action.FINDINGS), entered_at=NOW + timedelta(days=20)),
    deadlines=[a_deadline(RESPONSE_TERM, 15), a_deadline(HEARING_TERM, 30)],
)


def is_in_time(day):
    received_on, today = TODAY + timedelta(day), TODAY + timedelta(40)
    return came_in_time(CASE, Action.RESPONSE, received_on, REFERENCE_RULEBOOK, today, ZONE)


def test_a_letter_answers_the_last_step_up_to_its_day_of_receipt():
    assert [day for day in range(41) if not is_in_time(day)] == [*range(16, 20), *range(31, 41)]


@pytest.mark.parametrize("day", [-1, 41])
def test_a_letter_arrives_between_the_first_step_and_today(day):
    with pytest.raises(ReceiptOutOfRange):
        is_in_time(day)
