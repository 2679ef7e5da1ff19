"""The current findings and measure of a case, derived from its docket entries (Art. 22, 23)."""

from dataclasses import replace

import pytest

from services.cases.docket.domain.acts import (
    ActionInput,
    Decision,
    Discontinuance,
    Finding,
    Findings,
    Reconsideration,
    ServedAllegations,
)
from services.cases.docket.domain.current_decision import CaseStanding, standing_of
from tests.unit.cases.examples import a_finding, an_allegation

SERVED = ServedAllegations([an_allegation(1, "art_13"), an_allegation(2, "art_14")])
BOTH = {1: "art_13", 2: "art_14"}


def findings_after(*later: ActionInput) -> CaseStanding:
    """Return the case's current findings after two breaches were found in entry 2, followed by the ``later``
    entries.
    """
    return standing_of(enumerate([SERVED, Findings([a_finding(1), a_finding(2)]), *later], 1))


def review_with_findings(*findings: Finding) -> Reconsideration:
    return Reconsideration("replaced", findings=findings)


@pytest.mark.parametrize(
    ("review", "breaches", "measure"),
    [
        (Reconsideration("confirmed"), BOTH, "cancellation"),
        (Reconsideration("replaced"), BOTH, "circular"),
        (Reconsideration("annulled"), {}, None),
        (Reconsideration("replaced", measure="none"), BOTH, None),
        (review_with_findings(a_finding(1, breach=False)), {2: "art_14"}, "cancellation"),
        (
            review_with_findings(a_finding(1, breach=False), a_finding(2, adverse=False)),
            {2: "art_14"},
            None,
        ),
    ],
)
def test_measure_remains_while_a_finding_supports_it_unless_review_replaces_it(
    review: Reconsideration, breaches: dict[int, str], measure: str | None
) -> None:
    stands = findings_after(Decision("cancellation"), review)
    assert (stands.breaches, stands.measure) == (breaches, measure)
    assert stands.imposed_in == (3 if measure == "cancellation" else 4)


def test_changed_provision_counts_as_an_addition_and_persists_in_later_findings() -> None:
    before, other = (
        findings_after(Decision("circular")),
        review_with_findings(replace(a_finding(1), provision="art_9")),
    )
    stands = before.after(other)
    assert (stands.adds_to(before), stands.is_heavier_than(before)) == (True, False)
    assert stands.after(review_with_findings(a_finding(1))).applied == [("art_14", 1), ("art_9", 1)]


def test_a_case_that_ends_without_a_decision_has_no_findings() -> None:
    stands = findings_after(Discontinuance())
    assert (stands.found, stands.applied) == ([], [("art_13", 1), ("art_14", 1)])
