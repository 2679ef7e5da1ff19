"""The deadlines and reminders of a proposal, and the times that each step records.

The example ballot opens on 25 March 2026 and closes at the end of 24 April. Many steps are taken at night, when the
date in Shanghai is not the date in UTC.
"""

from dataclasses import replace
from datetime import date, datetime
from zoneinfo import ZoneInfo

import pytest

from services.amendments.convention.domain.changes import BaseVersion
from services.amendments.proposals.domain.entry import ONE_MEMBER, ChangeWithoutBallot
from services.amendments.proposals.domain.lifecycle import (
    OBJECTION_STAGE,
    STAGES,
    ProposalAction,
    ProposalStatus,
)
from services.amendments.proposals.domain.proposal import (
    CALENDAR,
    DAY_OFF,
    Extension,
    ProjectedStage,
    Proposal,
    VoterRoll,
)
from services.amendments.proposals.domain.tally import Tally
from services.amendments.proposals.errors import ExtensionTooLong
from shared.kernel.actor import Actor, Role, Subject
from shared.kernel.lifecycle import NotAllowedNow
from shared.kernel.ratio import Ratio
from shared.kernel.rulebook import REFERENCE_RULEBOOK as RULES
from shared.kernel.rulebook import Rulebook
from tests.unit.amendments.ballots import MEMBER, NOW, ZONE, a_proposal, an_open_ballot, counted
from tests.unit.amendments.texts import a_text

OFFICER = Subject("https://issuer.test", "ballot officer")
ADOPTED, REJECTED = Tally(4, 3, 1, 0, 3, reached=True), Tally(4, 2, 1, 0, 3, reached=False)
ENTRY = ChangeWithoutBallot(None, ADOPTED, 2, ONE_MEMBER, 1)
CONTESTED = replace(ENTRY, objectors=(MEMBER,), is_contested=True)


def at(month, day, hour=0):
    return datetime(2026, month, day, hour, tzinfo=ZONE)


def opened_at_night(rulebook=RULES):
    """Return a ballot that opens on 26 March and closes at the end of 25 April."""
    ballot = a_proposal(member_id=None)
    ballot.open(VoterRoll(7, 4, ""), rulebook, at(3, 26), ZONE)
    return ballot


def extend(ballot, last_day, now):
    ballot.extend(last_day, "停电", OFFICER, RULES, now=now, zone=ZONE)


@pytest.mark.parametrize(
    ("member_id", "due_at", "version"), [(MEMBER, at(6, 10), 1), (None, at(3, 27), 2)]
)
def test_a_submission_records_its_author_and_counts_from_the_local_date(member_id, due_at, version):
    draft, base, now = a_proposal().draft, BaseVersion(5, a_text(), RULES), at(3, 11, 1)
    new = Proposal.submit("prp_1", OFFICER, member_id, draft, base, RULES, now=now, zone=ZONE)
    assert (new.id, new.proposed_by, new.member_id) == ("prp_1", OFFICER, member_id)
    assert (new.touched, new.base_version, new.version) == (("art_3",), 5, version)
    assert (new.created_at, new.updated_at, new.due_at) == (now, now, due_at)


@pytest.mark.parametrize(
    ("share", "remind_at"),
    [(Ratio(1, 2), at(4, 10, 9)), (Ratio(1, 5), at(4, 1, 9)), (Ratio(2, 3), at(4, 15, 9))],
)
def test_the_first_reminder_follows_the_rulebooks_share_of_the_voting_period(share, remind_at):
    rule = replace(RULES.entries["ballot.reminder_share"], value=share)
    ballot = opened_at_night(Rulebook(2, (*RULES.entries.values(), rule)))
    assert (ballot.opened_at, ballot.updated_at, ballot.version) == (at(3, 26), at(3, 26), 3)
    assert (ballot.due_at, ballot.remind_at) == (at(4, 26), remind_at)


@pytest.mark.parametrize(
    ("tally", "status", "due_at", "promulgate_by", "remind_at"),
    [
        (ADOPTED, ProposalStatus.ADOPTED, at(5, 26), date(2026, 5, 25), at(5, 16, 9)),
        (REJECTED, ProposalStatus.REJECTED, None, None, None),
    ],
)
def test_a_ballot_closes_at_its_deadline_even_if_it_is_counted_days_later(
    tally, status, due_at, promulgate_by, remind_at
):
    ballot = an_open_ballot()
    ballot.close(tally, RULES, at(4, 28, 10), ZONE)
    assert (ballot.closed_at, ballot.updated_at) == (at(4, 25), at(4, 28, 10))
    assert (ballot.status, ballot.tally, ballot.due_at) == (status, tally, due_at)
    assert (ballot.promulgate_by, ballot.remind_at) == (promulgate_by, remind_at)


