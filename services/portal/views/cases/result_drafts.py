"""What the forms for publishing and correcting a result propose.

A later edition starts from the published one, because the reasons in the docket may contain what that left out.
"""

from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Any

from services.portal.client.cases.results import Result
from services.portal.client.cases.violation_cases import CaseEntry, Redaction
from services.portal.client.models import Text
from services.portal.views.cases.case_file import RESULT_TEXTS, RULINGS, CaseFile

_BEFORE_APPEAL_DECISION = "\n\n复核决定："
"""The separator between rulings, which means "Appeal decision:"."""


@dataclass(frozen=True)
class ResultDraft:
    """The proposed content of an edition, and what the officer must be told about it.

    - ``lacks_earlier_text``: the published edition is blocked, or has only the placeholder for an unapproved text.
    - ``is_translation_incomplete``: only the Chinese text has the latest ruling.
    - ``needs_summary``: the earlier summary, or the first sentences that stand in for one, may no longer be true.
    """

    text: Text = field(default_factory=Text)
    summary: Text | None = None
    omissions: Sequence[Redaction] = ()
    lacks_earlier_text: bool = False
    is_translation_incomplete: bool = False
    needs_summary: bool = False

    @property
    def initial_texts(self) -> dict[str, Any]:
        summary = self.summary or Text()
        return {
            "text_zh": self.text.zh,
            "text_en": self.text.en,
            "summary_zh": summary.zh,
            "summary_en": summary.en,
        }


def draft_publication(file: CaseFile, edition: Result | None, *, has_breach: bool) -> ResultDraft:
    """Propose the latest published ``edition``, if there is one, followed by the reasons of the rulings since.

    A ruling that clears the member is proposed alone.
    """
    entries = [
        entry for entry in file.docket if not edition or entry.entered_at > edition.published_at
    ]
    rulings = [entry for entry in entries if entry.action in RULINGS]
    reasons = [ruling.text or "" for ruling in rulings]

    if not has_breach:
        return ResultDraft(Text(zh=reasons[-1] if reasons else None))
    if not edition or not _sources_of(edition, file):
        text = Text(zh=_BEFORE_APPEAL_DECISION.join(reasons))
        return ResultDraft(text, lacks_earlier_text=edition is not None)

    is_upheld = all(ruling.details.outcome == "confirmed" for ruling in rulings)
    # A stay moves the day of an expulsion, even if the decision is upheld.
    was_stayed = any(entry.details.stay == "granted" for entry in entries)
    needs_summary = was_stayed or not is_upheld

    return ResultDraft(
        Text(zh=_BEFORE_APPEAL_DECISION.join([edition.text_zh, *reasons]), en=edition.text_en),
        summary=None if needs_summary else _written_summary(edition, file),
        omissions=kept_omissions(file, edition),
        is_translation_incomplete=bool(edition.text_en),
        needs_summary=needs_summary,
    )


def draft_correction(file: CaseFile, edition: Result | None) -> ResultDraft:
    """Propose the text that was submitted last, which is published or awaits approval, unless a block came after it."""
    latest = file.last(*RESULT_TEXTS)
    if not (edition and latest and latest.details.text):
        return ResultDraft()

    if edition.blocked_at and latest.entered_at <= edition.blocked_at:
        return ResultDraft(lacks_earlier_text=True)
    return ResultDraft(latest.details.text, latest.details.summary, kept_omissions(file, edition))


def kept_omissions(file: CaseFile, edition: Result) -> list[Redaction]:
    """Return the omissions that a correction of ``edition`` declares: its own, or those that await approval."""
    publication = file.last("publication")
    is_placeholder = not edition.blocked_at and not _sources_of(edition, file)
    if publication and is_placeholder:
        return publication.details.redactions
    return [Redaction.model_validate(omission) for omission in edition.redactions]


def _sources_of(edition: Result, file: CaseFile) -> list[CaseEntry]:
    """Return the entries that submitted the edition's text. The notice of a block and the placeholder have none."""
    return [entry for entry in file.docket if entry.details.text == edition.text]


def _written_summary(edition: Result, file: CaseFile) -> Text | None:
    """Return the edition's summary as an officer wrote it. The API fills a missing one with the first sentences."""
    for entry in reversed(_sources_of(edition, file)):
        summary = entry.details.summary
        if summary in (edition.summary, Text(zh=edition.summary_zh)):
            return summary
    return None
