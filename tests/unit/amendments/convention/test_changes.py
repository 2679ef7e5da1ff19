"""Applying the changes of a proposal to the text, and refusing changes that do not fit it (Art. 27, 29)."""

from dataclasses import replace

import pytest

from services.amendments.convention.domain.changes import (
    BaseVersion,
    InsertProvision,
    RepealProvision,
    ReplaceProvision,
    TextChange,
    apply_text_changes,
    changed_provisions,
)
from services.amendments.convention.domain.rules import SetRule
from services.amendments.convention.errors import ChangesNotApplicable
from shared.kernel.ratio import Ratio
from tests.support.amendments.drafts import BASE, NEW_WORDING, a_draft
from tests.unit.amendments.texts import a_text, wording


def ids_after(*changes: TextChange) -> list[str]:
    """Return the provision ids of the sample text after applying the changes."""
    return [provision.id for provision in apply_text_changes(a_text(), changes).provisions]


def test_replacing_a_provision_changes_only_its_text() -> None:
    before = a_text()
    after = apply_text_changes(before, [ReplaceProvision("art_4", wording("四分之三以上同意。"))])
    assert changed_provisions(before, after) == ["art_4"]
    assert after.get("art_4").texts == wording("四分之三以上同意。")


def test_inserted_provisions_are_placed_in_the_order_of_their_numbers() -> None:
    ids = ids_after(
        InsertProvision("art_2-1", NEW_WORDING), InsertProvision("art_2_2-1", NEW_WORDING)
    )
    assert ids[3:9] == ["art_2_1", "art_2_2", "art_2_2-1", "art_2_3", "art_2-1", "ch_2"]
    assert ids_after(InsertProvision("art_5", NEW_WORDING))[-1] == "art_5"
    added = ids_after(
        InsertProvision("ch_1-1", NEW_WORDING), InsertProvision("art_2-1", NEW_WORDING, "ch_1-1")
    )
    assert added[6:9] == ["ch_1-1", "art_2-1", "ch_2"]


def test_annexes_come_last_and_their_numbers_can_have_gaps() -> None:
    """Several annexes can be proposed at the same time, and some of them can fail (Art. 29)."""
    changes = [InsertProvision(i, NEW_WORDING) for i in ("anx_2", "anx_2_1", "anx_1", "art_5")]
    assert ids_after(*changes)[-4:] == ["art_5", "anx_1", "anx_2", "anx_2_1"]


def base_with_taken_numbers() -> BaseVersion:
    """The sample text after another amendment has inserted chapter 3, Art. 1-1, Art. 2(4) and Art. 5."""
    taken = ("ch_3", "art_1-1", "art_2_4", "art_5")
    inserts = [InsertProvision(id, NEW_WORDING, "ch_2" if id == "art_5" else None) for id in taken]
    return replace(BASE, text=apply_text_changes(a_text(), inserts))


def test_inserted_provision_is_renumbered_if_its_number_is_taken() -> None:
    base = base_with_taken_numbers()
    draft = a_draft(
        InsertProvision("art_1-1", NEW_WORDING),  # becomes art_1-2
        InsertProvision("art_1-1_1", NEW_WORDING),  # moves with its article
        InsertProvision("art_1-2", NEW_WORDING),  # is taken now, and becomes art_1-3
        InsertProvision("art_2_4", NEW_WORDING),  # becomes art_2_5
        InsertProvision("ch_3", NEW_WORDING),  # becomes ch_4
        InsertProvision("art_5", NEW_WORDING, "ch_3"),  # becomes art_6, and moves with its chapter
        InsertProvision("anx_1", NEW_WORDING),  # is free
        RepealProvision("art_4"),
    )

    text, _ = base.with_changes(base.renumber(draft))

    assert changed_provisions(base.text, text) == [
        *("art_1-2", "art_1-2_1", "art_1-3", "art_2_5", "art_4", "ch_4", "art_6", "anx_1"),
    ]
    assert text.get("art_6").parent == "ch_4"


