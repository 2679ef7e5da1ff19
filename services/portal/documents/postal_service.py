"""The kinds of letter in a case, and what a decision says about those that went by post."""

from datetime import date

from services.portal.client.cases.postings import Posting
from services.portal.client.cases.violation_cases import CaseEntry
from services.portal.documents.model import Paragraph
from services.portal.documents.office import IssuingOffice, quoted
from services.portal.documents.postal_notices import NOTICE_TITLES
from services.portal.web.i18n import _, _l

TITLES = {
    "service": _l("Notice of investigation"),
    "findings": _l("Notice of findings"),
    "decision": _l("Decision on the case"),
    "reconsideration": _l("Decision on reconsideration"),
}
"""The actions that issue a letter, with its title."""

POSTAL_TITLES = {
    **TITLES,
    "reopening": _l("Notice of reopening"),
    "letter-in-error": _l("Notice of a letter entered in error"),
    **NOTICE_TITLES,
}
"""The title of each kind of paper. A member that is reached by post gets more letters than others."""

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
    office: IssuingOffice, title: str, paper: CaseEntry, posted_on: date | None
) -> Paragraph:
    """State in a decision when an earlier letter (``paper``) was sent by post, or that this had not been recorded."""
    quoted_title = quoted(title)
    issued_on = office.day(paper.entered_at)

    if posted_on:
        return Paragraph(
            _(
                "The %(title)s of %(date)s was posted to the respondent on %(posted)s.",
                posted=office.day(posted_on),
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
