"""Which docket entries can be marked as entered in error."""

import pytest

from services.cases.docket.domain.acts import Statement
from services.cases.docket.domain.error_marks import mark_for
from services.cases.docket.domain.lifecycle import Action
from services.cases.docket.domain.procedures import VIOLATION_CASE
from services.cases.docket.errors import DoneBefore, NotARecordedLetter
from tests.unit.cases.examples import TODAY, A, a_matter, an_entry

SERVICE = an_entry(Action.SERVICE)
OWN_STATEMENT = an_entry(Action.RESPONSE, Statement(), A)
LETTER = an_entry(Action.RESPONSE, Statement(received_on=TODAY), A)


@pytest.mark.parametrize("number", [-1, 0, 1, 2, 4])
def test_only_a_recorded_letter_can_be_marked(number):
    case = a_matter(VIOLATION_CASE, {}, SERVICE, OWN_STATEMENT, LETTER)
    with pytest.raises(NotARecordedLetter):
        mark_for(case, number)


def test_each_letter_is_marked_once():
    mark = mark_for(a_matter(VIOLATION_CASE, {}, LETTER), 1)
    case = a_matter(VIOLATION_CASE, {}, LETTER, LETTER, an_entry(Action.REMINDER, mark))

    assert mark_for(case, 2).letter_in_error == 2
    with pytest.raises(DoneBefore):
        mark_for(case, 1)
