"""The bundled summary of the convention."""

import re
from difflib import SequenceMatcher

from services.amendments.convention.domain.headings import ProvisionKind
from services.amendments.convention.domain.provision import LANGUAGES, is_valid_wording
from services.amendments.convention.store import bundled_summary
from services.amendments.text_import.domain.text import read_published_text
from tests.support.data import real_convention
from tests.unit.amendments.texts import published

LONGEST_COPY = {"zh": 14, "en": 40}


def test_the_summary_has_every_article_in_both_languages() -> None:
    version = bundled_summary()
    text = version.text
    assert version.is_summary
    assert [p.id for p in text.of_kind(ProvisionKind.ARTICLE)] == [f"art_{n}" for n in range(1, 32)]
    assert [len(text.children(f"ch_{n}")) for n in range(1, 5)] == [5, 13, 7, 6]
    for provision in text.provisions:
        assert all(is_valid_wording(str(provision.texts[language])) for language in LANGUAGES)
        assert re.search("[一-鿿]", str(provision.texts["zh"]))


def test_the_summary_can_be_imported() -> None:
    text = bundled_summary().text
    assert read_published_text(published(text), text.titles).text == text


def test_the_summary_does_not_copy_sentences_of_the_convention() -> None:
    real = read_published_text(real_convention(), {}).text
    for provision in bundled_summary().text.provisions:
        if provision.kind is ProvisionKind.CHAPTER:
            continue
        for language in LANGUAGES:
            own = str(provision.texts[language])
            theirs = real.get(provision.id).texts[language] or ""
            match = SequenceMatcher(None, theirs, own, autojunk=False).find_longest_match()
            assert match.size < LONGEST_COPY[language], (provision.id, language)
