"""The results of violation cases, which are published to members."""

from datetime import date, datetime

from services.portal.client.cases.matters import Deadline
from services.portal.client.endpoints import Endpoints, non_empty_fields
from services.portal.client.models import Listing, Model, NextNumber, Text
from shared.http.lists.paging import MAX_PAGE_SIZE


class AppliedProvision(Model):
    provision: str
    convention_version: int


class PublishedFinding(Model):
    provision: str
    is_breach: bool


class PublishedOutcome(Model):
    """The sanction of a result, or why a cancellation has none."""

    measure: str | None
    left_before_cancellation: bool
    already_expelled: bool


class Development(Model):
    """A fact of the case that qualifies a result today, such as an appeal."""

    kind: str
    on: date


class IssuedResult(Model):
    """The fields of an edition that only a correction changes. It has a ``member_id`` only if a breach was found."""

    number: int
    edition: int
    verdict: str
    member_id: str | None
    applied: list[AppliedProvision]
    findings: list[PublishedFinding]
    text_zh: str
    text_en: str | None
    summary_zh: str
    summary_en: str | None
    redactions: list[dict[str, str]]
    days: int
    missed_deadlines: int
    published_at: datetime
    document_number: str | None
    withdrawn_measure: str | None = None
    cleared_member_id: str | None = None

    @property
    def named_member_id(self) -> str | None:
        return self.member_id or self.cleared_member_id

    @property
    def reference(self) -> str:
        return f"V-{self.number:06}"

    @property
    def text(self) -> Text:
        return Text(zh=self.text_zh, en=self.text_en)

    @property
    def summary(self) -> Text:
        return Text(zh=self.summary_zh, en=self.summary_en)


class Result(IssuedResult, PublishedOutcome):
    """One edition of a result, with where it stands today. ``developments`` has the most important first."""

    blocked_at: datetime | None
    allowed_actions: list[str]
    as_issued: PublishedOutcome | None = None
    developments: list[Development] = []
    is_hidden: bool = False
    ended_on: date | None = None
    upheld_on: date | None = None


class CaseHandlingStep(Model):
    number: int
    action: str
    entered_at: datetime
    capacity: str | None
    is_entered_in_error: bool = False
    letter_in_error: int | None = None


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
    met_only_in_error: list[str] = []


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
