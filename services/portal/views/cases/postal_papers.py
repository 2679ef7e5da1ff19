"""A paper of a case that goes by post."""

from dataclasses import dataclass
from datetime import date

from services.portal.client.cases.postings import Posting
from services.portal.client.cases.violation_cases import CaseEntry
from services.portal.documents.postal_service import POSTAL_TITLES, paper_kind


@dataclass(frozen=True)
class PostalPaper:
    """``opened_on`` is set if the member has opened the paper online after all."""

    entry: CaseEntry
    posting: Posting
    today: date
    opened_on: date | None

    @property
    def title(self) -> str:
        return str(POSTAL_TITLES[paper_kind(self.entry, self.posting)])

    @property
    def is_unsent(self) -> bool:
        return not (self.posting.posted_on or self.posting.is_obsolete or self.opened_on)
