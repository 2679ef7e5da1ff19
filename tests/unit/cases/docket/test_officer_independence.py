"""Who may handle a matter, and what follows from a challenge or a recusal (Art. 21 to 23)."""

from dataclasses import replace
from datetime import timedelta
from typing import Any

import pytest

from services.cases.docket import errors
from services.cases.docket.domain import acts, rules
from services.cases.docket.domain.involvement import Involvement
from services.cases.docket.domain.lifecycle import Action, Capacity, CaseStatus
from services.cases.docket.domain.matter import DocketEntry, Matter, Participant
from services.cases.docket.domain.procedures import DISPUTE, REPORT, VIOLATION_CASE
from tests.unit.cases.examples import (
    DECIDER,
    NOW,
    OFFICER,
    A,
    B,
    C,
    a_finding,
    a_matter,
    an_act,
    an_allegation,
    an_entry,
)

ORGAN = frozenset({Capacity.ORGAN})
RESPONDENT = frozenset({Capacity.RESPONDENT})
FOUND = an_entry(Action.FINDINGS, acts.Findings([a_finding()]), OFFICER)
CHALLENGED = an_entry(Action.CHALLENGE, acts.Challenge(Capacity.INVESTIGATOR), C)


def at_hearing(*later: DocketEntry[Any]) -> Matter:
    """Return a case that ``OFFICER`` has investigated, and that has no decider yet."""
    return a_matter(
        VIOLATION_CASE,
        {C: Capacity.RESPONDENT, str(OFFICER): Capacity.INVESTIGATOR},
        an_entry(Action.SERVICE, acts.ServedAllegations([an_allegation()]), OFFICER),
        FOUND,
        *later,
        status=CaseStatus.HEARING,
    )


def assignment(capacity: Capacity, **caller: Any) -> rules.RequestedAction[Any]:
    return replace(an_act(Action.ASSIGNMENT, acts.Assignment(capacity, no_conflict=True)), **caller)


def test_caller_has_only_its_own_current_capacities() -> None:
    participants = [
        Participant(str(OFFICER), Capacity.INVESTIGATOR, NOW, until=NOW),
        Participant(str(DECIDER), Capacity.DECIDER, NOW),
    ]
    case = replace(at_hearing(), participants=participants)

    assert case.capacities_of([str(DECIDER)]) == {Capacity.DECIDER}
    assert not case.capacities_of([str(OFFICER)])


def test_decider_has_had_no_other_capacity_or_part_in_the_case() -> None:
    assert rules.check(at_hearing(), assignment(Capacity.DECIDER), ORGAN)
    with pytest.raises(errors.HasAnotherCapacity):
        rules.check(at_hearing(), assignment(Capacity.DECIDER, subject=OFFICER), ORGAN)

    opened = at_hearing(an_entry(Action.OPENING, by=DECIDER))
    assert rules.check(opened, assignment(Capacity.INVESTIGATOR), ORGAN)
    with pytest.raises(errors.TookPart):
        rules.check(opened, assignment(Capacity.DECIDER), ORGAN)


def test_writing_a_note_does_not_disqualify_a_decider() -> None:
    noted = at_hearing(an_entry(Action.NOTE, by=DECIDER))
    assert rules.check(noted, assignment(Capacity.DECIDER), ORGAN)


def test_reviewer_cannot_be_assigned_before_a_review() -> None:
    with pytest.raises(errors.CapacityNotNeeded):
        rules.check(at_hearing(), assignment(Capacity.REVIEWER), ORGAN)


def test_outsider_can_become_decider_but_not_investigator() -> None:
    assert rules.check(
        at_hearing(), assignment(Capacity.DECIDER, is_from_outside=True), frozenset()
    )
    with pytest.raises(errors.OutsidersOnlyJudge):
        rules.check(
            at_hearing(), assignment(Capacity.INVESTIGATOR, is_from_outside=True), frozenset()
        )


def test_outsider_has_no_other_power_of_the_organ() -> None:
    discontinuance = replace(an_act(Action.DISCONTINUANCE), is_from_outside=True)
    with pytest.raises(errors.WrongCapacity):
        rules.check(at_hearing(), discontinuance, frozenset())


def test_respondent_cannot_become_decider() -> None:
    with pytest.raises(errors.WrongCapacity):
        rules.check(at_hearing(), assignment(Capacity.DECIDER), RESPONDENT)


def test_respondent_sees_an_assignment_only_if_it_replaces_an_officer() -> None:
    case = replace(at_hearing(), visible_to=ORGAN | RESPONDENT)
    first = acts.Assignment(Capacity.INVESTIGATOR, no_conflict=True)
    takeover = replace(first, taken_over_from=OFFICER)

    assert case.readers_of(Action.ASSIGNMENT, first) == ORGAN
    assert case.readers_of(Action.ASSIGNMENT, takeover) == ORGAN | RESPONDENT


