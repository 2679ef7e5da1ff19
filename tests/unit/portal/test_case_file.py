"""The progress line and the next step of a violation case."""

import pytest

from services.portal.client.cases.violation_cases import Case, CaseEntry
from services.portal.views.cases.case_file import CaseFile

NOW = "2027-05-06T09:00:00Z"
SERVED = ("opening", "service")


def case_file(status, actions, running=(), officers=(), **fields):
    """Build a case in which the visitor is ``me``. ``officers`` holds pairs of a capacity and an account."""
    unnamed = dict.fromkeys(("legal_name_zh", "legal_name_en", "member_id", "until"))
    case = {
        **dict.fromkeys(("title", "next_action", "words_wait", "reports", "source_id", "case_id")),
        "id": "cas_1",
        "version": 1,
        "status": status,
        "allowed_actions": [],
        "created_at": NOW,
        "participants": [
            {**unnamed, "capacity": capacity, "since": NOW, "subject": {"sub": sub}}
            for capacity, sub in officers
        ],
        "deadlines": [
            {"rule": f"violation.{name}_term", "due_on": "2027-06-01", "status": "running"}
            for name in running
        ],
        **fields,
    }
    blank = dict.fromkeys(("capacity", "member_id", "subject", "text"))
    docket = [
        CaseEntry(**blank, number=number, action=action, entered_at=NOW, details={}, documents=[])
        for number, action in enumerate(actions, 1)
    ]
    return CaseFile(Case.model_validate(case), docket, "me")


@pytest.mark.parametrize(
    ("status", "actions", "running", "line"),
    [
        ("investigation", SERVED, (), "Opening [Inquiry] Hearing Decision Result"),
        ("hearing", SERVED, ("hearing",), "Opening Inquiry [Hearing] Decision Result"),
        ("hearing", SERVED, (), "Opening Inquiry Hearing [Decision] Result"),
        ("reconsideration", SERVED, (), "Opening Inquiry Hearing Decision [Appeal] Result"),
        ("decided", ("reconsideration",), (), "Opening Inquiry Hearing Decision Appeal [Result]"),
        ("decided", ("discontinuance",), (), "Opening Closure [Result]"),
        ("published", SERVED, (), "Opening Inquiry Hearing Decision Result"),
        ("discontinued", (), (), "Opening Closure"),
        ("joined", (), (), "Opening Merger"),
    ],
)
def test_progress_line_marks_the_current_stage(status, actions, running, line):
    stages = case_file(status, actions, running).stages
    assert (
        " ".join(f"[{s.label}]" if s.state == "current" else str(s.label) for s in stages) == line
    )


@pytest.mark.parametrize(
    ("status", "actions", "running", "step"),
    [
        ("investigation", ("opening",), (), "service"),
        ("investigation", SERVED, ("response",), "response"),
        ("investigation", SERVED, (), "findings"),
        ("hearing", SERVED, (), "assignment"),
        ("hearing", ("service",), (), "decision"),
        ("decided", SERVED, ("reconsideration",), "publication"),
    ],
)
def test_next_step_is_named_for_a_visitor_who_cannot_take_it(status, actions, running, step):
    found = case_file(status, actions, running, [("investigator", "colleague")]).next_step
    assert (found.name, found.action) == (step, None)


def test_a_suspended_or_finished_case_has_no_next_step():
    assert case_file("investigation", SERVED, waits_until="2027-07-01").next_step is None
    assert case_file("published", SERVED).next_step is None


@pytest.mark.parametrize(
    ("investigator", "capacities"), [("colleague", ["investigator", "decider"]), ("me", [])]
)
def test_an_officer_is_not_offered_a_second_capacity(investigator, capacities):
    file = case_file("hearing", SERVED, officers=[("investigator", investigator)])
    assert file.assignable == capacities
