"""Which deadlines await their paper, and how long a restart gives."""

from datetime import date, datetime

import pytest

from services.cases.docket.domain.delivery import awaiting, restart_of
from services.cases.docket.domain.lifecycle import INVESTIGATION_TERM, RESPONSE_TERM, Action
from services.cases.docket.domain.procedures import VIOLATION_CASE
from shared.kernel.rulebook import REFERENCE_RULEBOOK
from tests.support.postgres import ZONE
from tests.unit.cases.examples import OFFICER, TODAY, a_deadline, a_matter, an_entry


def test_only_the_respondents_deadline_awaits_a_paper_until_the_end_of_the_fifth_day():
    started = [a_deadline(INVESTIGATION_TERM, 90), a_deadline(RESPONSE_TERM, 15)]

    investigation, response = awaiting(an_entry(Action.REOPENING, by=OFFICER), started, ZONE)

    assert not investigation.awaits_paper
    assert response.hold_at == datetime(2026, 10, 7, tzinfo=ZONE)


def test_a_deadline_that_is_only_moved_awaits_no_new_paper():
    moved = [a_deadline(RESPONSE_TERM, 30)]

    assert awaiting(an_entry(Action.EXTENSION, by=OFFICER), moved, ZONE) == moved


@pytest.mark.parametrize(("days_left", "day"), [(-20, 16), (14, 16), (25, 26)])
def test_a_restart_gives_the_full_time_and_never_shortens_it(days_left, day):
    deadline = a_deadline(RESPONSE_TERM, days_left, awaited_paper=3)
    case = a_matter(VIOLATION_CASE, {}, deadlines=[deadline])

    restart = restart_of(case, deadline, "post", REFERENCE_RULEBOOK, TODAY)

    assert restart.due_on == date(2026, 10, day)
