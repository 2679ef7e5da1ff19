"""What the letters of a case say about papers that go by post."""

from collections.abc import Sequence

from services.portal.client.cases.postings import Posting
from services.portal.client.cases.violation_cases import CaseEntry
from services.portal.documents.model import Paragraph
from services.portal.documents.office import IssuingOffice, quoted
from services.portal.web.i18n import _

_DEADLINE_OF_ACTION = {
    "service": "violation.response_term",
    "findings": "violation.hearing_term",
    "decision": "violation.reconsideration_term",
    "reconsideration": "violation.reconsideration_term",
}


def paper_kind(entry: CaseEntry, posting: Posting | None) -> str:
    """Return the kind of the letter for a docket entry. The API names it only for a paper that goes by post."""
    if posting and posting.kind:
        return posting.kind
    if entry.details.letter_in_error:
        return "letter-in-error"
    return "reopening" if entry.details.reopens else entry.action


def deadline_started_by(entry: CaseEntry) -> str | None:
    """Return the key of the member's deadline that an entry starts, or None if it starts none."""
    if entry.details.reopens:
        return "violation.response_term"
    # The service itself restarts a deadline for a new respondent.
    if entry.action == "extension" and entry.capacity is None:
        return entry.details.deadline
    return _DEADLINE_OF_ACTION.get(entry.action)


def posting_record(
    office: IssuingOffice, title: str, paper: CaseEntry, posting: Posting, ruling: CaseEntry
) -> Paragraph:
    """State when a case letter (``paper``) was sent by post, or that this had not been recorded before ``ruling``.

    A posting that is recorded later must not change the text of the decision.
    """
    quoted_title = quoted(title)
    issued_on = office.day(paper.entered_at)

    # ``marked_after`` is the number of the last docket entry at the time when the posting was recorded.
    if posting.posted_on and posting.marked_after and posting.marked_after < ruling.number:
        return Paragraph(
            _(
                "The %(title)s of %(date)s was posted to the respondent on %(posted)s.",
                posted=office.day(posting.posted_on),
                title=quoted_title,
                date=issued_on,
            )
        )
    return Paragraph(
        _(
            "The respondent could not open the %(title)s of %(date)s online when it was issued, and no posting had "
            "been recorded by the time of this decision.",
            title=quoted_title,
            date=issued_on,
        )
    )


def extension_note(office: IssuingOffice, paper: CaseEntry, later: Sequence[CaseEntry]) -> str:
    """Return a note if the ``later`` docket entries extend the deadline in the letter ``paper``, or else ""."""
    rule = deadline_started_by(paper)
    if rule is None:
        return ""

    until = None
    for entry in later:
        # A later paper starts this deadline again, so further extensions belong to that paper.
        if entry.action != "extension" and deadline_started_by(entry) == rule:
            break
        if entry.action == "extension" and entry.details.deadline == rule:
            until = entry.details.until

    if until is None:
        return ""
    return _("(The deadline in this letter has been extended to %(date)s.)", date=office.day(until))
