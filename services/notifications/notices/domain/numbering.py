"""Serial numbers of notices. They have no gaps, so a member can tell when a notice is missing.

Only notices that every member must receive are numbered. This service numbers circulars (C), results (R) and
promulgations (P), each starting from 1 in every calendar year. Other numbers come from the service that publishes the
event. A notice to only some members has no number, because the others would see a gap.
"""

import re
from dataclasses import dataclass, replace
from unicodedata import normalize

CIRCULARS = "C"

_SEPARATORS = re.compile(r"NO\.?|[\W_年第号號期]+")
_PRINTED = re.compile(r"(?<![A-Za-z0-9-])[A-Z]-20[0-9]{2}(?:-[0-9]+)+")
_TYPED = re.compile(r"([A-Z])? ?(?:(20[0-9]{2}) ?)?([0-9]{1,6})")


def number_search_pattern(typed: str) -> str | None:
    """Convert search input to a regular expression for the notice numbers it may refer to, or None if it is not a
    number.

    For example, c2026031, 2026/31, 〔2026〕31号, No. 31 and 31 all match C-2026-031. A number in its exact printed format
    is also recognized within other text, such as a pasted e-mail subject that includes the unit's name.
    """
    typed = normalize("NFKC", typed)
    parts = _SEPARATORS.sub(" ", typed.upper()).split()
    match = _TYPED.fullmatch(" ".join(parts))
    if match is None:
        printed = _PRINTED.search(typed)
        return f"^{printed[0]}$" if printed else None

    letter, year, sequence = match.groups()
    letter_pattern = letter or "."
    year_pattern = f"{year}-" if year else "(.*-)?"
    return f"^{letter_pattern}-{year_pattern}0*{int(sequence)}$"


@dataclass(frozen=True, slots=True)
class NoticeNumber:
    """The serial number of a notice: its class (prefix letter), calendar year and sequence. Sequence 0 is never
    assigned.
    """

    number_class: str
    year: int
    sequence: int

    def next(self) -> NoticeNumber:
        return replace(self, sequence=self.sequence + 1)

    def __str__(self) -> str:
        return f"{self.number_class}-{self.year}-{self.sequence:03d}"