def test_the_last_day_for_promulgation_is_a_local_date_west_of_greenwich_too():
    zone, ballot = ZoneInfo("America/New_York"), counted(an_open_ballot(), 3)
    ballot.await_promulgation(RULES, at(4, 25, 20), at(4, 25, 20), zone)
    assert ballot.promulgate_by == date(2026, 5, 25)
    ballot.postpone_deadline({date(2026, 5, 25): date(2026, 5, 27)}, at(5, 1), zone)
    assert ballot.promulgate_by == date(2026, 5, 27)


def test_promulgation_ends_the_deadline_and_its_reminders():
    ballot = counted(an_open_ballot(), 3)
    ballot.promulgate(2, at(5, 1))
    assert (ballot.due_at, ballot.remind_at, ballot.updated_at) == (None, None, at(5, 1))


def test_an_overtaken_proposal_has_no_deadline_or_reminder():
    ballot = counted(an_open_ballot(), 3)
    ballot.end(ProposalAction.OVERTAKING, at(5, 1))
    assert (ballot.status, ballot.version) == (ProposalStatus.OVERTAKEN, 5)
    assert (ballot.due_at, ballot.remind_at, ballot.updated_at) == (None, None, at(5, 1))


def test_a_proposal_cannot_be_abandoned_after_its_deadline_even_if_the_timer_is_late():
    with pytest.raises(NotAllowedNow):
        a_proposal().end(ProposalAction.ABANDONMENT, at(6, 9))


def test_extensions_are_recorded_and_apply_from_the_time_they_were_made():
    ballot = an_open_ballot()
    assert ballot.close_in_force_at(at(4, 1)) == at(4, 25)
    for made, last_day in ((1, 26), (2, 27), (3, 28)):
        extend(ballot, date(2026, 4, last_day), at(4, made))
    assert ballot.extensions[0] == Extension(at(4, 27), "停电", OFFICER, at(4, 1))
    closes = [ballot.close_in_force_at(one) for one in (at(3, 31), at(4, 1), at(4, 2), at(4, 9))]
    assert closes == [at(4, 25), at(4, 27), at(4, 28), at(4, 29)]


@pytest.mark.parametrize(
    ("pending", "remind_at"), [(at(4, 9, 9), at(4, 9, 9)), (None, at(4, 27, 9))]
)
def test_a_later_close_keeps_the_pending_reminder_or_schedules_a_new_one(pending, remind_at):
    extended, postponed = (replace(an_open_ballot(), remind_at=pending) for _ in range(2))
    extend(extended, date(2026, 4, 30), at(4, 24, 12))
    postponed.postpone_deadline({date(2026, 4, 24): date(2026, 4, 30)}, at(4, 24, 12), ZONE)
    assert extended.remind_at == postponed.remind_at == remind_at


def test_a_ballot_can_be_extended_until_thirty_days_after_its_first_close():
    assert not a_proposal().can_be_extended(RULES, ZONE)
    assert not counted(an_open_ballot(), 2).can_be_extended(RULES, ZONE)
    ballot = opened_at_night()
    extend(ballot, date(2026, 5, 24), at(4, 1))
    assert ballot.can_be_extended(RULES, ZONE)
    extend(ballot, date(2026, 5, 25), at(4, 1))
    assert not ballot.can_be_extended(RULES, ZONE)
    with pytest.raises(ExtensionTooLong):
        extend(ballot, date(2026, 5, 26), at(4, 1))


@pytest.mark.parametrize(
    ("proposal", "last_day", "changes"),
    [
        (a_proposal(), date(2026, 6, 8), {}),
        (
            an_open_ballot(),
            date(2026, 4, 24),
            {
                "first_close": at(4, 25),
                "extensions": (Extension(at(6, 11), DAY_OFF, CALENDAR, at(4, 2)),),
            },
        ),
        (counted(an_open_ballot(), 3), date(2026, 5, 25), {"promulgate_by": date(2026, 6, 10)}),
    ],
    ids=["gathering", "open", "adopted"],
)
def test_a_day_off_postpones_any_stage_and_is_an_extension_only_of_an_open_ballot(
    proposal, last_day, changes
):
    moved = replace(proposal)
    assert moved.postpone_deadline({last_day: date(2026, 6, 10)}, at(4, 2), ZONE)
    assert moved == replace(
        proposal, due_at=at(6, 11), updated_at=at(4, 2), version=proposal.version + 1, **changes
    )


