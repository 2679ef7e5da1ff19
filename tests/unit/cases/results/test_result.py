"""Published results and statistics (Art. 22, 24)."""

from typing import Any

import pytest

from services.cases.docket.domain.acts import (
    Decision,
    Due,
    Findings,
    Reconsideration,
    ServedAllegations,
)
from services.cases.docket.domain.lifecycle import Action, Capacity
from services.cases.docket.domain.outcome import outcome_of
from services.cases.docket.domain.procedures import VIOLATION_CASE
from services.cases.results.domain.editions import default_summary
from services.cases.results.domain.statistics import ResultForStatistics, statistics
from tests.unit.cases.examples import OFFICER, C, a_finding, a_matter, an_allegation, an_entry

SERVICE = an_entry(Action.SERVICE, ServedAllegations([an_allegation()]), OFFICER)


@pytest.mark.parametrize(
    ("breach", "measure", "review", "shown", "is_named"),
    [
        (True, "circular", None, "circular", True),
        (True, None, None, None, True),
        (False, None, None, None, False),
        (True, "cancellation", "confirmed", "cancellation", True),
        (True, "cancellation", "replaced", "circular", True),
        (True, "circular", "annulled", None, False),
    ],
)
def test_result_names_the_unit_only_if_a_breach_was_established(
    breach: bool, measure: Any, review: Any, shown: str | None, is_named: bool
) -> None:
    entries = [
        SERVICE,
        an_entry(Action.FINDINGS, Findings([a_finding(breach=breach)]), OFFICER),
        an_entry(Action.MISSED, Due("violation.response_term")),
        an_entry(Action.MISSED, Due("violation.investigation_term")),
        an_entry(Action.DECISION, Decision(measure), OFFICER),
        *([an_entry(Action.RECONSIDERATION, Reconsideration(review), OFFICER)] if review else []),
    ]
    outcome = outcome_of(a_matter(VIOLATION_CASE, {C: Capacity.RESPONDENT}, *entries))
    assert (outcome.measure, outcome.member_id) == (shown, C if is_named else None)
    assert (outcome.provisions, outcome.missed_deadlines) == (["art_13"], 1)


def test_a_result_names_only_the_provisions_that_were_infringed() -> None:
    alleged = [an_allegation(1, "art_7"), an_allegation(2, "art_8")]
    findings = [a_finding(n, breach=n == 1) for n in (1, 2)]
    entries = [
        an_entry(Action.SERVICE, ServedAllegations(alleged), OFFICER),
        an_entry(Action.FINDINGS, Findings(findings), OFFICER),
        an_entry(Action.DECISION, Decision("circular"), OFFICER),
    ]
    outcome = outcome_of(a_matter(VIOLATION_CASE, {C: Capacity.RESPONDENT}, *entries))
    assert outcome.provisions == ["art_7"]


def test_single_cancellation_does_not_change_public_statistics() -> None:
    """Art. 23: the public must not learn why a unit left."""
    circulars = [ResultForStatistics(2025, "circular", ["art_13"], 40, 0)] * 6
    cancelled = ResultForStatistics(2025, "cancellation", ["art_9"], 95, 1)
    public = statistics([*circulars, cancelled], hide_small=True)
    assert public == statistics(circulars, hide_small=True)
    assert public["outcomes"] == [{"year": 2025, "measure": "circular", "count": 6}]
    members = statistics([*circulars, cancelled], hide_small=False)
    assert {"year": 2025, "measure": "cancellation", "count": 1} in members["outcomes"]


@pytest.mark.parametrize(
    ("text", "summary"),
    [
        ("经查，违反第十三条。", "经查，违反第十三条。"),
        (f"经查，违反第十三条。{'细节' * 150}", "经查，违反第十三条。"),
        (f"Art. 13 was infringed. The unit {'x' * 300}", "Art. 13 was infringed."),
        ("The " + "infringement " * 30, f"The{' infringement' * 15}…"),
        ("字" * 300, f"{'字' * 199}…"),
    ],
)
def test_a_long_text_is_summarised_by_its_first_sentences(text: str, summary: str) -> None:
    assert default_summary(text) == summary
