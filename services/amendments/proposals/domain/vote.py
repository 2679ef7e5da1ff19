"""Votes and their hash chain, which shows whether a vote was changed, removed, added or moved later (Art. 27)."""

import hashlib
from dataclasses import dataclass
from datetime import UTC, datetime
from enum import StrEnum
from functools import lru_cache

SALT_BYTES = 16


class Choice(StrEnum):
    """The choices in a ballot. Only ``for`` counts as consent."""

    FOR = "for"
    AGAINST = "against"
    ABSTAIN = "abstain"


@dataclass(frozen=True, slots=True)
class Vote:
    """A vote that a representative cast for a unit.

    ``mandate``: the id (``rep_…``) of the representative's mandate. ``leaf``: SHA-256 of the other fields of the vote and of
    ``VoteChain.opening``. So the receipt of a vote also proves the question, the rule and the roll. ``salt``: 16 random
    bytes, without which the choice could be guessed from the leaf.
    """

    unit: str
    choice: Choice
    acted_at: datetime
    mandate: str
    salt: bytes
    leaf: bytes


@dataclass(frozen=True, slots=True)
class Link:
    """A vote and its position in the hash chain. ``head`` is a hash over this vote and all earlier votes."""

    sequence: int
    vote: Vote
    head: bytes


class VoteChain:
    """The state of a ballot's hash chain after its last vote. It is all that is needed to add the next vote.

    ``opening``: SHA-256 of the question, the rule and the roll. ``head``: the head after the last vote, or ``opening``
    before the first vote. ``acted_at``: the instant of the last vote.
    """

    def __init__(
        self, opening: bytes, sequence: int, head: bytes, acted_at: datetime | None = None
    ) -> None:
        self.opening = opening
        self.sequence = sequence
        self.head = head
        self.acted_at = acted_at

    def instant(self, now: datetime) -> datetime:
        """The instant for a vote that is cast ``now``: never before that of the last vote, even if a clock was set back."""
        return now if self.acted_at is None else max(now, self.acted_at)

    def add(self, unit: str, choice: Choice, acted_at: datetime, mandate: str, salt: bytes) -> Link:
        """Add a vote to the end of the chain."""
        leaf = leaf_of(self.opening, unit, choice, acted_at, mandate, salt)
        self.sequence += 1
        self.acted_at = acted_at
        self.head = hashlib.sha256(self.head + leaf).digest()
        return Link(self.sequence, Vote(unit, choice, acted_at, mandate, salt, leaf), self.head)


def leaf_of(
    opening: bytes, unit: str, choice: Choice, acted_at: datetime, mandate: str, salt: bytes
) -> bytes:
    """SHA-256 of the canonical JSON of a vote.

    The JSON is built with an f-string, which is six times as fast. This is safe because all values are ASCII without quotes
    and the names are sorted.
    """
    return hashlib.sha256(
        (
            f'{{"acted_at":"{instant_text(acted_at)}","choice":"{choice.value}",'
            f'"mandate":"{mandate}","opening":"{opening.hex()}","salt":"{salt.hex()}",'
            f'"unit":"{unit}"}}'
        ).encode()
    ).digest()


@lru_cache(maxsize=16)
def instant_text(instant: datetime) -> str:
    """An instant in the format for hashing: UTC with six decimals and ``Z``.

    Votes of one batch have the same instant, so the text is cached.
    """
    return instant.astimezone(UTC).isoformat(timespec="microseconds").replace("+00:00", "Z")
