"""Finding a proposal's rivals, waiting for them, and the effective dates that an officer can choose (Art. 27, 31)."""

from dataclasses import replace
from datetime import date, datetime, timedelta

import pytest

from services.amendments.convention.domain.changes import BaseVersion, ReplaceProvision
from services.amendments.proposals.domain import precedence
from services.amendments.proposals.domain.entry import ONE_MEMBER, ChangeWithoutBallot, Meeting
from services.amendments.proposals.domain.proposal import Proposal, VoterRoll
from services.amendments.proposals.domain.rebasing import Amendment
from services.amendments.proposals.domain.tally import Tally
from shared.kernel.ratio import Ratio
from shared.kernel.rulebook import REFERENCE_RULEBOOK, TWO_PERSON_RULE, Rulebook
from tests.unit.amendments.ballots import NOW, ZONE, a_proposal, an_open_ballot, counted
from tests.unit.amendments.texts import a_text, provision, wording

TODAY = date(2026, 3, 10)
DAY = timedelta(days=1)
END_OF_JUNE = datetime(2026, 7, 1, tzinfo=ZONE)
MEETING = Meeting(TODAY, 20, 3, 1, "成员大会")


def base_with(paragraphs: str) -> BaseVersion:
    """Return a convention of one article, which has a paragraph for each character."""
    article = provision("art_1", None, wording("\n".join(paragraphs)))
    return BaseVersion(1, replace(a_text(), provisions=(article,)), REFERENCE_RULEBOOK)


BASE = base_with("甲乙丙")


def rewording(paragraphs: str) -> Amendment:
    change = ReplaceProvision("art_1", wording("\n".join(paragraphs)))
    return Amendment(replace(a_proposal().draft, changes=(change,)), BASE.text)


def adopted(votes: int) -> Proposal:
    return replace(counted(an_open_ballot(units=votes), votes), id=f"prp_{votes}")


def called() -> Proposal:
    return a_proposal(member_id=None)


def without_ballot(meeting: Meeting | None) -> Proposal:
    entry = ChangeWithoutBallot(
        meeting, Tally.of(24, {}, Ratio(2, 3)), officers=2, share=ONE_MEMBER, needed=1
    )
    return replace(called(), entry=entry)


def test_rivals_are_the_other_proposals_that_change_the_same_paragraph() -> None:
    running = [adopted(5), adopted(4), adopted(3)]
    first, second, third = running
    amendments = {
        first.id: rewording("丁乙丙"),
        second.id: rewording("戊乙丙"),
        third.id: rewording("甲乙己"),
    }

    assert precedence.rivals_among(first, running, amendments, BASE) == [second]
    assert precedence.rivals_among(third, running, amendments, BASE) == []
    assert precedence.rivals_of_unsubmitted(rewording("甲乙庚"), running, amendments, BASE) == [
        third
    ]


def test_only_the_weakest_adopted_proposal_yields_if_three_conflict_together() -> None:
    """Each proposal deletes one of the three paragraphs, and an article cannot be empty."""
    running = [adopted(3), adopted(4), adopted(5)]
    third, second, first = running
    amendments = {
        first.id: rewording("乙丙"),
        second.id: rewording("甲丙"),
        third.id: rewording("甲乙"),
    }

    assert precedence.rivals_among(third, running, amendments, BASE) == [first, second]
    assert precedence.rivals_among(second, running, amendments, BASE) == []

    undecided = replace(called(), id=third.id)
    assert precedence.rivals_among(undecided, [first, second], amendments, BASE) == []


def test_proposal_that_no_longer_fits_the_text_has_no_rivals() -> None:
    running = [adopted(5), adopted(4)]
    first, outdated = running
    amendments = {first.id: rewording("丁乙丙"), outdated.id: rewording("甲乙戊")}

    assert precedence.rivals_among(outdated, running, amendments, base_with("甲乙己")) == []


def test_ballot_waits_for_the_adopted_rival_with_the_most_votes() -> None:
    assert precedence.blocking_rival(called(), [adopted(1), adopted(2)], NOW) == adopted(2)
    assert precedence.blocking_rival(called(), [adopted(1)], NOW) == adopted(1)


def test_ballot_waits_for_a_rival_that_has_closed_but_is_not_counted_yet() -> None:
    rival = replace(an_open_ballot(), due_at=NOW + DAY)

    assert precedence.blocking_rival(called(), [rival], NOW) is None
    assert precedence.blocking_rival(called(), [rival], NOW + DAY) == rival


@pytest.mark.parametrize("meeting", [MEETING, None])
def test_change_without_a_ballot_gives_way_to_a_ballot_but_not_to_another_such_change(
    meeting: Meeting | None,
) -> None:
    assert precedence.gives_way(without_ballot(meeting), called())
    assert not precedence.gives_way(without_ballot(meeting), without_ballot(MEETING))


def test_only_a_misprint_correction_gives_way_to_a_proposal_that_gathers_supporters() -> None:
    assert precedence.gives_way(without_ballot(meeting=None), a_proposal())
    assert not precedence.gives_way(without_ballot(MEETING), a_proposal())


def test_postponed_ballot_drops_its_roll() -> None:
    proposal = replace(called(), roll=VoterRoll(7, 4, "d" * 64))
    expected = replace(
        proposal, roll=None, due_at=END_OF_JUNE, updated_at=NOW + DAY, version=proposal.version + 1
    )

    precedence.postpone_stage(proposal, END_OF_JUNE, NOW + DAY, ZONE)

    assert proposal == expected


@pytest.mark.parametrize("until", [END_OF_JUNE, datetime(2026, 6, 30, 1, tzinfo=ZONE)])
def test_postponed_promulgation_keeps_its_roll_and_gets_a_new_last_day(until: datetime) -> None:
    proposal = adopted(4)

    precedence.postpone_stage(proposal, until, NOW, ZONE)

    assert proposal.promulgate_by == date(2026, 6, 30)
    assert proposal.roll == adopted(4).roll


def test_postponed_step_depends_on_the_stage() -> None:
    assert precedence.postponed_step(called()) == "ballot"
    assert precedence.postponed_step(without_ballot(MEETING)) == "objections"
    assert precedence.postponed_step(adopted(4)) == "promulgation"


@pytest.mark.parametrize(("voted", "effective"), [(TODAY + DAY, TODAY + DAY), (TODAY - DAY, TODAY)])
def test_voted_effective_date_is_binding_but_not_retroactive(voted: date, effective: date) -> None:
    proposal = adopted(4)
    proposal.draft = replace(proposal.draft, in_force_on=voted)

    assert precedence.effective_date_range(proposal, TODAY, REFERENCE_RULEBOOK) == (
        effective,
        effective,
    )


@pytest.mark.parametrize(
    ("officers", "promulgate_by", "latest"),
    [
        (2, date(2026, 3, 20), date(2026, 3, 21)),
        (2, date(2026, 3, 1), TODAY),
        (1, date(2026, 3, 20), date(2027, 3, 10)),
        (1, date(2027, 6, 1), date(2027, 6, 2)),
    ],
)
def test_officer_can_delay_an_amendment_only_without_two_person_approval(
    officers: int, promulgate_by: date, latest: date
) -> None:
    entries = dict(REFERENCE_RULEBOOK.entries)
    entries[TWO_PERSON_RULE] = replace(entries[TWO_PERSON_RULE], value=Ratio(officers, 2))
    rulebook = Rulebook(2, tuple(entries.values()))
    proposal = replace(adopted(4), promulgate_by=promulgate_by)

    assert precedence.effective_date_range(proposal, TODAY, rulebook) == (TODAY, latest)
