"""The lifecycle tables comply with the convention."""

import pytest

from services.cases.docket.domain.lifecycle import Action, Capacity, CaseStatus, Procedure
from services.cases.docket.domain.procedures import PROCEDURES, procedure_of
from services.cases.docket.domain.procedures.assessment import ASSESSMENT
from services.cases.docket.domain.procedures.dispute import DISPUTE
from services.cases.docket.domain.procedures.inspection import INSPECTION
from services.cases.docket.domain.procedures.report import REPORT
from services.cases.docket.domain.procedures.violation_case import VIOLATION_CASE

ORGAN = frozenset({Capacity.ORGAN})


def test_only_parties_and_mediators_see_entries_of_a_dispute() -> None:
    """Art. 21."""
    seen = set().union(*(rule.visible_to for rule in DISPUTE.rules.values()))
    assert seen == {Capacity.PARTY, Capacity.MEDIATOR, Capacity.MEDIATOR_POOL}


def test_reported_unit_and_other_members_see_no_entry_of_a_report() -> None:
    """Art. 22."""
    seen = set().union(*(rule.visible_to for rule in REPORT.rules.values()))
    assert seen.isdisjoint({Capacity.REPORTED, Capacity.RESPONDENT, Capacity.MEMBERS})


def test_other_members_see_an_inspection_but_not_a_members_answer() -> None:
    """Art. 19."""
    assert Capacity.MEMBERS in INSPECTION.rules[Action.OPENING].visible_to

    seen = set().union(*(rule.visible_to for rule in ASSESSMENT.rules.values()))
    assert seen == {Capacity.ORGAN, Capacity.INSPECTED}


def test_only_the_decider_can_decide_a_case() -> None:
    """Art. 23."""
    assert VIOLATION_CASE.rules[Action.DECISION].by == {Capacity.DECIDER}


@pytest.mark.parametrize("procedure", PROCEDURES.values(), ids=lambda p: p.name)
def test_only_final_statuses_have_no_allowed_action(procedure: Procedure) -> None:
    for status in procedure.states:
        assert bool(procedure.allowed(status)) == (not procedure.is_final(status))


def test_allowed_actions_depend_on_the_capacity() -> None:
    assert VIOLATION_CASE.open_to(ORGAN, CaseStatus.DECIDED) == [
        "note",
        "publication",
        "reopening",
        "extension",
    ]
    respondent = frozenset({Capacity.RESPONDENT})
    assert VIOLATION_CASE.open_to(respondent, CaseStatus.DECIDED) == ["reconsideration-request"]


def test_prefix_of_an_id_determines_the_procedure() -> None:
    assert procedure_of("rpt_019a") is REPORT
