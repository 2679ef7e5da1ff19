"""Provisions and their ids."""

from dataclasses import replace

import pytest

from services.amendments.convention.domain.headings import ProvisionKind
from services.amendments.convention.domain.provision import (
    ParsedProvisionId,
    citation,
    is_valid_wording,
)
from services.amendments.convention.errors import ProvisionUnknown
from tests.unit.amendments.texts import a_text, wording


@pytest.mark.parametrize(
    ("provision_id", "cited"),
    [
        ("ch_1", "chapter 1"),
        ("art_9", "9"),
        ("art_9-1", "9-1"),
        ("art_9_2", "9(2)"),
        ("art_9-1_2-1", "9-1(2-1)"),
        ("anx_1", "annex 1"),
        ("anx_1_2", "annex 1(2)"),
    ],
)
def test_a_provision_id_can_be_parsed_and_cited(provision_id: str, cited: str) -> None:
    assert ParsedProvisionId.of(provision_id).id == provision_id
    assert citation(provision_id) == cited


@pytest.mark.parametrize(
    "wrong", ["", "art", "art_0", "art_01", "art_1000", "art_1_", "Art_1", "art_１"]
)
def test_malformed_ids_are_unknown(wrong: str) -> None:
    with pytest.raises(ProvisionUnknown):
        ParsedProvisionId.of(wrong)


def test_the_digest_covers_the_chinese_text_but_not_the_translation() -> None:
    text = a_text()
    first, *others = text.provisions
    translated = replace(first, texts=wording("总则", "Another translation"))
    amended = replace(first, texts=wording("通则", "General"))
    assert replace(text, provisions=(translated, *others)).digest == text.digest
    assert replace(text, provisions=(amended, *others)).digest != text.digest
    assert replace(text, titles=wording("另一公约")).digest != text.digest


@pytest.mark.parametrize(
    "wrong",
    ["", " 一", "一\n\n二", "一\n 二", "一\n", "一\0", "一\u200b二", "\ue000", "一" * 20_001],
)
def test_the_text_of_a_provision_must_be_paragraphs_of_visible_characters(wrong: str) -> None:
    assert is_valid_wording("一 two 😀")
    assert is_valid_wording("第一款。\n第二款。")
    assert not is_valid_wording("总则\n附则", ProvisionKind.CHAPTER)
    assert not is_valid_wording(wrong)
