"""Rules for the published results of violation cases (Art. 22), and statistics on them."""

import re
from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from services.cases.docket.domain.acts import Addendum, Publication, ResultText
from services.cases.docket.domain.lifecycle import Action
from services.cases.docket.domain.matter import DocketEntry, Matter
from shared.kernel.text import shortened

RULINGS = (Action.DECISION, Action.DISCONTINUANCE, Action.RECONSIDERATION)
AWAITING_APPROVAL_TEXT = Publication(
    ResultText(
        "所涉条款和处理措施如本通报所列，正文尚待另一名工作人员确认。",
        "This result shows the provisions and the measure. The text is awaiting confirmation by a second staff member.",
    )
)
"""The placeholder text that members see until a second officer has approved the text of a case result."""

SUPERSEDED = ResultText(
    "本版已被此后的版本取代，其文字不再显示。",
    "A later edition has replaced this one, and its text is no longer shown.",
)
"""The text that other members see instead of an old edition that named a unit, if the latest edition names none."""

MIN_PUBLIC_COUNT = 5
MAX_SUMMARY_LENGTH = 200
_SENTENCE_END = re.compile(r"[。！？\n]|[.!?](?=\s+[A-Z“\"]|\s*$)")


def last_ruling(matter: Matter) -> DocketEntry[Any]:
    """Return a decided case's latest ruling: the docket entry of its decision, discontinuance or reconsideration."""
    return next(entry for entry in reversed(matter.entries) if entry.action in RULINGS)


def approved_result_text(matter: Matter, reasons: str, *, has_four_eyes: bool) -> Addendum | None:
    """Return the result text that may be published after the latest submission, or None if a second officer must
    approve it.

    No approval is needed if two-person approval is disabled, if the text's author also made the ruling, or if the text
    is exactly the ruling's ``reasons``. A second officer approves by submitting the same text next, which also approves
    the first officer's list of redactions.
    """
    ruling = last_ruling(matter)
    *earlier, latest = (
        entry for entry in matter.entries[ruling.number :] if isinstance(entry.payload, Addendum)
    )
    submitted: Addendum = latest.payload

    if earlier and earlier[-1].subject != latest.subject:
        colleagues_text: Addendum = earlier[-1].payload
        if (colleagues_text.text, colleagues_text.summary) == (submitted.text, submitted.summary):
            return colleagues_text

    has_additions = submitted.summary or (
        isinstance(submitted, Publication) and submitted.redactions
    )
    repeats_reasons = submitted.text == ResultText(reasons) and not has_additions
    is_covered_by_ruling = latest.subject == ruling.subject or repeats_reasons
    return submitted if is_covered_by_ruling or not has_four_eyes else None


def blocked_text_notice(reasons: str) -> ResultText:
    """Return the notice that replaces the text of a blocked case result."""
    return ResultText(
        f"本通报的正文系误发，已撤回。理由：{reasons}",
        f"The text of this result was published by mistake and has been withdrawn. Reason: {reasons}",
    )


def default_summary(text: str) -> str:
    """Return the first sentences of a result text, as a fallback summary when no officer has written one."""
    if len(text) <= MAX_SUMMARY_LENGTH:
        return text
    sentence_ends = [match.end() for match in _SENTENCE_END.finditer(text, 0, MAX_SUMMARY_LENGTH)]
    return (
        text[: sentence_ends[-1]].strip() if sentence_ends else shortened(text, MAX_SUMMARY_LENGTH)
    )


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
