"""A proposal and its ballot, from the submission to the promulgation (Art. 27, 29)."""

from datetime import UTC, date, datetime, timedelta
from zoneinfo import ZoneInfo

import pytest
from hypothesis import given
from hypothesis import strategies as st

from services.amendments.proposals.domain.lifecycle import ProposalAction, ProposalStatus
from services.amendments.proposals.domain.proposal import Involvement, Proposal, VoterRoll
from services.amendments.proposals.domain.tally import Tally
from services.amendments.proposals.domain.vote import Choice
from services.amendments.proposals.errors import (
    ExtensionNotLater,
    ExtensionTooLong,
    NotTheOrgansProposal,
    NotYourProposal,
    ProposerExtends,
    ProposerPromulgates,
    VoterExtends,
    VotingClosed,
    VotingNotOpen,
)
from shared.kernel.actor import Subject
from shared.kernel.lifecycle import NotAllowedNow
from shared.kernel.ratio import Ratio
from shared.kernel.rulebook import REFERENCE_RULEBOOK
from tests.unit.amendments.ballots import MEMBER, NOW, ZONE, a_proposal, an_open_ballot, counted


def test_only_a_members_proposal_needs_supporters() -> None:
    """The ballot on a proposal of the organ is called at once (Art. 27)."""
    organs, members = a_proposal(member_id=None), a_proposal()
    assert (organs.status, members.status) == (ProposalStatus.NOTICE, ProposalStatus.GATHERING)
    assert organs.rule.basis.rule == "amendment.adoption"
    assert members.rule.ratio == Ratio(1, 10)


def test_proposal_without_enough_supporters_lapses_at_its_deadline() -> None:
    proposal = a_proposal()
    assert proposal.due_at == datetime(2026, 6, 8, 16, tzinfo=UTC)
    assert proposal.status_at(proposal.due_at) is ProposalStatus.LAPSED
    proposal.end(ProposalAction.LAPSE, proposal.due_at)
    assert proposal.status is ProposalStatus.LAPSED


def test_only_the_organs_proposal_can_be_withdrawn_and_only_before_the_ballot_opens() -> None:
    organs = a_proposal(member_id=None)
    organs.end(ProposalAction.WITHDRAWAL, NOW)
    assert organs.status is ProposalStatus.WITHDRAWN
    with pytest.raises(NotTheOrgansProposal):
        a_proposal().end(ProposalAction.WITHDRAWAL, NOW)
    with pytest.raises(NotAllowedNow):
        an_open_ballot(member_id=None).end(ProposalAction.WITHDRAWAL, NOW)


def test_votes_are_accepted_from_the_opening_until_the_close() -> None:
    ballot = an_open_ballot()
    assert ballot.opened_at is not None
    assert ballot.due_at is not None
    ballot.check_takes_votes(ballot.opened_at)
    ballot.check_takes_votes(ballot.due_at - timedelta(microseconds=1))
    with pytest.raises(VotingClosed):
        ballot.check_takes_votes(ballot.due_at)
    with pytest.raises(VotingNotOpen):
        a_proposal(member_id=None).check_takes_votes(NOW)


@given(st.integers(1, 5_000), st.data())
def test_two_thirds_of_all_units_on_the_roll_must_agree(units: int, data: st.DataObject) -> None:
    """An abstention or a missing vote does not count as consent (Art. 27)."""
    consenting = data.draw(st.integers(0, units))
    abstaining = data.draw(st.integers(0, units - consenting))
    votes = {Choice.FOR: consenting, Choice.ABSTAIN: abstaining}
    tally = Tally.of(units, votes, Ratio(2, 3))
    assert tally.reached == (3 * consenting >= 2 * units)
    assert tally.reached == (consenting >= tally.needed)


def test_the_result_depends_on_all_units_on_the_roll_including_those_that_left() -> None:
    """Otherwise, the organ could change a result by ending a membership."""
    assert not Tally.of(4, {Choice.FOR: 2, Choice.AGAINST: 1}, Ratio(2, 3)).reached
    assert Tally.of(15, {Choice.FOR: 10}, Ratio(2, 3)).reached


def test_only_an_adopted_proposal_can_be_promulgated() -> None:
    adopted, rejected = counted(an_open_ballot(), 3), counted(an_open_ballot(), 2)
    assert (adopted.status, adopted.promulgate_by) == (ProposalStatus.ADOPTED, date(2026, 5, 25))
    adopted.promulgate(2, NOW)
    assert (adopted.status, adopted.convention_version) == (ProposalStatus.PROMULGATED, 2)
    with pytest.raises(NotAllowedNow):
        rejected.promulgate(2, NOW)


def extend(ballot: Proposal, day: date) -> None:
    by = Subject("https://issuer.test", "ballot officer")
    ballot.extend(day, "停电", by, REFERENCE_RULEBOOK, now=NOW, zone=ZONE)


def test_an_extension_must_end_later_than_the_ballot() -> None:
    ballot, last_day = an_open_ballot(), date(2026, 4, 24)

    with pytest.raises(ExtensionNotLater):
        extend(ballot, last_day)


def test_each_extension_moves_the_close_and_is_recorded_with_its_reason() -> None:
    ballot = an_open_ballot()

    extend(ballot, date(2026, 4, 27))
    extend(ballot, date(2026, 5, 24))

    assert ballot.due_at == datetime(2026, 5, 24, 16, tzinfo=UTC)  # midnight in Shanghai
    assert [extension.reason for extension in ballot.extensions] == ["停电"] * 2


def test_all_extensions_together_end_at_most_30_days_after_the_first_close() -> None:
    ballot = an_open_ballot()  # closes on 24 April
    extend(ballot, date(2026, 4, 27))
    extend(ballot, date(2026, 5, 24))

    with pytest.raises(ExtensionTooLong) as refusal:
        extend(ballot, date(2127, 1, 1))

    assert refusal.value.facts == {"latest_on": "2026-05-24"}


def test_an_officer_who_proposed_or_voted_cannot_extend_or_promulgate() -> None:
    Involvement(proposed=False).check_may_extend()
    Involvement(proposed=False, voted=True).check_may_promulgate()
    with pytest.raises(ProposerExtends):
        Involvement(proposed=True).check_may_extend()
    with pytest.raises(VoterExtends):
        Involvement(proposed=False, voted=True).check_may_extend()
    with pytest.raises(ProposerPromulgates):
        Involvement(proposed=True).check_may_promulgate()


def test_a_ballot_follows_the_rulebook_that_was_in_force_when_it_was_called() -> None:
    ballot = an_open_ballot()
    assert isinstance(ballot, Proposal)
    assert ballot.rule.basis.rulebook_version == REFERENCE_RULEBOOK.version
    assert ballot.roll == VoterRoll(7, 4, "d" * 64)
    assert ZoneInfo("Asia/Shanghai") == ZONE


def test_a_proposal_belongs_only_to_the_member_that_submitted_it():
    a_proposal().check_made_by(MEMBER)
    with pytest.raises(NotYourProposal):
        a_proposal().check_made_by("mem_2")


@pytest.mark.parametrize(
    ("votes", "tally"),
    [
        ({}, Tally(10, 0, 0, 0, 7, reached=False)),
        (
            {Choice.FOR: 7, Choice.AGAINST: 2, Choice.ABSTAIN: 1},
            Tally(10, 7, 2, 1, 7, reached=True),
        ),
    ],
)
def test_a_tally_counts_each_choice_separately(votes, tally):
    assert Tally.of(10, votes, Ratio(2, 3)) == tally
