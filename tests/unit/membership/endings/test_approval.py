"""Recording and approving a registrar's termination: its dates, its notifications and the actions on it."""

from dataclasses import replace
from datetime import date, datetime

import pytest

from services.membership.applications.errors import ReasonsMissing
from services.membership.endings.domain.confirming import (
    EndingApproval,
    EndingStatus,
    actions_on,
    confirm,
    object_to,
    reverse,
    status_of,
    was_contested,
    withdraw_reversal,
)
from services.membership.endings.domain.entering import (
    RegisteredAct,
    apply_house_rules,
    dissolve,
    merge,
    retract,
    withdraw_in_writing,
)
from services.membership.endings.errors import (
    AlreadyObjected,
    DecidedInCase,
    EndingDayTooEarly,
    HasWithdrawn,
    NothingToConfirm,
)
from services.membership.members.errors import SecondRegistrarNeeded
from services.membership.register.domain.facts import (
    EndingAnnounced,
    EndingContested,
    EndingNotified,
    EndingRetracted,
    EndingStage,
)
from services.membership.register.domain.period import (
    AccessionBasis,
    AnnouncedEnding,
    Ending,
    EndingObjection,
    EndingOutcome,
    EndingReversal,
)
from services.membership.register.errors import NoWithdrawalPending
from shared.kernel.ratio import Ratio
from shared.kernel.rulebook import REFERENCE_RULEBOOK, Rulebook, RuleDefinition
from shared.kernel.time_limits import CalendarOverrides, Term, WaitingPeriod
from tests.unit.membership.examples import (
    AT_ONCE,
    NOW,
    OTHER_REGISTRAR,
    REGISTRAR,
    SHANGHAI,
    another_member,
    member,
    moment,
)

TEN_DAYS = WaitingPeriod(Term(days=10))
ACT = RegisteredAct("2026-118", None, REGISTRAR, objection_term=TEN_DAYS)
APPROVAL = EndingApproval(OTHER_REGISTRAR, None, has_four_eyes=True, objection_term=TEN_DAYS)
WITH_REASONS = replace(APPROVAL, reasons="已核实。")
OBJECTION, REVERSAL = (
    EndingObjection("mem_1", "我单位仍在经营。"),
    EndingReversal("2026-119", REGISTRAR),
)


def march(day):
    return date(2026, 3, day)


def at(day, hour=0):
    return datetime(2026, 3, day, hour, tzinfo=SHANGHAI)


def dissolving(act=ACT):
    """Return a member whose dissolution was recorded on 10 March, by default for 21 March."""
    unit = member()
    dissolve(unit, "end_1", act, None, [], moment())
    return unit


def dissolved():
    return dissolving(RegisteredAct("2026-118"))


ENTERED = AnnouncedEnding(
    "end_1",
    Ending.DISSOLVED,
    at(21),
    march(21),
    NOW,
    dissolved_on=march(21),
    evidence="2026-118",
    entered_by=REGISTRAR,
)
APPROVED = replace(ENTERED, confirmed_by=OTHER_REGISTRAR)


@pytest.mark.parametrize(("officers", "approver"), [(2, None), (1, REGISTRAR)])
def test_the_rulebook_sets_the_objection_period_and_whether_one_registrar_suffices(
    officers, approver
):
    changed = (
        RuleDefinition("organ.four_eyes", Ratio(officers, 2), "18", "house"),
        RuleDefinition("ending.objection_term", Term(days=3), "28", "house"),
        RuleDefinition("holidays.CN", Term(days=1), "22", "house"),
    )
    days = CalendarOverrides(off=frozenset({march(13)}))
    rulebook = Rulebook(2, (*REFERENCE_RULEBOOK.entries.values(), *changed), (), days)
    act = apply_house_rules(replace(ACT, confirmed_by=OTHER_REGISTRAR), rulebook)
    term = WaitingPeriod(Term(days=3), ("CN",), days)
    assert act == RegisteredAct("2026-118", None, REGISTRAR, approver, term)


@pytest.mark.parametrize(
    ("approver", "stage"), [(None, EndingStage.ENTERED), (REGISTRAR, EndingStage.CONFIRMED)]
)
def test_the_unit_is_notified_of_a_recorded_termination(approver, stage):
    facts = dissolve(member(), "end_1", replace(ACT, confirmed_by=approver), None, [], moment())
    assert facts == (
        EndingNotified(replace(ENTERED, confirmed_by=approver), stage),
        EndingAnnounced(Ending.DISSOLVED, march(21)),
    )


