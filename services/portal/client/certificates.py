"""Certificates of membership, and clearances (certificates that no violation has been published)."""

import math
from datetime import date, datetime

from services.portal.client.endpoints import Endpoints
from services.portal.client.models import Listing, Model, Named, Text
from shared.http.lists.paging import MAX_PAGE_SIZE


class CertificateOrClearance(Named):
    """Either kind of certificate. ``original`` is the JSON whose hash is in the public log."""

    id: str
    url: str
    member_id: str
    identifier: str | None
    issued_at: datetime
    original: str


class SignedText(Model):
    convention_version: int
    text_digest: str


class Certificate(CertificateOrClearance):
    """A certificate of membership. For a past membership, ``ended_on`` is set and ``as_of`` is its last day."""

    member_since: date
    as_of: date
    ended_on: date | None = None
    register_version: int
    signed_text: SignedText | None
    name_status: str = "confirmed"


class NameStatus(Model):
    status: str


class ConventionTitle(Model):
    is_summary: bool
    titles: Text


class LogKey(Model):
    verifier: str
    is_witness: bool


class Log(Model):
    signed_at: datetime
    next_checkpoint_at: datetime
    keys: list[LogKey]

    @property
    def minutes_between_checkpoints(self) -> int:
        return math.ceil((self.next_checkpoint_at - self.signed_at).total_seconds() / 60)


class CertificatesApi(Endpoints):
    async def listing(self, member_id: str, cursor: str | None = None) -> Listing[Certificate]:
        return await self._get(
            Listing[Certificate],
            "members",
            member_id,
            "certificates",
            cursor=cursor,
            limit=MAX_PAGE_SIZE,
        )

    async def get(self, member_id: str, id: str) -> Certificate:
        return await self._get(Certificate, "members", member_id, "certificates", id)

    async def issue(self, member_id: str) -> CertificateOrClearance:
        return await self._send(
            "POST", CertificateOrClearance, "members", member_id, "certificates"
        )

    async def issue_past(self, member_id: str) -> CertificateOrClearance:
        return await self._send(
            "POST", CertificateOrClearance, "members", member_id, "past-certificates"
        )

    async def clearances(
        self, member_id: str, cursor: str | None = None
    ) -> Listing[CertificateOrClearance]:
        return await self._get(
            Listing[CertificateOrClearance],
            "clearances",
            member_id,
            cursor=cursor,
            limit=MAX_PAGE_SIZE,
        )

    async def clearance(self, member_id: str, id: str) -> CertificateOrClearance:
        return await self._get(CertificateOrClearance, "clearances", member_id, id)

    async def issue_clearance(self, member_id: str) -> CertificateOrClearance:
        return await self._send("POST", CertificateOrClearance, "clearances", member_id)

    async def name_status(self, issued: CertificateOrClearance) -> str:
        """Return whether a registrar has confirmed the name. The cases service, which issues clearances, cannot tell."""
        if isinstance(issued, Certificate):
            return issued.name_status

        names = issued.model_dump(include={"legal_name_zh", "legal_name_en"})
        name_check = await self._get(
            NameStatus,
            "members",
            issued.member_id,
            "name-status",
            issued_at=issued.issued_at.isoformat(),
            **names,
        )
        return name_check.status

    async def verify(self, id: str) -> Certificate:
        return await self._get(Certificate, "certificates", id)

    async def verify_clearance(self, id: str) -> CertificateOrClearance:
        return await self._get(CertificateOrClearance, "clearance-certificates", id)

    async def convention_title(self, on: date | None = None) -> ConventionTitle:
        return await self._get(ConventionTitle, "convention", on=on)

    async def log(self) -> Log:
        return await self._get(Log, "log")
