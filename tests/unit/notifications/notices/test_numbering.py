"""Numbers of circulars and notices."""

import re

import pytest

from services.notifications.notices.domain.numbering import (
    CIRCULARS,
    NoticeNumber,
    number_search_pattern,
)


def test_first_number_of_a_year_is_one() -> None:
    assert str(NoticeNumber(CIRCULARS, 2026, 0).next()) == "C-2026-001"


def test_numbers_have_no_gaps() -> None:
    number = NoticeNumber(CIRCULARS, 2026, 30)
    assert [str(number := number.next()) for _ in range(3)] == [
        "C-2026-031",
        "C-2026-032",
        "C-2026-033",
    ]


def test_number_can_have_more_than_three_digits() -> None:
    assert str(NoticeNumber(CIRCULARS, 2026, 1000)) == "C-2026-1000"


@pytest.mark.parametrize(
    ("typed", "meant"),
    [
        *((typed, "C-2026-031") for typed in ("c 2026 31", "C2026031", "Ｃ－２０２６－０３１")),
        *((typed, "C-2026-031 R-2026-031") for typed in ("2026/31", "2026年第31号")),
        *((typed, "C-2026-031 R-2026-031 C-2025-031 B-000031") for typed in ("31", "No.031")),
        ("b31", "B-000031"),
        ("1", ""),
        ("31 days", ""),
        (".*", ""),
    ],
)
def test_number_search_accepts_informal_notations(typed: str, meant: str) -> None:
    numbers = ["C-2026-031", "R-2026-031", "C-2025-031", "B-000031", "C-2026-131", "C-2026-310"]
    pattern = number_search_pattern(typed)
    assert [one for one in numbers if pattern and re.search(pattern, one)] == meant.split()
