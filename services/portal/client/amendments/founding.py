"""The founding of a new convention: its founding members, their signatures and the publication."""

from collections.abc import Sequence
from datetime import date, datetime

from services.portal.client.endpoints import Endpoints
from services.portal.client.membership.imports import ListWarning
from services.portal.client.models import Account, Input, Model, Named, Record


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
        return [account.sub for account in accounts if account]


class Founder(Named):
    """A founding member. Only secretaries get ``emails`` and ``particulars``."""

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
    warnings: list[ListWarning]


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

    async def name(
        self, founders: str | Sequence[FounderInput], *, dry_run: bool = False
    ) -> Founding:
        """Name the founding members. ``founders`` can be the text of a table."""
        if isinstance(founders, str):
            body = {"table": founders}
            return await self._send("POST", Founding, "founding", body=body, dry_run=dry_run)
        return await self._send(
            "POST", Founding, "founding", body={"units": founders}, dry_run=dry_run
        )

    async def sign(self, text_digest: str, rulebook_version: int) -> Founding:
        body = {"text_digest": text_digest, "rulebook_version": rulebook_version}
        return await self._send("POST", Founding, "founding", "signatures", body=body)

    async def publish(self) -> None:
        await self._request("POST", "founding", "publication")
