"""Quotes the convention as it stood when a paper was issued, and notes what has changed in it since."""

from collections.abc import Iterable
from dataclasses import dataclass
from datetime import datetime

from services.portal.client.endpoints import all_pages
from services.portal.client.lookups import Convention
from services.portal.documents.notes import Note
from services.portal.web.citations import Citation, Quotation
from services.portal.web.i18n import _, localized
from services.portal.web.page import Page


@dataclass(frozen=True)
class ConventionAtIssue:
    """``version`` was in force at ``issued_at``. It is None if that cannot be read, or no text has been imported."""

    page: Page
    issued_at: datetime
    version: int | None

    @classmethod
    async def read(cls, page: Page, issued_at: datetime) -> ConventionAtIssue:
        version = page.site.versions_at.get(issued_at) or await _version_at(page, issued_at)
        if version:
            page.site.versions_at[issued_at] = version
        return cls(page, issued_at, version)

    async def quote(self, provision: str, version: int | None = None) -> Quotation:
        """Quote a provision in ``version``, which defaults to the one in force at the issue."""
        texts = self.page.site.texts
        citation = await texts.cite(provision, version or self.version)
        at_issue = await texts.cite(provision, self.version or version)
        return Quotation(citation, names_version=citation.text != at_issue.text)

    async def notes(self, quotations: Iterable[Quotation]) -> list[Note]:
        """Note that a quoted text has been imported again, and that a quoted provision has been amended."""
        texts = self.page.site.texts
        notes: list[Note] = []
        for quotation in quotations:
            quoted = await self.page.optional(texts.convention(quotation.citation.version))
            notes += import_notes(quoted, self.issued_at)
            notes += await self._amendment_notes(quotation.citation)
        return notes

    async def _amendment_notes(self, citation: Citation) -> list[Note]:
        texts = self.page.site.texts
        today = await self.page.optional(texts.convention())
        changed_in = (
            {provision.id: provision.changed_in for provision in today.provisions} if today else {}
        )

        latest_change = changed_in.get(citation.id, 0)
        if self.version is None or latest_change <= self.version:
            return []

        amending = await self.page.optional(texts.convention(latest_change))
        text = _(
            "%(article)s has been amended. The wording that applied is quoted.",
            article=localized(citation.label),
        )
        return [Note(amending.version.in_force_on if amending else None, text)]


def import_notes(convention: Convention | None, issued_at: datetime) -> list[Note]:
    """Mark that a version of the convention has been imported again since a paper cited it."""
    imported_at = convention.version.imported_at if convention else None
    if imported_at is None or imported_at <= issued_at:
        return []

    text = _("The text of the convention has been imported again, and is cited as corrected.")
    return [Note(imported_at, text, is_correction=True)]


async def _version_at(page: Page, issued_at: datetime) -> int | None:
    """Return the number of the version in force at a time. A version that was published later that day is not."""
    versions = await page.optional(all_pages(page.api.convention.versions)) or []
    issued_on = page.formats.local_date(issued_at)

    in_force = [
        version.version
        for version in versions
        if version.in_force_on
        and version.in_force_on <= issued_on
        and (version.promulgated_at or issued_at) <= issued_at
    ]
    return max(in_force, default=1 if versions else None)
