"""The papers of a case that go by post: which are unsent or late, and how the member gets its time back."""

from dataclasses import dataclass
from datetime import date

from services.portal.client.cases.postings import Posting
from services.portal.client.cases.violation_cases import CaseEntry
from services.portal.documents.postal_service import POSTAL_TITLES, deadline_started_by, paper_kind
from services.portal.views.cases.case_file import HEARING, CaseFile
from services.portal.web.formats import Formats


@dataclass(frozen=True)
class PostalPaper:
    """A paper in the case ``file`` that goes by post."""

    file: CaseFile
    entry: CaseEntry
    posting: Posting
    today: date
    formats: Formats

    @property
    def title(self) -> str:
        return str(POSTAL_TITLES[paper_kind(self.entry, self.posting)])

    @property
    def is_unsent(self) -> bool:
        return not (self.posting.posted_on or self.posting.is_obsolete)

    @property
    def deadline(self) -> str | None:
        """The key of the member's deadline that the paper starts, if any."""
        return deadline_started_by(self.entry)

    @property
    def days_late(self) -> int:
        """The days between the paper's date and its posting, or today if it is unsent."""
        issued_on = self.formats.local_date(self.entry.entered_at)
        return ((self.posting.posted_on or self.today) - issued_on).days

    @property
    def remedy(self) -> str | None:
        """The action that gives the member the time it lost through late posting, or None if there is no need or way."""
        if self.deadline is None:
            return None

        later = (entry for entry in self.file.docket if entry.number > self.entry.number)
        # An extension since the posting, or a request for reconsideration, already makes up for the delay.
        if not self.days_late or self.posting.is_obsolete or any(map(self._makes_up, later)):
            return None

        status = self.file.case.status
        if self.file.running(self.deadline) and status != "published":
            return "extension"
        if status in ("decided", "published"):
            return "reopening"
        return self._repeating_action if status in ("investigation", "hearing") else None

    @property
    def _repeating_action(self) -> str:
        """The action that starts the paper's deadline again. Allegations can be served only during the investigation."""
        if self.deadline == HEARING:
            return "findings"
        return "service" if self.file.case.status == "investigation" else "returning"

    def _makes_up(self, later: CaseEntry) -> bool:
        """Check whether a later entry makes up for the delay: a review, or an extension since the posting."""
        if later.action == "extension" and later.details.deadline == self.deadline:
            extended_on = self.formats.local_date(later.entered_at)
            return extended_on >= (self.posting.posted_on or self.today)
        return later.action == "reconsideration-request"
