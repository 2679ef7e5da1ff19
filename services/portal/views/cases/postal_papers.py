"""The papers of a case that go by post: which are unsent or late, and how the member gets its time back."""

from dataclasses import dataclass
from datetime import date

from services.portal.client.cases.postings import Posting
from services.portal.client.cases.violation_cases import CaseEntry
from services.portal.documents.case_letters import POSTAL_TITLES
from services.portal.documents.postal_service import DEADLINE_OF
from services.portal.views.cases.case_file import CaseFile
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
        return str(POSTAL_TITLES[self.entry.action])

    @property
    def is_unsent(self) -> bool:
        return not (self.posting.posted_on or self.posting.is_obsolete)

    @property
    def deadline(self) -> str:
        """The key of the member's deadline that the paper starts."""
        return DEADLINE_OF[self.entry.action]

    @property
    def days_late(self) -> int:
        """The days between the paper's date and its posting, or today if it is unsent."""
        issued_on = self.formats.local_date(self.entry.entered_at)
        return ((self.posting.posted_on or self.today) - issued_on).days

    @property
    def remedy(self) -> str | None:
        """The action that gives the member the time it lost through late posting, or None if there is no need or way."""
        if self.entry.action not in DEADLINE_OF:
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
        if status == "hearing" and self.entry.action == "service":
            return "returning"  # allegations can be served only during the investigation
        # Repeat the original action, if the case is still at a stage that allows it.
        return self.entry.action if status in ("investigation", "hearing") else None

    def _makes_up(self, later: CaseEntry) -> bool:
        """Check whether a later entry makes up for the delay: a review, or an extension since the posting."""
        if later.action == "extension" and later.details.deadline == self.deadline:
            extended_on = self.formats.local_date(later.entered_at)
            return extended_on >= (self.posting.posted_on or self.today)
        return later.action == "reconsideration-request"
