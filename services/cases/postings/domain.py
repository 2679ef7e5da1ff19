"""Rules for papers that are sent by post."""

from datetime import date

from services.cases.postings.errors import PostingOutOfRange


def check_posting_day(posted_on: date, *, issued_on: date, today: date) -> None:
    """Raise ``PostingOutOfRange`` if the day is before the paper was issued, or in the future."""
    if not issued_on <= posted_on <= today:
        raise PostingOutOfRange(earliest_on=issued_on.isoformat(), latest_on=today.isoformat())
