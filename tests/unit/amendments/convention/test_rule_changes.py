"""Changes of the rulebook by ballots and by interpretations (Art. 27, 30)."""

import pytest

from services.amendments.convention.domain.rules import (
    ALL_ENTRIES,
    SetRule,
    apply_rule_changes,
    check_articles,
    check_minimum_periods,
    entries_for_text,
)
from services.amendments.convention.errors import ChangesNotApplicable, TermTooShort
from shared.kernel.ratio import Ratio
from shared.kernel.rulebook import MIN_TERM_DAYS, REFERENCE_RULEBOOK
from shared.kernel.time_limits import Term

ADOPTION = SetRule("amendment.adoption", Ratio(3, 4))
INITIATIVE = SetRule("amendment.initiative", Ratio(1, 10))


def test_a_changed_ratio_results_in_a_new_version_of_the_rulebook() -> None:
    changed = apply_rule_changes(REFERENCE_RULEBOOK, [ADOPTION], ALL_ENTRIES)
    assert (changed.version, changed.ratio("amendment.adoption")) == (2, Ratio(3, 4))
    assert changed.basis("amendment.adoption").article == "27"
    assert list(changed.entries) == list(REFERENCE_RULEBOOK.entries)
    assert apply_rule_changes(REFERENCE_RULEBOOK, [INITIATIVE], ALL_ENTRIES) is REFERENCE_RULEBOOK


def test_annex_majority_follows_amendment_majority_until_set_separately() -> None:
    """Art. 29 names no majority for annexes."""
    changed = apply_rule_changes(REFERENCE_RULEBOOK, [ADOPTION], ALL_ENTRIES)
    assert changed.ratio("annex.adoption") == Ratio(3, 4)
    own = apply_rule_changes(
        REFERENCE_RULEBOOK, [SetRule("annex.adoption", Ratio(1, 2))], ALL_ENTRIES
    )
    assert apply_rule_changes(own, [ADOPTION], ALL_ENTRIES).ratio("annex.adoption") == Ratio(1, 2)


@pytest.mark.parametrize(
    ("rules", "reason", "pointer"),
    [
        ([SetRule("no.such", Ratio(1, 2))], "unknown", "/rule_changes/0/key"),
        ([ADOPTION, ADOPTION], "twice", "/rule_changes/1/key"),
        ([SetRule("amendment.adoption", Term(days=3))], "value", "/rule_changes/0/value"),
        (
            [SetRule("amendment.adoption", Ratio(2, 3, of="votes"))],
            "value",
            "/rule_changes/0/value",
        ),
        ([SetRule("ballot.voting_term", Ratio(1, 2))], "value", "/rule_changes/0/value"),
        ([SetRule("ballot.voting_term", Term())], "value", "/rule_changes/0/value"),
        ([SetRule("ballot.voting_term", Term(days=9_999))], "value", "/rule_changes/0/value"),
    ],
)
def test_unknown_repeated_and_impossible_changes_are_refused(
    rules: list[SetRule], reason: str, pointer: str
) -> None:
    with pytest.raises(ChangesNotApplicable) as refusal:
        apply_rule_changes(REFERENCE_RULEBOOK, rules, ALL_ENTRIES)
    assert refusal.value.errors == [{"pointer": pointer, "code": reason}]


def test_the_organ_can_change_only_house_rules() -> None:
    """For example, it cannot shorten the voting period or lower a majority (Art. 30)."""
    house = SetRule("inspection.answer_term", Term(days=20))
    assert apply_rule_changes(REFERENCE_RULEBOOK, [house], {"house"}).term(house.key) == Term(
        days=20
    )
    for rule in (ADOPTION, SetRule("ballot.voting_term", Term(days=1))):
        with pytest.raises(ChangesNotApplicable):
            apply_rule_changes(REFERENCE_RULEBOOK, [rule], {"house"})


def test_an_article_and_all_rules_based_on_it_must_change_together() -> None:
    """Otherwise, the text and the rulebook could name different majorities (Art. 27)."""
    check_articles(REFERENCE_RULEBOOK, [ADOPTION, INITIATIVE], ["art_27"])
    check_articles(REFERENCE_RULEBOOK, [], ["art_5", "art_2"])
    for rules, touched in (([ADOPTION], ["art_27"]), ([], ["art_27_1"]), ([ADOPTION], ["art_5"])):
        with pytest.raises(ChangesNotApplicable):
            check_articles(REFERENCE_RULEBOOK, rules, touched)


def test_time_limits_that_protect_units_have_a_minimum() -> None:
    """A month counts as 30 days. The minimums bind only the organ, and the reference rulebook satisfies them
    (Art. 30).
    """
    for key, days in MIN_TERM_DAYS.items():
        entry = REFERENCE_RULEBOOK.entries[key]
        assert (entry.given_by, REFERENCE_RULEBOOK.term(key)) == ("house", entry.value)
        check_minimum_periods([SetRule(key, Term(days=days)), SetRule(key, Term(months=6))])
        with pytest.raises(TermTooShort) as refusal:
            check_minimum_periods(
                [SetRule("bulletin.period", Term(days=1)), SetRule(key, Term(days - 1))]
            )
        assert refusal.value.facts == {"shortest_days": days}


def rule_bases(named: dict[str, str], last: int, *more: str) -> dict[str, tuple[str, str]]:
    articles = {*(str(number) for number in range(1, last + 1)), *more}
    entries = entries_for_text(REFERENCE_RULEBOOK, named, articles, are_stated=True)
    return {entry.key: (entry.article, entry.given_by) for entry in entries}


def test_a_rule_that_the_text_states_changes_only_with_its_article() -> None:
    found = rule_bases(
        {"dispute.answer_term": "3", "organ.four_eyes": "2", "bulletin.period": "9"}, 5
    )
    assert found["dispute.answer_term"] == ("3", "text")
    assert found["organ.four_eyes"] == ("2", "house")
    assert found["bulletin.period"] == ("", "house")


@pytest.mark.parametrize("last", [5, 30, 40])
def test_rules_of_a_different_text_cite_no_reference_articles(last: int) -> None:
    found = rule_bases({}, last)
    assert {article for article, _ in found.values()} == {""}
    assert found["amendment.adoption"] == ("", "members")


def test_text_numbered_like_the_reference_keeps_the_article_citations() -> None:
    found = rule_bases({}, 31, "9-1", "901")
    assert found == {key: (e.article, e.given_by) for key, e in REFERENCE_RULEBOOK.entries.items()}
