"""Rules for the editions of a published result: their texts, and which member they name."""

import re
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Any, Literal

from services.cases.docket.domain.acts import Addendum, Measure, Publication, ResultText, Verdict
from services.cases.docket.domain.lifecycle import Action
from services.cases.docket.domain.matter import DocketEntry, Matter
from shared.kernel.actor import Subject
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

MAX_SUMMARY_LENGTH = 200
_SENTENCE_END = re.compile(r"[。！？\n]|[.!?](?=\s+[A-Z“\"]|\s*$)")


WithdrawnMeasure = Measure | Literal["none"]
"""What an earlier edition had published against a member that is now cleared. ``none`` is a breach without a sanction."""


@dataclass(frozen=True, slots=True)
class ResultEdition:
    """An edition of a violation case's published result.

    ``member_id`` is the member that breached the convention. ``cleared_member_id`` is one that wants its clearance known.
    """

    number: int
    edition: int
    verdict: Verdict
    member_id: str | None
    measure: Measure | None
    provisions: list[str]
    text_zh: str
    text_en: str | None
    summary_zh: str | None
    summary_en: str | None
    redactions: list[dict[str, str]]
    days: int
    missed_deadlines: int
    blocked_at: datetime | None
    document_number: str | None
    issued_measure: Measure | None
    withdrawn_measure: WithdrawnMeasure | None
    cleared_member_id: str | None


def withdrawn_measure(earlier: Sequence[ResultEdition]) -> WithdrawnMeasure | None:
    """Return what an edition that finds no breach withdraws, or None if none of the ``earlier`` ones named the member.

    ``earlier`` is sorted newest first.
    """
    accusing = [edition for edition in earlier if edition.member_id]
    if not accusing:
        return None
    return next((edition.issued_measure for edition in accusing if edition.issued_measure), "none")


def is_hidden_from_others(edition: ResultEdition, latest: ResultEdition) -> bool:
    """Check whether other members get an edition without its member and texts, because the latest has dropped the name."""
    if latest.member_id:
        return False
    return bool(edition.member_id or (edition.cleared_member_id and not latest.cleared_member_id))


def last_ruling(matter: Matter) -> DocketEntry[Any]:
    """Return a decided case's latest ruling: the docket entry of its decision, discontinuance or reconsideration."""
    return [entry for entry in matter.entries if entry.action in RULINGS][-1]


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
    needs_approval = own_text_needs_approval(matter, latest.subject, has_four_eyes=has_four_eyes)
    return submitted if repeats_reasons or not needs_approval else None


def own_text_needs_approval(matter: Matter, author: Subject | None, *, has_four_eyes: bool) -> bool:
    """Check whether a second officer must approve a result text by ``author`` that is not just the ruling's reasons."""
    rulings = [entry for entry in matter.entries if entry.action in RULINGS]
    made_ruling = bool(rulings) and rulings[-1].subject == author
    return has_four_eyes and not made_ruling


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
