"""Visibility of docket entries, and recipients of notices."""

from dataclasses import replace

from services.cases.docket.domain.acts import NOTHING, Due
from services.cases.docket.domain.lifecycle import Action, Capacity
from services.cases.docket.domain.procedures import REPORT, VIOLATION_CASE
from tests.unit.cases.examples import NOW, OFFICER, A, C, a_matter

CASE = a_matter(VIOLATION_CASE, {C: Capacity.RESPONDENT, str(OFFICER): Capacity.INVESTIGATOR})


def test_respondent_sees_no_entry_before_the_allegations_are_served() -> None:
    """Art. 22."""
    assert CASE.readers_of(Action.SESSION, NOTHING) == {Capacity.ORGAN}
    served = CASE.readers_of(Action.SERVICE, NOTHING)
    assert served == {Capacity.ORGAN, Capacity.RESPONDENT}
    assert replace(CASE, visible_to=served).readers_of(Action.SESSION, NOTHING) == served


def test_authority_sees_only_missed_deadlines_of_the_organ() -> None:
    """Art. 24."""
    report = a_matter(REPORT, {A: Capacity.REPORTER})
    screening = Due("violation.screening_term")
    assert Capacity.AUTHORITY in report.readers_of(Action.MISSED, screening)
    response = Due("violation.response_term")
    assert Capacity.AUTHORITY not in CASE.readers_of(Action.MISSED, response)


def test_units_that_see_an_entry_get_a_notice_except_its_author() -> None:
    readers = {Capacity.ORGAN, Capacity.RESPONDENT}
    assert CASE.recipients_of(readers, None) == [C]
    assert CASE.recipients_of(readers, C) == []
    left = replace(CASE.participants[0], until=NOW)
    assert replace(CASE, participants=[left]).recipients_of(readers, None) == []
