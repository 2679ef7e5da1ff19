"""The numbers of notices. They have no gaps, so a member notices when one is missing.

Notices that every member must get have a number. This service numbers circulars (C), results (R) and promulgations (P),
each from 1 in every civil year. Other numbers come from the service that publishes the event. A notice to some members has
no number, because the others would see a gap.
"""

import re
from dataclasses import dataclass, replace
from unicodedata import normalize

CIRCULARS = "C"

_BETWEEN = re.compile(r"NO\.?|[\W_年第号號期]+")
_PRINTED = re.compile(r"(?<![A-Za-z0-9-])[A-Z]-20[0-9]{2}(?:-[0-9]+)+")
_TYPED = re.compile(r"([A-Z])? ?(?:(20[0-9]{2}) ?)?([0-9]{1,6})")


def numbers_meant(typed: str) -> str | None:
    """A regular expression for the numbers that a person can mean with ``typed``. None if that is no number.

    C-2026-031 is also c2026031, 2026/31, 〔2026〕31号, No. 31 and 31. As it is printed, it also counts among other words, such
    as the subject of its e-mail, which can name the unit.
    """
    typed = normalize("NFKC", typed)
    parts = _BETWEEN.sub(" ", typed.upper()).split()
    found = _TYPED.fullmatch(" ".join(parts))
    if found is None:
        printed = _PRINTED.search(typed)
        return f"^{printed[0]}$" if printed else None
    letter, year, sequence = found.groups()
    return f"^{letter or '.'}-{f'{year}-' if year else '(.*-)?'}0*{int(sequence)}$"


@dataclass(frozen=True, slots=True)
class Number:
    """The number of a notice: its class (the first letter), civil year and sequence. Sequence 0 is never assigned."""

    number_class: str
    year: int
    sequence: int

    def next(self) -> "Number":
        """The next number."""
        return replace(self, sequence=self.sequence + 1)

    def __str__(self) -> str:
        return f"{self.number_class}-{self.year}-{self.sequence:03d}"
