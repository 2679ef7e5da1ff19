"""Which docket entries are papers, and of which kind."""

from datetime import date

import pytest

from services.cases.docket.domain.acts import Statement
from services.cases.docket.domain.error_marks import mark_for
from services.cases.docket.domain.lifecycle import RESPONSE_TERM, Action, Capacity
from services.cases.docket.domain.papers import is_paper, paper_kind
from services.cases.docket.domain.procedures import VIOLATION_CASE
from tests.unit.cases.examples import NOW, OFFICER, A, a_deadline, a_matter, an_entry

BOTH = {Capacity.ORGAN, Capacity.RESPONDENT}
RUNNING = [a_deadline(RESPONSE_TERM, 15)]
LETTER = Statement(received_on=date(2026, 9, 30))
MARK = mark_for(a_matter(VIOLATION_CASE, {}, an_entry(Action.RESPONSE, LETTER, A)), 1)


def test_an_entry_that_starts_or_moves_the_respondents_deadline_is_a_paper():
    assert is_paper(an_entry(Action.EXTENSION, by=OFFICER), BOTH, RUNNING)


@pytest.mark.parametrize(
    "deadline",
    [a_deadline("violation.investigation_term", 90), a_deadline(RESPONSE_TERM, 15, met_at=NOW)],
    ids=["the association's", "one that has ended"],
)
def test_a_change_of_another_deadline_makes_no_paper(deadline):
    assert not is_paper(an_entry(Action.EXTENSION, by=OFFICER), BOTH, [deadline])


@pytest.mark.parametrize(
    "action", [Action.DECISION, Action.RECONSIDERATION, Action.DISCONTINUANCE, Action.JOINING]
)
def test_an_entry_that_ends_the_case_is_a_paper(action):
    assert is_paper(an_entry(action, by=OFFICER), BOTH, [])


def test_the_mark_on_a_letter_is_a_paper_but_another_reminder_is_not():
    assert is_paper(an_entry(Action.REMINDER, MARK, OFFICER), BOTH, [])
    assert not is_paper(an_entry(Action.REMINDER), BOTH, [])


def test_an_entry_that_the_respondent_cannot_read_is_no_paper():
    assert not is_paper(an_entry(Action.DISCONTINUANCE, by=OFFICER), {Capacity.ORGAN}, [])


def test_the_respondents_own_entry_is_a_paper_only_if_it_came_by_post():
    assert is_paper(an_entry(Action.RECONSIDERATION_REQUEST, LETTER, A), BOTH, RUNNING)
    assert not is_paper(an_entry(Action.RECONSIDERATION_REQUEST, Statement(), A), BOTH, RUNNING)


@pytest.mark.parametrize(
    ("entry", "kind"),
    [
        (an_entry(Action.SERVICE, by=OFFICER), "service"),
        (an_entry(Action.REMINDER, MARK, OFFICER), "letter-in-error"),
        (an_entry(Action.RECONSIDERATION_REQUEST, LETTER, A), "appeal-receipt"),
        (an_entry(Action.EXTENSION), "succession"),
        (an_entry(Action.EXTENSION, by=OFFICER), "deadline"),
        (an_entry(Action.EXTENSION_REFUSAL, by=OFFICER), "deadline"),
    ],
)
def test_the_kind_of_a_paper(entry, kind):
    assert paper_kind(entry) == kind
