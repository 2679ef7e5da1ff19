"""The founding of a new convention: its founding members, their signatures and the publication."""

from collections.abc import Sequence
from datetime import date, datetime

from services.portal.client.endpoints import Endpoints
from services.portal.client.models import Input, Model, Named, Record, Subject


class Account(Subject):
    issuer: str


class FounderDetails(Model):
    legal_name_zh: str
    legal_name_en: str
    identifier: str
    sectors: list[str]
    legal_representative: str
    legal_representative_subject: Account
    entrusted_subject: Account | None
    contact_email: str

    @property
    def signatories(self) -> list[str]:
        accounts = (self.legal_representative_subject, self.entrusted_subject)
        return [one.sub for one in accounts if one]


class Founder(Named):
    """Only secretaries get ``emails`` and ``particulars``."""

    signed_at: datetime | None
    has_lost_sector: bool
    emails: list[str]
    particulars: FounderDetails | None


class Founding(Record):
    status: str
    units: list[Founder]
    created_at: datetime
    valid_on: date | None
    publish_by: date | None
    published_on: date | None
    is_late: bool


class AccountInput(Input):
    sub: str
    issuer: str | None


class FounderInput(Input):
    legal_name_zh: str
    legal_name_en: str | None
    identifier: str
    sectors: list[str]
    legal_representative: str
    legal_representative_subject: AccountInput
    entrusted_subject: AccountInput | None
    contact_email: str


class FoundingApi(Endpoints):
    async def get(self) -> Founding:
        return await self._get(Founding, "founding")

    async def name_from_table(self, table: str) -> None:
        await self._request("POST", "founding", body={"table": table})

    async def name(self, founders: Sequence[FounderInput]) -> None:
        await self._request("POST", "founding", body={"units": founders})

    async def sign(self, text_digest: str, rulebook_version: int) -> Founding:
        body = {"text_digest": text_digest, "rulebook_version": rulebook_version}
        return await self._send("POST", Founding, "founding", "signatures", body=body)

    async def publish(self) -> None:
        await self._request("POST", "founding", "publication")
