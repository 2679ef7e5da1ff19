"""Rules for actions, in addition to the lifecycle tables (Art. 21 to 23)."""

from datetime import date
from typing import Any

import pytest

from services.cases.docket import errors
from services.cases.docket.domain.acts import (
    Decision,
    Extension,
    Finding,
    Findings,
    Reconsideration,
    ServedAllegations,
)
from services.cases.docket.domain.lifecycle import (
    HEARING_TERM,
    RESPONSE_TERM,
    Action,
    Capacity,
    CaseStatus,
    DisputeStatus,
    ReportStatus,
)
from services.cases.docket.domain.matter import Matter
from services.cases.docket.domain.procedures import DISPUTE, REPORT, VIOLATION_CASE
from services.cases.docket.domain.rules import check, handles_no_opposite_case
from shared.kernel.errors import Refusal
from shared.kernel.lifecycle import NotAllowedNow
from tests.unit.cases.examples import DECIDER as DECIDED_BY
from tests.unit.cases.examples import (
    NOW,
    OFFICER,
    TODAY,
    A,
    B,
    C,
    a_deadline,
    a_finding,
    a_matter,
    an_act,
    an_allegation,
    an_entry,
)

DECIDER = frozenset({Capacity.ORGAN, Capacity.DECIDER})


GOOD = a_finding()


def at_hearing(finding: Finding = GOOD, *deadlines: Any, **more: Any) -> Matter:
    """A case at the hearing, with one allegation and its finding. By default, the respondent's deadlines have
    passed.
    """
    over = [
        a_deadline(RESPONSE_TERM, -20, missed_at=NOW),
        a_deadline(HEARING_TERM, -1, missed_at=NOW),
    ]
    return a_matter(
        VIOLATION_CASE,
        {C: Capacity.RESPONDENT},
        an_entry(Action.SERVICE, ServedAllegations([an_allegation()]), OFFICER),
        an_entry(Action.FINDINGS, Findings([finding]), OFFICER),
        *more.get("entries", ()),
        status=CaseStatus.HEARING,
        deadlines=deadlines or over,
    )


def decision(measure: Any, effective_on: date | None = None) -> Any:
    """Return a decision action with this measure."""
    return an_act(Action.DECISION, Decision(measure, effective_on))


@pytest.mark.parametrize("missing", ["breach", "adverse", "verified"])
def test_measure_needs_a_verified_breach_with_an_adverse_effect(missing: str) -> None:
    """Art. 23."""
    matter = at_hearing(a_finding(**{missing: False}))
    with pytest.raises(errors.ConditionMissing):
        check(matter, decision("circular"), DECIDER)
    assert check(matter, decision(None), DECIDER) is CaseStatus.DECIDED


def test_decision_is_possible_only_after_the_respondent_was_heard() -> None:
    """Art. 22."""
    running, answered = a_deadline(HEARING_TERM, 5), a_deadline(HEARING_TERM, 5, met_at=NOW)
    with pytest.raises(errors.NotHeardYet):
        check(at_hearing(GOOD, running), decision("circular"), DECIDER)
    assert check(at_hearing(GOOD, answered), decision("circular"), DECIDER)
    with pytest.raises(errors.HearingTermRuns):
        check(at_hearing(GOOD, answered), decision("cancellation"), DECIDER)


@pytest.mark.parametrize(
    ("measure", "day"), [("cancellation", date(2026, 9, 30)), ("circular", date(2026, 10, 2))]
)
def test_only_a_cancellation_can_have_an_effective_date_and_not_in_the_past(
    measure: str, day: date
) -> None:
    with pytest.raises(errors.EffectTooEarly):
        check(at_hearing(), decision(measure, day), DECIDER)
    assert check(at_hearing(), decision("cancellation", TODAY), DECIDER)


def test_each_allegation_needs_a_finding() -> None:
    """Art. 22."""
    investigator = frozenset({Capacity.INVESTIGATOR})
    with pytest.raises(errors.FindingsIncomplete) as refused:
        check(at_hearing(), an_act(Action.FINDINGS, Findings([])), investigator)
    assert refused.value.facts == {"allegations": [1]}


def test_capacity_is_checked_before_status() -> None:
    matter = at_hearing()
    with pytest.raises(errors.WrongCapacity):
        check(matter, an_act(Action.PUBLICATION), frozenset({Capacity.RESPONDENT}))
    with pytest.raises(NotAllowedNow):
        check(matter, an_act(Action.PUBLICATION), DECIDER)


