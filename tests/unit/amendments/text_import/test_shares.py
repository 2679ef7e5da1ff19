"""Which sentences of an imported text mention a share, and whether it is one of the two defaults."""

import pytest

from services.amendments.convention.domain.provision import ConventionText
from services.amendments.text_import.domain.shares import has_other_share, share_sentences
from tests.unit.amendments.texts import provision, wording


def shares_in(zh: str, en: str | None = None) -> list[str]:
    article = provision("art_1", None, wording(zh, en))
    return share_sentences(ConventionText((article,), wording("公约")))


@pytest.mark.parametrize(
    ("sentence", "is_other"),
    [
        ("经十分之一提议、三分之二以上同意。", False),
        ("经2/3以上同意。", False),
        ("A two-thirds majority amends this code.", False),
        ("One tenth may propose, and two thirds adopt.", False),
        ("经四分之三以上同意。", True),
        ("经二十分之一提议、三分之二以上同意。", True),
        ("经过半数同意。", True),
        ("经3/4以上同意。", True),
        ("经75%以上同意。", True),
        ("经10％以上提议。", False),
        ("Sixty per cent amend this code.", True),
        ("Three quarters of the members amend this code.", True),
        ("A majority amends this code.", True),
    ],
)
def test_only_two_thirds_and_one_tenth_are_defaults(sentence: str, is_other: bool) -> None:
    assert shares_in(f"总则。{sentence}") == [sentence]
    assert has_other_share([sentence]) == is_other


@pytest.mark.parametrize("sentence", ["各部分之间。", "自2027/3/18起。", "Tell a third party."])
def test_similar_words_are_no_share(sentence: str) -> None:
    assert shares_in(sentence) == []


def test_a_share_in_the_translation_does_not_count() -> None:
    assert shares_in("经成员同意。", "Three quarters agree.") == []
