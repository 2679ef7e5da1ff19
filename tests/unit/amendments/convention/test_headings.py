"""Writing and recognising the headings of provisions."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from services.amendments.convention.domain.headings import (
    REFERENCE_HEADINGS,
    ProvisionKind,
    ProvisionNumber,
    format_heading,
)
from services.amendments.convention.domain.labels import parse_labels

OTHERS = (
    "第{一}节",
    "Section {1}",
    "{1}.",
    "§ {1}",
    "第{1}条",
    "{一}、",
    "（{1}）",
    "Part {I}",
    "第{一}款",
)
PATTERNS = [*(p for of in REFERENCE_HEADINGS.values() for p in of.values()), *OTHERS]


def read(line: str, *patterns: str) -> list[tuple[ProvisionNumber, str]]:
    """Return each possible parse of a line as (number, remaining text)."""
    return [(label.number, label.rest) for label in parse_labels(line, patterns)]


@given(st.sampled_from(PATTERNS), st.integers(1, 999), st.integers(0, 99))
def test_every_written_heading_is_recognised(pattern: str, whole: int, inserted: int) -> None:
    number = ProvisionNumber(whole, inserted)
    assert (number, "内容") in read(f"{format_heading(pattern, number)} 内容", pattern)


def test_the_heading_of_an_inserted_provision_contains_the_preceding_number() -> None:
    zh, en = (REFERENCE_HEADINGS[language] for language in ("zh", "en"))
    number = ProvisionNumber.parse("9-1")
    assert format_heading(zh[ProvisionKind.ARTICLE], number) == "第九条之一"
    assert format_heading(zh[ProvisionKind.ITEM], number) == "（九之一）"
    assert format_heading(en[ProvisionKind.ARTICLE], number) == "Article 9-1"


@pytest.mark.parametrize("line", ["(二)诚信", "（二） 诚信", "（二）诚信"])
def test_headings_can_have_half_width_or_full_width_brackets(line: str) -> None:
    assert read(line) == [(ProvisionNumber(2), "诚信")]


@pytest.mark.parametrize("line", ["第十十条 诚信", "见第二条 诚信", "30 days", "Class A members"])
def test_lines_without_a_valid_heading_are_not_recognised(line: str) -> None:
    assert read(line) == []