@pytest.mark.parametrize(
    ("measure", "payload", "refusal"),
    [
        ("circular", ("replaced",), errors.HeavierOutcome),
        (None, ("annulled",), errors.HeavierOutcome),
        ("cancellation", ("annulled",), errors.MembershipUnclear),
        (
            "cancellation",
            ("confirmed", "never_ceased"),
            errors.MembershipUnclear,
        ),
        (
            "cancellation",
            ("replaced", "readmitted"),
            errors.MembershipUnclear,
        ),
        (
            "circular",
            ("annulled", "never_ceased"),
            errors.MembershipUnclear,
        ),
    ],
)
def test_reconsideration_with_an_invalid_outcome_is_refused(
    measure: Any, payload: Any, refusal: type[Refusal]
) -> None:
    """Art. 23."""
    matter = a_matter(
        VIOLATION_CASE,
        {C: Capacity.RESPONDENT},
        an_entry(Action.DECISION, Decision(measure), OFFICER),
        status=CaseStatus.RECONSIDERATION,
    )
    asked = an_act(Action.RECONSIDERATION, Reconsideration(*payload))
    with pytest.raises(refusal):
        check(matter, asked, frozenset({Capacity.REVIEWER}))


def test_reporter_can_object_once_and_before_the_deadline() -> None:
    """Art. 22."""
    reporter, objection = frozenset({Capacity.REPORTER}), an_act(Action.OBJECTION, by=A)

    def refused_report(days: int, *entries: Any) -> Matter:
        deadline = a_deadline("violation.objection_term", days)
        people = {A: Capacity.REPORTER}
        return a_matter(REPORT, people, *entries, status=ReportStatus.REFUSED, deadlines=[deadline])

    assert check(refused_report(1), objection, reporter) is ReportStatus.CONTESTED
    with pytest.raises(errors.TermOver):
        check(refused_report(0), objection, reporter)
    with pytest.raises(errors.DoneBefore):
        check(refused_report(1, an_entry(Action.OBJECTION, by=A)), objection, reporter)


MEDIATION_TERM = "dispute.mediation_term"


def extend_in_mediation(term: str, until: date) -> Any:
    """Check a party's extension of ``term`` (Art. 21). Only the mediation term is running, until 10 October."""
    people = {A: Capacity.PARTY, B: Capacity.PARTY}
    deadlines = [a_deadline(MEDIATION_TERM, 9)]
    matter = a_matter(DISPUTE, people, status=DisputeStatus.MEDIATION, deadlines=deadlines)
    extension = an_act(Action.EXTENSION, Extension(term, until), A)
    return check(matter, extension, frozenset({Capacity.PARTY}))


def test_a_running_deadline_can_be_extended_to_a_later_day() -> None:
    assert extend_in_mediation(MEDIATION_TERM, date(2026, 10, 11)) is DisputeStatus.MEDIATION


def test_a_deadline_cannot_be_extended_to_its_current_day() -> None:
    with pytest.raises(errors.DeadlineNotRunning):
        extend_in_mediation(MEDIATION_TERM, date(2026, 10, 10))


def test_a_deadline_that_is_not_running_cannot_be_extended() -> None:
    with pytest.raises(errors.DeadlineNotRunning):
        extend_in_mediation("dispute.answer_term", date(2026, 12, 1))


def test_officer_cannot_handle_two_opposite_cases() -> None:
    against_c_by_a = (C, {A, C})
    with pytest.raises(errors.CrossReport):
        handles_no_opposite_case(A, {A, C}, [against_c_by_a])
    handles_no_opposite_case(C, {A, C}, [against_c_by_a])
    handles_no_opposite_case(A, {A, B}, [against_c_by_a])


@pytest.mark.parametrize("action", [Action.OPENING, Action.SERVICE, Action.PUBLICATION])
def test_officer_who_opened_served_or_published_a_case_cannot_decide_it(action: Action) -> None:
    """Art. 22, 23."""
    mine = at_hearing(entries=[an_entry(action, by=DECIDED_BY)])
    with pytest.raises(errors.TookPart):
        check(mine, decision(None), DECIDER)
    organ = frozenset({Capacity.ORGAN})
    with pytest.raises(errors.TookPart):
        check(mine, an_act(Action.DISCONTINUANCE), organ)
    assert check(at_hearing(), an_act(Action.DISCONTINUANCE), organ) is CaseStatus.DECIDED


def annul_a_decision_without_a_measure(*, breach: bool) -> Any:
    """Check a reviewer's annulment (Art. 22). ``breach`` is whether the only finding names a breach."""
    matter = a_matter(
        VIOLATION_CASE,
        {C: Capacity.RESPONDENT},
        an_entry(Action.SERVICE, ServedAllegations([an_allegation()])),
        an_entry(Action.FINDINGS, Findings([a_finding(breach=breach, adverse=False)])),
        an_entry(Action.DECISION, Decision(None), OFFICER),
        status=CaseStatus.RECONSIDERATION,
    )
    annulment = an_act(Action.RECONSIDERATION, Reconsideration("annulled"))
    return check(matter, annulment, frozenset({Capacity.REVIEWER}))


def test_a_finding_of_a_breach_can_be_annulled_even_without_a_measure() -> None:
    assert annul_a_decision_without_a_measure(breach=True) is CaseStatus.DECIDED


def test_a_decision_without_a_breach_or_a_measure_cannot_be_annulled() -> None:
    """The annulment would change nothing, which ``HeavierOutcome`` also reports."""
    with pytest.raises(errors.HeavierOutcome):
        annul_a_decision_without_a_measure(breach=False)