@pytest.mark.parametrize(
    ("proposal", "day_off", "now"),
    [
        (an_open_ballot(), date(2026, 4, 23), at(4, 2)),
        (an_open_ballot(), date(2026, 4, 24), at(4, 25)),
        (counted(an_open_ballot(), 2), date(2026, 4, 24), at(4, 2)),
    ],
    ids=["another day", "expired", "rejected"],
)
def test_a_day_off_postpones_only_a_running_deadline_on_that_day(proposal, day_off, now):
    moved = replace(proposal)
    assert not moved.postpone_deadline({day_off: date(2026, 4, 27)}, now, ZONE)
    assert moved == proposal


@pytest.mark.parametrize(
    ("entry", "now", "is_taken"),
    [
        (ENTRY, at(3, 25, 23), True),
        (ENTRY, at(3, 26), False),
        (CONTESTED, NOW, False),
        (None, NOW, False),
    ],
)
def test_a_change_without_a_ballot_takes_objections_until_its_deadline(entry, now, is_taken):
    assert replace(a_proposal(member_id=None), entry=entry).takes_objections(now) is is_taken


@pytest.mark.parametrize(
    ("entry", "changes"),
    [
        (ENTRY, {"status": ProposalStatus.ADOPTED, "tally": ADOPTED, "closed_at": at(3, 26)}),
        (CONTESTED, {}),
    ],
)
def test_a_change_is_adopted_at_the_end_of_the_objection_period_unless_contested(entry, changes):
    settled, now = a_proposal(member_id=None), at(3, 27, 10)
    settled.settle(entry, now)
    assert settled == replace(a_proposal(None), entry=entry, updated_at=now, version=3, **changes)


GATHERING, NOTICE, VOTING, PUBLISHING = (
    STAGES[ProposalStatus(status)] for status in ("gathering", "notice", "open", "adopted")
)


@pytest.mark.parametrize(
    ("proposal", "stages"),
    [
        (a_proposal(), [(GATHERING, at(6, 9), (), True)]),
        (
            a_proposal(member_id=None),
            [
                (NOTICE, at(3, 26), (), True),
                (VOTING, at(4, 26), (at(4, 10, 9), at(4, 22, 9), at(4, 25, 9)), False),
            ],
        ),
        (
            replace(a_proposal(member_id=None), entry=ENTRY),
            [(OBJECTION_STAGE, at(3, 26), (), True)],
        ),
        (an_open_ballot(), [(VOTING, at(4, 25), (at(4, 9, 9), at(4, 21, 9), at(4, 24, 9)), True)]),
        (
            counted(an_open_ballot(), 3),
            [(PUBLISHING, at(5, 26), (at(5, 16, 9), at(5, 23, 9)), True)],
        ),
        (counted(an_open_ballot(), 2), []),
    ],
    ids=["gathering", "notice", "objections", "open", "adopted", "rejected"],
)
def test_the_projection_lists_deadlines_and_reminders_up_to_the_count(proposal, stages):
    projected = replace(proposal)
    assert list(projected.projected_stages(RULES, ZONE)) == [ProjectedStage(*s) for s in stages]
    assert projected == proposal


REPRESENTATIVE, SECRETARY = Actor(member_id=MEMBER), Actor(roles=frozenset({Role("secretary")}))


@pytest.mark.parametrize(
    ("stage", "has_begun", "actor", "is_open_to_it", "binds"),
    [
        (VOTING, True, REPRESENTATIVE, True, True),
        (VOTING, True, REPRESENTATIVE, False, False),
        (VOTING, False, REPRESENTATIVE, False, True),
        (VOTING, False, SECRETARY, False, False),
        (PUBLISHING, True, SECRETARY, False, True),
        (PUBLISHING, True, REPRESENTATIVE, True, False),
        (NOTICE, True, SECRETARY, False, False),
    ],
)
def test_a_stage_binds_only_those_who_can_act_in_it(stage, has_begun, actor, is_open_to_it, binds):
    projected = ProjectedStage(stage, NOW, (), has_begun)
    assert projected.binds(actor, is_open_to_it=is_open_to_it) is binds
