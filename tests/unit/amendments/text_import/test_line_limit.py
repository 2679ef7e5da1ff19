"""A convention has at most 10,000 lines."""

import pytest

from services.amendments.text_import.domain.extraction import extraction_of
from services.amendments.text_import.domain.text import read_published_text
from services.amendments.text_import.errors import PublishedTextUnreadable

TITLES = {"zh": "公约", "en": None}


def test_a_text_may_have_10000_lines() -> None:
    page = "第一条 甲。" + "\r\n" * 9_999 + "第二条 乙。\r\n"

    assert len(read_published_text(page, TITLES).text.provisions) == 2


@pytest.mark.parametrize("line_break", ["\n", "\r\n", "\r"])
def test_a_longer_text_is_refused_and_returned_unchanged(line_break: str) -> None:
    page = "第一条 甲。" + line_break * 10_000 + "第二条 乙。"

    with pytest.raises(PublishedTextUnreadable) as refusal:
        read_published_text(page, TITLES)

    assert refusal.value.errors == [{"line": 10_001, "code": "too many lines"}]
    assert refusal.value.facts["marked"] == page


def test_a_file_with_more_lines_is_too_large() -> None:
    assert extraction_of(["甲。"] * 10_001, [], []) == "too_large"
