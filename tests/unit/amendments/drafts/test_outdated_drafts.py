"""A draft that was written for an earlier version is brought onto the latest one (Art. 27)."""

from random import Random

from services.amendments.convention.domain.changes import (
    BaseVersion,
    InsertProvision,
    ProposalContent,
    RepealProvision,
    ReplaceProvision,
)
from services.amendments.convention.domain.provision import ConventionText
from services.amendments.convention.domain.rules import SetRule
from services.amendments.drafts.domain import RebasedDraft, rebase_draft
from shared.kernel.rulebook import REFERENCE_RULEBOOK
from shared.kernel.time_limits import Term
from tests.support.amendments.drafts import BASE, NEW_WORDING, a_draft
from tests.support.amendments.paragraphs import Paragraphs, articles_of, random_words
from tests.unit.amendments.texts import provision, wording

VOTING_TERM = "ballot.voting_term"


def amended(base: BaseVersion, draft: ProposalContent) -> BaseVersion:
    return BaseVersion(base.number + 1, *base.with_changes(draft))


def voting_for(days: int) -> ProposalContent:
    return a_draft(rules=(SetRule(VOTING_TERM, Term(days=days)),))


def test_a_rule_that_the_author_left_alone_gets_its_current_value() -> None:
    rebased = rebase_draft(voting_for(30), BASE, amended(BASE, voting_for(20)))

    assert (rebased.content, rebased.conflicts) == (voting_for(20), ())


def test_a_rule_that_both_changed_conflicts_and_gets_its_current_value() -> None:
    rebased = rebase_draft(voting_for(45), BASE, amended(BASE, voting_for(20)))

    assert (rebased.content, rebased.conflicts) == (voting_for(20), (VOTING_TERM,))


def test_a_rule_that_only_the_author_changed_keeps_the_authors_value() -> None:
    latest = amended(BASE, a_draft(RepealProvision("art_1")))

    assert rebase_draft(voting_for(45), BASE, latest).content == voting_for(45)


def test_a_repeal_conflicts_with_a_later_change_to_an_item() -> None:
    latest = amended(BASE, a_draft(ReplaceProvision("art_2_1", NEW_WORDING)))

    assert rebase_draft(a_draft(RepealProvision("art_2")), BASE, latest).conflicts == ("art_2",)


def test_a_new_article_without_a_text_yet_gets_the_next_free_number() -> None:
    latest = amended(BASE, a_draft(InsertProvision("art_1-1", NEW_WORDING)))

    rebased = rebase_draft(a_draft(InsertProvision("art_1-1", {})), BASE, latest)

    assert rebased.content.changes == (InsertProvision("art_1-2", {}),)


def test_a_renumbered_article_does_not_follow_another_into_the_next_chapter() -> None:
    latest = amended(BASE, a_draft(InsertProvision("art_2-1", NEW_WORDING, "ch_2")))

    rebased = rebase_draft(a_draft(InsertProvision("art_2-1", NEW_WORDING)), BASE, latest)

    assert rebased.content.changes == (InsertProvision("art_2-2", NEW_WORDING, "ch_1"),)


def draft_of(paragraphs: Paragraphs, edits: Paragraphs) -> ProposalContent:
    texts = articles_of(paragraphs | edits)
    changed = sorted({article for article, _ in edits})
    return a_draft(*(ReplaceProvision(article, wording(texts[article])) for article in changed))


def test_nothing_that_the_author_did_not_touch_differs_from_the_latest_version() -> None:
    spots = [(f"art_{article}", index) for article in (1, 2, 3) for index in range(4)]
    for seed in range(200):
        random = Random(seed)
        written_for = {spot: random_words(random) for spot in spots}
        articles = (provision(id, None, wording(zh)) for id, zh in articles_of(written_for).items())
        origin = BaseVersion(
            1, ConventionText(tuple(articles), wording("公约")), REFERENCE_RULEBOOK
        )
        own = {
            spot: f"{written_for[spot]}我" for spot in random.sample(spots, random.randint(1, 3))
        }
        latest, current = origin, written_for
        for _ in range(random.randint(1, 3)):
            edits = {spot: f"{current[spot]}改" for spot in random.sample(spots, 2)}
            latest, current = amended(latest, draft_of(current, edits)), current | edits

        rebased = rebase_draft(draft_of(written_for, own), origin, latest)

        conflicts = {spot[0] for spot in own if current[spot] != written_for[spot]}
        merged = {spot: current[spot] if spot[0] in conflicts else own[spot] for spot in own}
        assert rebased == RebasedDraft(draft_of(current, merged), tuple(sorted(conflicts))), seed
