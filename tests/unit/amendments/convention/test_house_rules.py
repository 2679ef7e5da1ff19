"""How changes to house rules (set by the organ without a ballot) are displayed, and when they can take effect."""

from dataclasses import replace
from datetime import date

import pytest

from services.amendments.convention.domain.changes import ReplaceProvision, apply_text_changes
from services.amendments.convention.domain.house_rules import (
    TWO_PERSON_RULE,
    changes_between,
    changes_of_import,
    earliest_effective_date,
    with_two_person_approval,
)
from services.amendments.convention.domain.rules import SetRule, apply_rule_changes
from services.amendments.convention.domain.version import Version
from shared.kernel.pending import RequestedChange
from shared.kernel.ratio import Ratio
from shared.kernel.rulebook import REFERENCE_RULEBOOK, Rulebook, Sector
from shared.kernel.text import Text
from shared.kernel.time_limits import Term
from tests.unit.amendments.texts import a_text, wording

TODAY = date(2026, 3, 10)
TERM = "dispute.answer_term"


def changed(rulebook: Rulebook, key: str, value: Ratio | Term) -> Rulebook:
    entries = {**rulebook.entries, key: replace(rulebook.entries[key], value=value)}
    return Rulebook(rulebook.version + 1, tuple(entries.values()), rulebook.sectors)


TWO = changed(REFERENCE_RULEBOOK, TWO_PERSON_RULE, Ratio(2, 2))
ONE = changed(TWO, TWO_PERSON_RULE, Ratio(1, 2))


@pytest.mark.parametrize(
    ("key", "value", "shown"),
    [
        (TERM, Term(months=1, days=2), Text("1个月2日", "1 month 2 days")),
        (TERM, Term(months=2), Text("2个月", "2 months")),
        (TERM, Term(), Text("0日", "0 days")),
        ("annex.adoption", Ratio(3, 4), Text("不少于3/4", "at least 3/4")),
        ("annex.adoption", Ratio(1, 2, inclusive=False), Text("超过1/2", "more than 1/2")),
    ],
)
def test_only_the_changed_rule_is_listed_with_a_readable_value(
    key: str, value: Ratio | Term, shown: Text
) -> None:
    (change,) = changes_between(TWO, changed(TWO, key, value))
    assert (change.name, change.new) == (key, shown)


def test_two_person_approval_is_shown_as_on_or_off() -> None:
    assert changes_between(TWO, ONE) == (
        RequestedChange(TWO_PERSON_RULE, Text("已开启", "on"), Text("未开启", "off")),
    )


def test_only_disabling_two_person_approval_is_delayed_by_ten_days() -> None:
    assert earliest_effective_date(TWO, ONE, TODAY) == date(2026, 3, 20)
    for before, after in ((ONE, TWO), (ONE, ONE), (TWO, changed(TWO, TERM, Term(months=2)))):
        assert earliest_effective_date(before, after, TODAY) == TODAY


def test_restoring_two_person_approval_changes_no_other_rule() -> None:
    rulebook = changed(ONE, TERM, Term(months=2))
    kept = with_two_person_approval(rulebook)
    assert kept.has_four_eyes
    assert (kept.version, kept.sectors) == (rulebook.version, rulebook.sectors)
    assert [change.name for change in changes_between(rulebook, kept)] == [TWO_PERSON_RULE]


def test_import_preview_lists_changed_wording_and_sectors() -> None:
    old = Version(number=1, rulebook_version=1, text=a_text(), valid_on=TODAY, in_force_on=TODAY)
    new = replace(
        old, text=apply_text_changes(old.text, [ReplaceProvision("art_3", wording("新。"))])
    )
    articles, words, reworded = changes_of_import(old, new, TWO, TWO)
    assert reworded == RequestedChange(Text("第三条", "第三条"), "自公布之日起施行。", "新。")
    assert articles.old == articles.new
    assert (words.old, words.new) == (old.text.digest, new.text.digest)
    other = Rulebook(3, tuple(TWO.entries.values()), (Sector("games", "游戏", "Games"),))
    articles, words, sectors = changes_of_import(None, new, TWO, other)
    assert (articles.old, words.old, sectors.new) == (None, None, Text("游戏", "Games"))


def test_retention_period_is_unset_by_default_and_can_be_set_and_cleared() -> None:
    key = "keeping.contacts"
    is_set = apply_rule_changes(REFERENCE_RULEBOOK, [SetRule(key, Term(months=24))], {"house"})
    lifted = apply_rule_changes(is_set, [SetRule(key, Term())], {"house"})
    terms = [one.retention_term(key) for one in (REFERENCE_RULEBOOK, is_set, lifted)]
    assert terms == [None, Term(months=24), None]
    assert changes_between(is_set, lifted) == (
        RequestedChange(key, Text("24个月", "24 months"), Text("未设定", "not set")),
    )
