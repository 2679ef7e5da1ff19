"""The results of violation cases, which are published to members."""

from datetime import datetime

from services.portal.client.cases.matters import Deadline
from services.portal.client.endpoints import Endpoints, non_empty_fields
from services.portal.client.models import Listing, Model, NextNumber, Text
from shared.http.paging import MAX_PAGE_SIZE


class AppliedProvision(Model):
    provision: str
    convention_version: int


class PublishedFinding(Model):
    provision: str
    is_breach: bool


class Result(Model):
    """One edition of a result. It names a member only if a breach was found."""

    number: int
    edition: int
    verdict: str
    measure: str | None
    member_id: str | None
    applied: list[AppliedProvision]
    findings: list[PublishedFinding]
    text_zh: str
    text_en: str | None
    summary_zh: str
    summary_en: str | None
    redactions: list[dict[str, str]]
    left_before_cancellation: bool
    already_expelled: bool
    days: int
    missed_deadlines: int
    published_at: datetime
    blocked_at: datetime | None
    allowed_actions: list[str]
    document_number: str | None

    @property
    def reference(self) -> str:
        return f"V-{self.number:06}"

    @property
    def text(self) -> Text:
        return Text(zh=self.text_zh, en=self.text_en)

    @property
    def summary(self) -> Text:
        return Text(zh=self.summary_zh, en=self.summary_en)


class CaseHandlingStep(Model):
    action: str
    entered_at: datetime
    capacity: str | None


class Assignment(Model):
    capacity: str
    since: datetime
    until: datetime | None


class Handling(Model):
    """The steps, deadlines and officers of a case, without texts and names."""

    steps: list[CaseHandlingStep]
    deadlines: list[Deadline]
    officers: list[Assignment]
    rejected_challenges: list[str]


class ResultsApi(Endpoints):
    async def listing(
        self,
        cursor: str | None = None,
        *,
        q: str = "",
        provision: str = "",
        measure: str = "",
        unit: str = "",
        year: int | None = None,
        limit: int = 50,
    ) -> Listing[Result]:
        filters = non_empty_fields(q=q, provision=provision, measure=measure, unit=unit, year=year)
        return await self._get(
            Listing[Result], "case-results", cursor=cursor, limit=limit, **filters
        )

    async def editions(self, number: int, cursor: str | None = None) -> Listing[Result]:
        """List the editions of a result, newest first."""
        return await self._get(
            Listing[Result], "case-results", number, "editions", cursor=cursor, limit=MAX_PAGE_SIZE
        )

    async def next_number(self) -> NextNumber:
        return await self._get(NextNumber, "case-results", "next-document-number")

    async def handling(self, number: int) -> Handling:
        return await self._get(Handling, "case-results", number, "supervision-pack")

    async def block(self, number: int, reasons: str, edition: int | None) -> None:
        """Withdraw the text of one edition, or of all."""
        body = non_empty_fields(reasons=reasons, edition=edition)
        await self._request("POST", "case-results", number, "blocking", body=body)