def test_inserted_provision_keeps_a_number_that_is_free() -> None:
    base = base_with_taken_numbers()

    assert base.renumber(a_draft(InsertProvision("art_6", NEW_WORDING))).inserted == {"art_6"}


def test_a_repealed_article_and_its_items_stay_in_the_text_without_wording() -> None:
    after = apply_text_changes(a_text(), [RepealProvision("art_2")])
    repealed = [p for p in after.provisions if p.is_repealed]
    assert [p.id for p in repealed] == ["art_2", "art_2_1", "art_2_2", "art_2_3"]
    assert all(p.texts == {"zh": None, "en": None} for p in repealed)
    for change, reason in (
        (ReplaceProvision("art_2", NEW_WORDING), "repealed"),
        (InsertProvision("art_2", NEW_WORDING), "exists"),
        (InsertProvision("art_2_4", NEW_WORDING), "repealed"),
    ):
        with pytest.raises(ChangesNotApplicable) as refusal:
            apply_text_changes(after, [change])
        assert refusal.value.facts["reason"] == reason


@pytest.mark.parametrize(
    ("changes", "reason", "pointer"),
    [
        ([ReplaceProvision("art_9", NEW_WORDING)], "unknown", "/changes/0/id"),
        ([InsertProvision("art_3", NEW_WORDING)], "exists", "/changes/0/id"),
        ([InsertProvision("art_6", NEW_WORDING)], "place", "/changes/0/id"),
        ([InsertProvision("art_3-2", NEW_WORDING)], "place", "/changes/0/id"),
        ([InsertProvision("art_x", NEW_WORDING)], "place", "/changes/0/id"),
        ([InsertProvision("art_4-1", NEW_WORDING, "ch_1")], "place", "/changes/0/parent"),
        ([InsertProvision("art_1-1", NEW_WORDING, "ch_2")], "place", "/changes/0/parent"),
        ([InsertProvision("art_2_4", NEW_WORDING, "art_3")], "place", "/changes/0/parent"),
        ([InsertProvision("art_4-1", NEW_WORDING, "art_4")], "place", "/changes/0/parent"),
        (
            [RepealProvision("art_3"), ReplaceProvision("art_3", NEW_WORDING)],
            "twice",
            "/changes/1/id",
        ),
        (
            [ReplaceProvision("art_2_1", NEW_WORDING), RepealProvision("art_2")],
            "twice",
            "/changes/1/id",
        ),
        ([ReplaceProvision("art_3", {"en": "English only"})], "wording", "/changes/0/texts/zh"),
        ([ReplaceProvision("art_3", wording("一\n\n二"))], "wording", "/changes/0/texts/zh"),
        (
            [ReplaceProvision("art_3", wording("自公布之日起施行。", "Another translation"))],
            "nothing changed",
            "/changes/0/texts/zh",
        ),
    ],
)
def test_changes_that_do_not_fit_the_text_are_refused(
    changes: list[TextChange], reason: str, pointer: str
) -> None:
    with pytest.raises(ChangesNotApplicable) as refusal:
        apply_text_changes(a_text(), changes)
    assert refusal.value.errors == [{"pointer": pointer, "code": reason}]


def test_a_proposal_without_changes_is_refused() -> None:
    with pytest.raises(ChangesNotApplicable):
        BASE.with_changes(a_draft())


def test_repealing_a_chapter_touches_all_provisions_in_it() -> None:
    touched = BASE.touched_by(
        a_draft(RepealProvision("ch_1"), ReplaceProvision("art_3", NEW_WORDING))
    )
    assert touched == {"ch_1", "art_1", "art_2", "art_2_1", "art_2_2", "art_2_3", "art_3"}


def test_the_rules_for_annexes_apply_only_if_a_proposal_changes_nothing_else() -> None:
    annex = InsertProvision("anx_1", NEW_WORDING)
    rule = SetRule("annex.adoption", Ratio(1, 2))
    assert a_draft(annex).kind == "annex"
    assert a_draft(annex, ReplaceProvision("art_3", NEW_WORDING)).kind == "amendment"
    assert a_draft(annex, rules=(rule,)).kind == "amendment"
