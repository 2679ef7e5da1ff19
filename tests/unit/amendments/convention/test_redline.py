"""Comparing two versions of the convention."""

from itertools import pairwise

import pytest
from hypothesis import given
from hypothesis import strategies as st

from services.amendments.convention.domain.changes import (
    InsertProvision,
    RepealProvision,
    ReplaceProvision,
    apply_text_changes,
)
from services.amendments.convention.domain.redline import Opcode, diff_texts, redline, tokens
from tests.unit.amendments.texts import a_text, wording

words = st.text("三分之二以上或和 ，abc-'9é.  \u3000", max_size=40) | st.text(max_size=20)


def marked(opcodes: list[Opcode]) -> str:
    """Render diff opcodes as one line, with ``[-deleted-]`` and ``{+inserted+}`` markers."""
    return "".join(
        o.new_text
        if o.kind == "equal"
        else f"[-{o.old_text}-]" * bool(o.old) + f"{{+{o.new_text}+}}" * bool(o.new)
        for o in opcodes
    )


@given(words, words)
def test_diff_opcodes_contain_the_complete_old_and_new_text(old: str, new: str) -> None:
    opcodes = diff_texts(old, new)
    assert "".join(o.old_text for o in opcodes) == old
    assert "".join(o.new_text for o in opcodes) == new
    assert not any(a.is_change and b.is_change for a, b in pairwise(opcodes))


def test_chinese_is_compared_by_character_and_english_by_word() -> None:
    assert tokens("经2/3以上的Internet行业") == [*"经2/3以上的", "Internet", "行", "业"]
    assert (
        marked(diff_texts("经三分之二以上全体成员同意。", "经四分之三以上全体单位同意。"))
        == "经[-三分之二-]{+四分之三+}以上全体[-成员-]{+单位+}同意。"
    )
    assert (
        marked(
            diff_texts("where more than two thirds agree", "where at least three quarters agree")
        )
        == "where [-more than two thirds-]{+at least three quarters+} agree"
    )


OLD = a_text()
NEW = apply_text_changes(
    OLD,
    [
        ReplaceProvision("art_4", wording("四分之三以上同意。")),
        InsertProvision("art_1_1", wording("新的一项。")),
        RepealProvision("art_2_2"),
    ],
)


@pytest.mark.parametrize("versions", [(OLD, NEW), (NEW, OLD)], ids=["forwards", "backwards"])
def test_the_redline_lists_the_provisions_of_both_versions_in_order(versions) -> None:
    parts = redline(*versions, "zh")

    assert [part.provision_id for part in parts] == [provision.id for provision in NEW.provisions]


def differences(before, after) -> dict[str, str]:
    parts = redline(before, after, "zh")
    return {part.provision_id: part.difference for part in parts if part.difference != "unchanged"}


def test_the_redline_marks_changed_inserted_and_repealed_provisions() -> None:
    assert differences(OLD, NEW) == {
        "art_4": "changed",
        "art_1_1": "inserted",
        "art_2_2": "repealed",
    }


def test_the_redline_to_an_earlier_version_reverses_insertions_and_repeals() -> None:
    assert differences(NEW, OLD) == {
        "art_4": "changed",
        "art_1_1": "taken_out",
        "art_2_2": "restored",
    }


def test_long_repetitive_texts_are_compared_quickly() -> None:
    """Redlines are public, so a slow comparison could be used to overload the service."""
    old, new = "始" + "的" * 19_000 + "末", "始" + "的" * 9_000 + "一" + "的" * 9_000 + "末"
    assert [o.kind for o in diff_texts(old, new)] == ["equal", "replace", "equal"]
