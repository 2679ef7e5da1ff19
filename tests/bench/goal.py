"""The results of a benchmark: speed ratios with their limits, plain figures, and counts that detect lost data."""

import sys
from collections.abc import Awaitable, Callable, Mapping, Sequence
from dataclasses import dataclass, field
from statistics import median, quantiles
from typing import Any

BRIEFLY = "--briefly"
"""The option that runs each benchmark briefly on little data. The tests use it as a smoke test."""


def size(whole: int, brief: int) -> int:
    """Return the size or duration ``whole``, or ``brief`` if the option ``--briefly`` is given."""
    return brief if BRIEFLY in sys.argv else whole


REPETITIONS = size(3, 1)


@dataclass(frozen=True, slots=True, kw_only=True)
class Ratio:
    """Our measurements compared with those of a peer: another implementation or a fixed limit.

    There is one value per repetition, in ``unit``. The ratio can have a floor, ``at_least``, or a ceiling,
    ``at_most``. A floor against another implementation lies below the usual ratio: it shows a regression, and is not a
    target.
    """

    what: str
    unit: str
    ours: Sequence[float]
    peer: str
    peers: Sequence[float]
    at_least: float | None = None
    at_most: float | None = None

    @property
    def value(self) -> float:
        """Our median divided by the peer's."""
        return median(self.ours) / median(self.peers)

    @property
    def is_within_limit(self) -> bool:
        """True if the ratio has a floor or a ceiling, and keeps to it."""
        if self.at_least is not None:
            return self.value >= self.at_least
        return self.at_most is not None and self.value <= self.at_most


@dataclass(frozen=True, slots=True)
class Count:
    """The expected and the actual number of ``what`` after the run."""

    what: str
    expected: int
    found: int

    @property
    def agrees(self) -> bool:
        """True if no items were lost or duplicated."""
        return self.expected == self.found


def once_each(what: str, *, expected: Sequence[str], found: Sequence[str]) -> list[Count]:
    """Return counts that all agree only if each expected recipient is found once, and no other."""
    return [
        Count(what, len(expected), len(found)),
        Count(f"recipients of {what}", len(expected), len(set(expected) & set(found))),
    ]


@dataclass(frozen=True, slots=True)
class Figure:
    """Measurements without a peer and a limit. One value per repetition, in ``unit``."""

    what: str
    unit: str
    values: Sequence[float]


@dataclass(frozen=True, slots=True)
class Report:
    """Results that have their own tables: the text for the console, and all values for the JSON file."""

    text: str
    values: Mapping[str, Any]


@dataclass(frozen=True, slots=True)
class Measured:
    """All results of one benchmark."""

    ratios: Sequence[Ratio] = field(default=())
    counts: Sequence[Count] = field(default=())
    figures: Sequence[Figure] = field(default=())
    report: Report | None = None


Variant = Callable[[], Awaitable[float]]


async def interleaved(*variants: Variant, repetitions: int = REPETITIONS) -> list[list[float]]:
    """Run the variants alternately (A B A B …) and return the measurements of each.

    Alternating makes other load on the machine affect all variants.
    """
    figures: list[list[float]] = [[] for _ in variants]
    for _ in range(repetitions):
        for measured, variant in zip(figures, variants, strict=True):
            measured.append(await variant())
    return figures


def p99(figures: Sequence[float]) -> float:
    return quantiles(figures, n=100, method="inclusive")[98]
