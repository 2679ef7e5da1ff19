"""Concurrent proposals: which changes merge, which conflict, and which proposal takes precedence (Art. 27)."""

from dataclasses import replace
from datetime import timedelta

import pytest

from services.amendments.convention.domain.changes import InsertProvision, RepealProvision
from services.amendments.convention.domain.rules import SetRule
from services.amendments.proposals.domain.lifecycle import ProposalStatus
from services.amendments.proposals.domain.merging import merge_paragraphs
from services.amendments.proposals.domain.precedence import blocking_rival
from services.amendments.proposals.domain.proposal import Proposal
from services.amendments.proposals.domain.rebasing import Amendment
from services.amendments.proposals.domain.tally import Tally
from shared.kernel.ratio import Ratio
from tests.support.amendments.drafts import BASE, NEW_WORDING, a_draft
from tests.unit.amendments.ballots import NOW, a_proposal


@pytest.mark.parametrize(
    ("ours", "theirs", "both"),
    [
        ("A b", "a B", "A B"),
        ("a b c", "a b d", "a b c d"),
        ("A B", "a x b", "A x B"),
        ("A b", "b", None),
        ("a b c", "c a b", None),
        ("a", "b", None),
    ],
)
def test_changes_to_different_paragraphs_are_merged(
    ours: str, theirs: str, both: str | None
) -> None:
    found = merge_paragraphs("a\nb", ours.replace(" ", "\n"), theirs.replace(" ", "\n"))
    assert found == (both and both.replace(" ", "\n"))


@pytest.mark.parametrize(
    "other", [RepealProvision("ch_1"), InsertProvision("art_2-1", NEW_WORDING, "ch_2")]
)
def test_new_article_conflicts_with_chapter_repeal_or_same_id_in_another_chapter(
    other: RepealProvision | InsertProvision,
) -> None:
    new = Amendment(a_draft(InsertProvision("art_2-1", NEW_WORDING)), BASE.text)
    assert new.collides(Amendment(a_draft(other), BASE.text), BASE)


def test_rule_set_by_two_proposals_conflicts_only_if_one_changes_its_value() -> None:
    key = "amendment.adoption"
    same, higher = (
        Amendment(a_draft(rules=(SetRule(key, value),)), BASE.text)
        for value in (BASE.rulebook.ratio(key), Ratio(3, 4))
    )
    assert (same.collides(same, BASE), same.collides(higher, BASE)) == (False, True)


def proposal_with(status: str, votes: int = 0, day: int = 0) -> Proposal:
    return replace(
        a_proposal(),
        status=ProposalStatus(status),
        tally=Tally(61, votes, 0, 0, 41, reached=True) if votes else None,
        created_at=NOW + timedelta(days=day),
    )


@pytest.mark.parametrize(
    ("later", "first"),
    [
        (proposal_with("adopted", 47), proposal_with("adopted", 58, day=1)),
        (proposal_with("adopted", 47, day=1), proposal_with("adopted", 47)),
        (proposal_with("adopted", 58), proposal_with("open")),
        (proposal_with("notice"), proposal_with("adopted", 47)),
        (proposal_with("adopted"), proposal_with("notice")),
        (proposal_with("adopted"), proposal_with("gathering")),
    ],
)
def test_exactly_one_of_two_conflicting_proposals_takes_precedence(
    later: Proposal, first: Proposal
) -> None:
    assert (blocking_rival(later, [first], NOW), blocking_rival(first, [later], NOW)) == (
        first,
        None,
    )
