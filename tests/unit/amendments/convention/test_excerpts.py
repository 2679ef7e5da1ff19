"""Excerpts of the old and new wording in the notice about a new convention version."""

from services.amendments.convention.domain.excerpts import MAX_EXCERPT_LENGTH, Excerpt, excerpt
from services.amendments.convention.domain.headings import ProvisionKind
from services.amendments.convention.domain.provision import Provision


def article(zh: str, en: str | None = None) -> Provision:
    return Provision("art_1", ProvisionKind.ARTICLE, "1", None, {"zh": zh, "en": en})


def test_the_excerpt_of_a_long_article_shows_the_difference() -> None:
    old, new = (article(f"{'文' * 5000}\n{days}日{'字' * 5000}") for days in ("十", "五"))
    found = excerpt(old, new, "zh")
    for words, days in ((found.before, "十日"), (found.after, "五日")):
        assert words is not None
        assert (words[0], words[-1], len(words)) == ("…", "…", MAX_EXCERPT_LENGTH + 2)
        assert f"文 {days}字" in words


def test_an_older_translation_is_not_quoted_as_the_new_wording() -> None:
    old = article("旧。", "Old.")
    assert excerpt(old, old.with_texts({"zh": "新。"}), "en") == Excerpt("旧。", "新。")
