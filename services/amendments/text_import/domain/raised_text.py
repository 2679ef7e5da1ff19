"""Raised and lowered text, which changes the meaning of a number: 10⁴ is not 104."""

from collections.abc import Sequence
from dataclasses import replace

from services.amendments.text_import.domain.pdf_layout import PrintedRow

_DIGITS_AND_SIGNS = "0123456789+-=()０１２３４５６７８９＋－＝（）−–"
SCRIPTS = {
    "superscript": dict(zip(_DIGITS_AND_SIGNS, "⁰¹²³⁴⁵⁶⁷⁸⁹⁺⁻⁼⁽⁾" * 2 + "⁻⁻", strict=True)),
    "subscript": dict(zip(_DIGITS_AND_SIGNS, "₀₁₂₃₄₅₆₇₈₉₊₋₌₍₎" * 2 + "₋₋", strict=True)),
}
"""The Unicode form of each digit and sign when it is raised or lowered."""

MIN_SHIFT = 0.05
"""The distance from the baseline, in font sizes, from which text is raised or lowered."""
MAX_SCRIPT_SIZE = 0.9
"""The largest size of an exponent or index, relative to the text before it."""


def with_scripts(line: Sequence[PrintedRow]) -> tuple[list[PrintedRow], bool]:
    """Give the exponents and indexes among the pieces of a printed line their Unicode forms.

    They are smaller than the text before them, off its baseline, and follow it without a space, unlike the next cell of
    a table. Also return whether any other text is off the baseline.
    """
    base = line[0]
    pieces = [base]
    has_other_shifts = False
    for piece in line[1:]:
        shift = piece.y - base.y
        is_shifted = abs(shift) > base.size * MIN_SHIFT
        is_small = piece.size < base.size * MAX_SCRIPT_SIZE
        is_attached = not (pieces[-1].text.endswith(" ") or piece.text.startswith(" "))
        forms = SCRIPTS["superscript" if shift > 0 else "subscript"]

        if is_shifted and is_small and is_attached and set(piece.text.strip()) <= forms.keys():
            pieces.append(replace(piece, text=piece.text.translate(str.maketrans(forms))))
        else:
            pieces.append(piece)
            has_other_shifts |= is_shifted
            base = piece
    return pieces, has_other_shifts
