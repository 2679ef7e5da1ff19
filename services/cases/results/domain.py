"""The published result of a case (Art. 22), and statistics of results."""

import re
from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from services.cases.docket.domain.acts import Addendum, Publication, ResultText
from services.cases.docket.domain.lifecycle import Action
from services.cases.docket.domain.matter import Entry, Matter
from shared.kernel.text import shortened

RULINGS = (Action.DECISION, Action.DISCONTINUANCE, Action.RECONSIDERATION)
NOT_AGREED = Publication(
    ResultText(
        "所涉条款和措施见本结果。说明文字待另一名官员确认。",
        "This result shows the provisions and the measure. Its words wait for a second officer.",
    )
)
"""What members read until two officers stand by the words of a result."""

SUPERSEDED = ResultText(
    "本版已被此后的版本取代，其文字不再显示。",
    "A later edition has replaced this one, and its text is no longer shown.",
)
"""What other members read of an edition that named a unit, once the latest edition names none."""

FEWEST_SHOWN = 5
MOST_OF_SUMMARY = 200
_SENTENCE = re.compile(r"[。！？\n]|[.!?](?=\s+[A-Z“\"]|\s*$)")


def last_ruling(matter: Matter) -> Entry[Any]:
    """The entry that the result of a decided case is about."""
    return next(entry for entry in reversed(matter.entries) if entry.action in RULINGS)


def agreed_words(matter: Matter, reasons: str, *, has_four_eyes: bool) -> Addendum | None:
    """What members may read after the latest entry, which has words for the result. None if these need a second officer.

    They need none without the two-person rule, if their author made the ruling, or if they are its ``reasons`` and nothing else.
    A second officer agrees by entering the same words next. This includes what the first one said was left out.
    """
    ruling = last_ruling(matter)
    *earlier, latest = (
        e for e in matter.entries[ruling.number :] if isinstance(e.payload, Addendum)
    )
    words: Addendum = latest.payload
    if earlier and earlier[-1].subject != latest.subject:
        first: Addendum = earlier[-1].payload
        if (first.text, first.summary) == (words.text, words.summary):
            return first
    unchanged = (Publication(ResultText(reasons)), Addendum(ResultText(reasons)))
    is_decided = latest.subject == ruling.subject or words in unchanged
    return words if is_decided or not has_four_eyes else None


def instead_of_text(reasons: str) -> ResultText:
    """What replaces a blocked text."""
    return ResultText(
        f"本处理结果的文字系误发，已被屏蔽。理由：{reasons}",
        f"The text of this result was published by mistake, and is blocked. Reason: {reasons}",
    )


def beginning_of(text: str) -> str:
    """The first sentences of a result, for readers who do not know the case, if nobody has written a summary."""
    if len(text) <= MOST_OF_SUMMARY:
        return text
    ends = [match.end() for match in _SENTENCE.finditer(text, 0, MOST_OF_SUMMARY)]
    return text[: ends[-1]].strip() if ends else shortened(text, MOST_OF_SUMMARY)


@dataclass(frozen=True, slots=True)
class Published:
    """The data of a published result that statistics use. ``days``: from the opening of the case to the publication."""

    year: int
    measure: str | None
    provisions: Sequence[str]
    days: int
    missed_deadlines: int
    verdict: str = "breach"


def statistics(
    results: Sequence[Published], *, hide_small: bool
) -> Mapping[str, list[dict[str, Any]]]:
    """Count results by outcome, by provision and by duration.

    ``hide_small``: leave out counts below five, because they could reveal what happened to a single unit.
    """
    tables: dict[str, list[dict[str, Any]]] = {
        "outcomes": [{"year": r.year, "measure": r.measure} for r in results],
        # Breaches are left out: their total would reveal the small counts of measures.
        "without_breach": [
            {"year": r.year, "verdict": r.verdict} for r in results if r.verdict != "breach"
        ],
        "provisions": [{"year": r.year, "provision": p} for r in results for p in r.provisions],
        "times": [
            {"year": r.year, "months": r.days // 30, "terms_kept": not r.missed_deadlines}
            for r in results
        ],
    }
    return {name: _counted(rows, hide_small=hide_small) for name, rows in tables.items()}


def _counted(rows: Sequence[Mapping[str, Any]], *, hide_small: bool) -> list[dict[str, Any]]:
    counts = Counter(tuple(row.items()) for row in rows)
    fewest = FEWEST_SHOWN if hide_small else 1
    return [
        {**dict(row), "count": count}
        for row, count in sorted(counts.items(), key=str)
        if count >= fewest
    ]
