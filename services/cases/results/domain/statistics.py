"""Statistics on the published results of violation cases (Art. 24)."""

from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

MIN_PUBLIC_COUNT = 5


@dataclass(frozen=True, slots=True)
class ResultForStatistics:
    """The fields of a published case result that are used for statistics.

    ``days`` is the number of days from the opening of the case to the publication.
    """

    year: int
    measure: str | None
    provisions: Sequence[str]
    days: int
    missed_deadlines: int
    verdict: str = "breach"


def statistics(
    results: Sequence[ResultForStatistics], *, hide_small: bool
) -> Mapping[str, list[dict[str, Any]]]:
    """Count case results by outcome, by provision and by duration.

    If ``hide_small`` is True, counts below five are omitted, because they could reveal what happened to a single unit.
    """
    tables: dict[str, list[dict[str, Any]]] = {
        "outcomes": [{"year": result.year, "measure": result.measure} for result in results],
        # Omit breaches, because their total would reveal the hidden small counts of measures.
        "without_breach": [
            {"year": result.year, "verdict": result.verdict}
            for result in results
            if result.verdict != "breach"
        ],
        "provisions": [
            {"year": result.year, "provision": provision}
            for result in results
            for provision in result.provisions
        ],
        "times": [
            {
                "year": result.year,
                "months": result.days // 30,
                "terms_kept": not result.missed_deadlines,
            }
            for result in results
        ],
    }
    return {name: _count_rows(rows, hide_small=hide_small) for name, rows in tables.items()}


def _count_rows(rows: Sequence[Mapping[str, Any]], *, hide_small: bool) -> list[dict[str, Any]]:
    """Return each distinct row once, with its ``count``."""
    counts = Counter(tuple(row.items()) for row in rows)
    min_count = MIN_PUBLIC_COUNT if hide_small else 1
    return [
        {**dict(row), "count": count}
        for row, count in sorted(counts.items(), key=str)
        if count >= min_count
    ]
