"""A text cites a provision if it contains its label. A new provision that its own draft cites keeps its number."""

from typing import Any

import pytest

from services.amendments.convention.domain.changes import (
    BaseVersion,
    InsertProvision,
    RepealProvision,
    ReplaceProvision,
    apply_text_changes,
)
from services.amendments.convention.domain.references import (
    Reference,
    contains_label,
    references_to_repealed,
)
from services.amendments.convention.errors import CitedNumberUnavailable
from tests.support.amendments.drafts import BASE, NEW_WORDING, a_draft
from tests.unit.amendments.texts import wording


@pytest.mark.parametrize(
    ("text", "label", "is_cited"),
    [
        ("违反第九条的，予以通报。", "第九条", True),
        ("依照第九条之规定。", "第九条", True),
        ("违反第九条之一的。", "第九条", False),
        ("违反第十九条的。", "第九条", False),
        ("Subject to article 9.", "Article 9", True),
        ("Subject to Article 90 and Article 9-1.", "Article 9", False),
        ("See 12.1 and 2.1.3.", "2.1", False),
        ("任何文字。", "", False),
    ],
)
def test_a_label_is_cited_unless_it_is_part_of_a_longer_one(
    text: str, label: str, is_cited: bool
) -> None:
    assert contains_label(text, label) == is_cited


def test_repealing_a_chapter_finds_the_references_to_its_articles_but_not_to_any_item() -> None:
    citing = ReplaceProvision("art_4", wording("第二条和第三条第（一）项除外。"))
    before = apply_text_changes(BASE.text, [citing])

    after = apply_text_changes(before, [RepealProvision("ch_1")])

    assert references_to_repealed(before, after) == [Reference("art_4", "art_2")]


def test_a_cited_number_does_not_move_up_into_a_gap() -> None:
    draft = a_draft(InsertProvision("art_1-2", wording("第一条之二自明年起施行。")))

    with pytest.raises(CitedNumberUnavailable) as refusal:
        BASE.renumber(draft)

    assert refusal.value.facts["free_label"] == "第一条之一"


@pytest.mark.parametrize("cited", [[0], [1], [2], [0, 1], [0, 2], [1, 2], [0, 1, 2]])
@pytest.mark.parametrize("shift", [1, -1], ids=["first number taken", "gap"])
def test_following_the_refusals_cites_the_same_of_several_new_articles(
    cited: list[int], shift: int
) -> None:
    labels = {f"art_1-{number}": f"第一条之{word}" for number, word in enumerate("一二三四", 1)}
    taken = [InsertProvision("art_1-1", NEW_WORDING)] if shift == 1 else []
    base = BaseVersion(2, apply_text_changes(BASE.text, taken), BASE.rulebook)
    ids = list(labels)[:3] if shift == 1 else list(labels)[1:]
    citations = {index: labels[ids[index]] for index in cited}

    for _ in range(len(cited) + 1):
        citing = ReplaceProvision("art_4", wording("、".join(citations.values())))
        try:
            saved = base.renumber(
                a_draft(*(InsertProvision(id, NEW_WORDING) for id in ids), citing)
            )
        except CitedNumberUnavailable as refusal:
            facts: Any = refusal.facts
            ids = [facts["ids_to_move"].get(id, id) for id in ids]
            citations = {
                index: facts["free_label"] if label == facts["label"] else label
                for index, label in citations.items()
            }

    assert citations == {index: labels[saved.changes[index].id] for index in cited}


def test_an_item_moves_with_its_article_if_only_the_item_is_cited() -> None:
    taken = apply_text_changes(BASE.text, [InsertProvision("art_1-1", NEW_WORDING)])
    draft = a_draft(
        InsertProvision("art_1-1", wording("第（一）项除外：")),
        InsertProvision("art_1-1_1", NEW_WORDING),
    )

    renumbered = BaseVersion(2, taken, BASE.rulebook).renumber(draft)

    assert renumbered.inserted == {"art_1-2", "art_1-2_1"}