@pytest.mark.parametrize(
    ("requested", "day"), [(None, 26), (march(10), 26), (march(25), 26), (march(27), 27)]
)
def test_a_written_withdrawal_takes_effect_no_earlier_than_after_the_notice_period(requested, day):
    unit, act = member(), replace(ACT, effective_on=requested)
    withdraw_in_writing(unit, "end_1", act, WaitingPeriod(Term(days=15)), moment())
    expected = replace(ENTERED, kind=Ending.WITHDRAWN, dissolved_on=None)
    assert unit.pending == [replace(expected, effective_on=march(day), effective_at=at(day))]


def test_a_written_withdrawal_cannot_be_backdated():
    with pytest.raises(EndingDayTooEarly):
        withdraw_in_writing(
            member(), "end_1", replace(ACT, effective_on=march(9)), AT_ONCE, moment()
        )


def test_a_registrar_can_neither_replace_nor_retract_the_units_own_withdrawal():
    unit = dissolving()
    unit.announce_withdrawal("end_2", march(20), AT_ONCE, moment())
    with pytest.raises(HasWithdrawn):
        withdraw_in_writing(unit, "end_3", ACT, AT_ONCE, moment())
    with pytest.raises(NoWithdrawalPending):
        retract(unit, Ending.WITHDRAWN, moment(), by_registrar=True)
    facts = retract(unit, Ending.WITHDRAWN, moment(), by_registrar=False)
    assert facts == (EndingRetracted(Ending.WITHDRAWN, march(20)),)


def test_a_registrar_can_retract_a_recorded_termination():
    assert retract(dissolving(), Ending.DISSOLVED, moment(), by_registrar=True) == (
        EndingRetracted(Ending.DISSOLVED, march(21)),
        EndingNotified(ENTERED, EndingStage.CALLED_OFF),
    )


def test_the_unit_is_notified_when_its_withdrawal_of_the_same_day_is_retracted():
    unit = member()
    unit.announce_withdrawal("end_1", None, AT_ONCE, moment())
    ended = unit.periods[0].ended
    facts = retract(unit, Ending.WITHDRAWN, moment(), by_registrar=False)
    assert facts[-1] == EndingNotified(ended, EndingStage.REVERSED)


def test_a_timely_approval_is_notified_only_if_it_gives_reasons():
    unit, expected = dissolving(), replace(APPROVED, reasons="已核实。")
    facts = confirm(unit, "end_1", WITH_REASONS, moment(at(20, 23)))
    assert (facts, unit.pending) == ((EndingNotified(expected, EndingStage.CONFIRMED),), [expected])


@pytest.mark.parametrize(
    ("term", "effective_on", "effective_at"),
    [
        (WaitingPeriod(Term(days=7)), march(29), at(29)),
        (AT_ONCE, march(21), at(21, 10)),
    ],
)
def test_an_approval_on_the_announced_date_restarts_the_objection_period(
    term, effective_on, effective_at
):
    approval = replace(APPROVAL, objection_term=term)
    told, _ = confirm(dissolving(), "end_1", approval, moment(at(21, 10)))
    expected = replace(APPROVED, effective_on=effective_on, effective_at=effective_at)
    assert told == EndingNotified(expected, EndingStage.CONFIRMED)


def test_a_termination_is_approved_once_and_only_by_its_id():
    unit = dissolving()
    with pytest.raises(NothingToConfirm):
        confirm(unit, "end_2", APPROVAL, moment())
    confirm(unit, "end_1", APPROVAL, moment())
    with pytest.raises(NothingToConfirm):
        confirm(unit, "end_1", APPROVAL, moment())


def reversing():
    unit = dissolved()
    reverse(unit, "end_1", REVERSAL, moment(), has_four_eyes=True)
    return unit


@pytest.mark.parametrize("build", [dissolving, reversing])
def test_the_author_can_approve_only_without_two_person_approval(build):
    unit, own = build(), replace(APPROVAL, by=REGISTRAR)
    with pytest.raises(SecondRegistrarNeeded):
        confirm(unit, "end_1", own, moment())
    confirm(unit, "end_1", replace(own, has_four_eyes=False), moment())
    assert unit != build()


def test_each_unit_can_object_once_and_its_objection_revokes_the_approval():
    unit, other = (
        dissolving(replace(ACT, confirmed_by=REGISTRAR)),
        EndingObjection("mem_2", "有误。"),
    )
    facts = object_to(unit, "end_1", OBJECTION, moment())
    assert facts == (EndingContested(replace(ENTERED, objections=(OBJECTION,)), OBJECTION),)
    with pytest.raises(AlreadyObjected):
        object_to(unit, "end_1", OBJECTION, moment())
    object_to(unit, "end_1", other, moment())
    assert unit.pending == [replace(ENTERED, objections=(OBJECTION, other))]


