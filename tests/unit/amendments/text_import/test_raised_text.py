"""Exponents and indexes among the pieces of a printed line."""

import pytest

from services.amendments.text_import.domain.pdf_layout import PrintedRow
from services.amendments.text_import.domain.raised_text import with_scripts

TEN = PrintedRow("10", x=0, y=100, size=12)


@pytest.mark.parametrize(
    ("text", "y", "size", "read", "is_doubtful"),
    [
        pytest.param("4", 104, 8, "⁴", False, id="exponent"),
        pytest.param("2", 97, 8, "₂", False, id="index"),
        pytest.param("4", 100, 8, "4", False, id="small digit on the baseline"),
        pytest.param("4", 104, 12, "4", True, id="raised digit of full size"),
        pytest.param(" 4", 104, 8, " 4", True, id="raised digit after a space"),
        pytest.param("n", 104, 8, "n", True, id="raised letter"),
    ],
)
def test_only_a_small_attached_digit_off_the_baseline_is_converted(
    text, y, size, read, is_doubtful
):
    (_, piece), has_other_shifts = with_scripts([TEN, PrintedRow(text, x=12, y=y, size=size)])

    assert (piece.text, has_other_shifts) == (read, is_doubtful)