def test_respondent_challenges_only_an_assigned_officer_and_only_once() -> None:
    challenge = an_act(Action.CHALLENGE, CHALLENGED.payload, C)
    assert rules.check(at_hearing(), challenge, RESPONDENT)
    with pytest.raises(errors.DoneBefore):
        rules.check(at_hearing(CHALLENGED), challenge, RESPONDENT)

    against_decider = an_act(Action.CHALLENGE, acts.Challenge(Capacity.DECIDER), C)
    with pytest.raises(errors.NothingToChallenge):
        rules.check(at_hearing(CHALLENGED), against_decider, RESPONDENT)


def test_only_an_open_challenge_can_be_rejected() -> None:
    rejection = an_act(Action.REJECTION, acts.Rejection(Capacity.INVESTIGATOR))
    rejected = an_entry(Action.REJECTION, rejection.payload)

    assert rules.check(at_hearing(CHALLENGED), rejection, ORGAN)
    for case in (at_hearing(), at_hearing(CHALLENGED, rejected)):
        with pytest.raises(errors.NothingToChallenge):
            rules.check(case, rejection, ORGAN)


def test_each_party_has_its_own_challenge_of_the_mediator() -> None:
    dispute = a_matter(DISPUTE, {}, an_entry(Action.FILING, by=A), an_entry(Action.CHALLENGE, by=B))

    rules.once_per_unit(dispute, an_act(Action.CHALLENGE, by=A))
    with pytest.raises(errors.DoneBefore):
        rules.once_per_unit(dispute, an_act(Action.CHALLENGE, by=B))


def test_decision_waits_until_the_entries_of_a_recused_officer_are_confirmed() -> None:
    decision = an_act(Action.DECISION, acts.Decision("circular"))
    decider = frozenset({Capacity.DECIDER})
    recused = frozenset({OFFICER})

    with pytest.raises(errors.EntriesUnconfirmed) as refused:
        rules.check(replace(at_hearing(), recused=recused), decision, decider)
    assert refused.value.facts == {"entries": [1, 2]}

    confirmed = at_hearing(an_entry(Action.CONFIRMATION, acts.Confirmation(), DECIDER))
    assert rules.check(replace(confirmed, recused=recused), decision, decider)


@pytest.mark.parametrize(
    ("participant", "is_eligible"),
    [
        (Participant(A, Capacity.PARTY, NOW), True),
        (Participant(str(OFFICER), Capacity.MEDIATOR, NOW), True),
        (Participant(str(OFFICER), Capacity.MEDIATOR, NOW, until=NOW), True),
        (Participant(str(OFFICER), Capacity.MEDIATOR, NOW, until=NOW + timedelta(days=1)), False),
        (Participant(str(OFFICER), Capacity.PARTY, NOW), False),
    ],
    ids=["uninvolved", "current", "replaced", "removed", "another capacity"],
)
def test_former_mediator_can_return_only_after_a_takeover(
    participant: Participant, is_eligible: bool
) -> None:
    takeover = acts.MediatorAssignment(no_conflict=True, taken_over_from=OFFICER)
    dispute = a_matter(DISPUTE, {}, an_entry(Action.ASSIGNMENT, takeover, DECIDER))

    assert rules.may_mediate(replace(dispute, participants=[participant]), OFFICER) is is_eligible


def test_contested_report_is_screened_by_another_officer() -> None:
    screener = Involvement(["screener"], accused=False, accused_in_file=False, was_contested=True)

    assert set(screener.withheld(REPORT, "contested")) == {
        Action.OPENING,
        Action.JOINING,
        Action.REFUSAL,
    }
    assert not replace(screener, held=[]).withheld(REPORT, "contested")
    assert not replace(screener, was_contested=False).withheld(REPORT, REPORT.start)


def test_officer_cannot_respond_for_a_reporter_who_can_sign_in() -> None:
    reporter = replace(OFFICER, sub="reporter")
    report = a_matter(REPORT, {str(reporter): Capacity.INFORMANT})
    response = an_act(Action.RESPONSE)

    rules.speaks_for_reporter(report, replace(response, subject=reporter))
    with pytest.raises(errors.WrongCapacity):
        rules.speaks_for_reporter(report, response)


def test_officer_can_handle_a_case_against_the_reporter_if_a_third_unit_reported_it() -> None:
    rules.handles_no_opposite_case(respondent=A, units={A, C}, handled=[(C, {B, C})])


def test_service_itself_needs_no_capacity() -> None:
    reminder = replace(an_act(Action.REMINDER), subject=None)
    assert rules.check(at_hearing(), reminder, frozenset()) is CaseStatus.HEARING