def test_recording_a_contested_termination_again_still_needs_an_approval_with_reasons():
    unit, again = dissolving(), replace(ACT, effective_on=march(30), confirmed_by=REGISTRAR)
    object_to(unit, "end_1", OBJECTION, moment())
    retract(unit, Ending.DISSOLVED, moment(), by_registrar=True)
    merge(unit, another_member(), "end_2", again, [], moment())
    assert unit.due_at is None
    with pytest.raises(ReasonsMissing):
        confirm(unit, "end_2", APPROVAL, moment())
    confirm(unit, "end_2", WITH_REASONS, moment())
    assert unit.due_at == at(30)


def test_an_objection_does_not_count_in_a_later_membership():
    unit = dissolving()
    object_to(unit, "end_1", OBJECTION, moment())
    unit.announce_withdrawal("end_2", None, AT_ONCE, moment(at(11), 2))
    assert was_contested(unit)
    unit.accede("per_2", AccessionBasis.APPLICATION, moment(at(12), 3))
    assert not was_contested(unit)


def test_a_reversal_takes_effect_when_another_registrar_approves_it():
    unit = reversing()
    ended = replace(dissolved().periods[0].ended, reversal=REVERSAL)
    assert (unit.periods[0].ended, unit.version) == (ended, dissolved().version + 1)
    facts = confirm(unit, "end_1", APPROVAL, moment())
    assert (unit.is_member, facts[-1]) == (True, EndingNotified(ended, EndingStage.REVERSED))


def test_a_reversal_without_two_person_approval_is_notified_with_its_evidence():
    *_, told = reverse(dissolved(), "end_1", REVERSAL, moment(), has_four_eyes=False)
    assert told.ending.reversal == REVERSAL


def test_withdrawing_a_reversal_leaves_the_termination_in_effect():
    unit = reversing()
    withdraw_reversal(unit, "end_1")
    assert unit == replace(dissolved(), version=dissolved().version + 2)


@pytest.mark.parametrize(
    ("build", "ending_id"), [(member, "end_1"), (dissolved, "end_1"), (reversing, "end_2")]
)
def test_only_a_pending_reversal_can_be_approved_or_withdrawn(build, ending_id):
    with pytest.raises(NothingToConfirm):
        confirm(build(), ending_id, APPROVAL, moment())
    with pytest.raises(NothingToConfirm):
        withdraw_reversal(build(), ending_id)


@pytest.mark.parametrize(
    ("ending", "outcome", "is_in_effect", "status"),
    [
        (ENTERED, None, False, "awaits_confirmation"),
        (APPROVED, None, False, "announced"),
        (APPROVED, None, True, "in_effect"),
        (ENTERED, EndingOutcome.RETRACTED, False, "called_off"),
    ],
)
def test_the_status_follows_the_approval_and_the_outcome(ending, outcome, is_in_effect, status):
    assert status_of(ending, outcome, is_in_effect=is_in_effect) == status


@pytest.mark.parametrize(
    ("status", "member_id", "allowed"),
    [
        ("awaits_confirmation", "mem_2", ["objection"]),
        ("announced", "mem_2", ["objection"]),
        ("awaits_confirmation", "mem_1", []),
        ("in_effect", "mem_2", []),
        ("called_off", "mem_2", []),
    ],
)
def test_a_unit_is_offered_one_objection_to_a_pending_termination(status, member_id, allowed):
    ending = replace(ENTERED, objections=(OBJECTION,))
    actions = actions_on(ending, EndingStatus(status), REGISTRAR, member_id, has_four_eyes=True)
    assert actions == (allowed, {})


REVERSING = replace(APPROVED, reversal=EndingReversal("2026-119", OTHER_REGISTRAR))
NEEDS_SECOND = {"confirmation": SecondRegistrarNeeded}


@pytest.mark.parametrize(
    ("ending", "status", "by", "allowed", "withheld"),
    [
        (ENTERED, "awaits_confirmation", OTHER_REGISTRAR, ["confirmation"], {}),
        (ENTERED, "awaits_confirmation", REGISTRAR, [], NEEDS_SECOND),
        (APPROVED, "announced", REGISTRAR, [], {}),
        (ENTERED, "called_off", OTHER_REGISTRAR, [], {}),
        (APPROVED, "in_effect", REGISTRAR, ["reversal"], {}),
        (
            replace(APPROVED, kind=Ending.CANCELLED),
            "in_effect",
            REGISTRAR,
            [],
            {"reversal": DecidedInCase},
        ),
        (REVERSING, "in_effect", REGISTRAR, ["confirmation", "reversal-retraction"], {}),
        (REVERSING, "in_effect", OTHER_REGISTRAR, ["reversal-retraction"], NEEDS_SECOND),
    ],
)
def test_a_registrar_is_offered_neither_their_own_approval_nor_the_reversal_of_an_expulsion(
    ending, status, by, allowed, withheld
):
    actions, errors = actions_on(ending, EndingStatus(status), by, None, has_four_eyes=True)
    assert (actions, {name: type(error) for name, error in errors.items()}) == (allowed, withheld)
