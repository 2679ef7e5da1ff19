"""The wording of the convention that a unit signed (Art. 26)."""

from collections.abc import Sequence
from dataclasses import dataclass

from services.membership.domain.period import AccessionBasis, Period

FOUNDING_VERSION = 1


@dataclass(frozen=True, slots=True)
class SignedText:
    """A version of the convention, and the SHA-256 (hex) of its binding text."""

    convention_version: int
    text_digest: str


def last_accession(periods: Sequence[Period]) -> Period:
    """The period with which a unit last joined. After an annulled cancellation, it does not sign again."""
    restored = (AccessionBasis.REINSTATED, AccessionBasis.READMITTED)
    return next((p for p in reversed(periods) if p.basis not in restored), periods[0])
