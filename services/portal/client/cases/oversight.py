"""Supervision of the association: sealed complaints to the authority, and the statistics of violation cases."""

from collections.abc import Sequence
from datetime import datetime

from services.portal.client.endpoints import Endpoints, non_empty_fields
from services.portal.client.models import Input, Items, Listing, Model


class EncodedFile(Input):
    """A file that is sealed together with a complaint. ``content`` is Base64."""

    name: str
    content: str


class SealedComplaintReceipt(Model):
    """Signed proof that a complaint was delivered."""

    sha256: str
    hour: str
    signature: str

    @property
    def arrived_at(self) -> datetime:
        """The hour of arrival. ``hour`` stays a string, because the signature covers its exact spelling."""
        return datetime.fromisoformat(self.hour)


class FiledSealedComplaint(Model):
    """The confirmation of a sealed complaint. ``code`` is None if the complaint continues an earlier one."""

    code: str | None
    receipt: SealedComplaintReceipt
    is_repeated: bool = False


class AuthorityReply(Model):
    """The authority's reply to a sealed complaint.

    ``text`` is None if the reply was not encrypted for the complainant's code.
    """

    hour: datetime
    text: str | None


class SealedComplaint(Model):
    id: str
    hour: datetime
    thread: str
    is_answered: bool

    @property
    def thread_label(self) -> str:
        """The short label that a complaint shares with its additions. The offline tools show the same one."""
        return self.thread[:8].upper()


class YearlyCount(Model):
    year: int
    count: int


class MeasureCount(YearlyCount):
    measure: str | None


class VerdictCount(YearlyCount):
    verdict: str


class ProvisionCount(YearlyCount):
    provision: str


class DurationCount(YearlyCount):
    months: int
    terms_kept: bool


class Statistics(Model):
    outcomes: list[MeasureCount]
    without_breach: list[VerdictCount]
    provisions: list[ProvisionCount]
    times: list[DurationCount]

    @property
    def years(self) -> list[int]:
        """The years that have a figure, latest first."""
        counts = (*self.outcomes, *self.without_breach, *self.provisions, *self.times)
        return sorted({count.year for count in counts}, reverse=True)


class OversightApi(Endpoints):
    async def file(
        self, text: str, member: str, files: Sequence[EncodedFile], code: str, new_code: str
    ) -> FiledSealedComplaint:
        body = non_empty_fields(
            text=text, member=member, attachments=files, code=code, new_code=new_code
        )
        return await self._send("POST", FiledSealedComplaint, "oversight-reports", body=body)

    async def replies(self, code: str) -> Items[AuthorityReply]:
        body = {"code": code}
        return await self._send(
            "POST", Items[AuthorityReply], "oversight-reports", "follow-up", body=body
        )

    async def listing(self, cursor: str | None, answered: bool | None) -> Listing[SealedComplaint]:
        return await self._get(
            Listing[SealedComplaint], "oversight-reports", answered=answered, cursor=cursor
        )

    async def answer(self, id: str, sealed: str, written_for: str) -> None:
        body = {"report_id": written_for, "sealed": sealed}
        await self._request("POST", "oversight-reports", id, "answer", body=body)

    async def public_statistics(self) -> Statistics:
        return await self._get(Statistics, "case-statistics")

    async def full_statistics(self) -> Statistics:
        return await self._get(Statistics, "case-results", "statistics")
