"""Batches of access codes, with which members' legal representatives link their accounts."""

from datetime import date, datetime

from pydantic import Field

from services.portal.client.endpoints import Endpoints
from services.portal.client.models import Listing, Model, Named, Record, Subject
from shared.http.lists.paging import MAX_PAGE_SIZE


class NotAppointed(Model):
    member_id: str
    email: str
    reason: str


class Successor(Model):
    """The new legal representative whom an access code is for, and the day from which it replaces the predecessor."""

    name: str
    effective_on: date


class AccessCodeBatch(Record):
    """A batch of access codes.

    ``addresses`` counts the people whom an import named by e-mail address. They need no code.
    """

    id: str
    codes: int
    addresses: int
    not_appointed: list[NotAppointed]
    member_id: str | None
    reasons: str | None
    issued_by: Subject
    released_by: Subject | None
    issued_at: datetime
    expires_at: datetime
    successor: Successor | None = None


class Nominee(Named):
    """A person who becomes a member's legal representative when the batch is approved."""

    member_id: str
    email: str
    appointed_at: datetime | None
    person: str = Field(alias="name")


class ClaimCodesApi(Endpoints):
    async def listing(self, cursor: str | None = None) -> Listing[AccessCodeBatch]:
        return await self._get(Listing[AccessCodeBatch], "claim-codes", cursor=cursor)

    async def get(self, id: str) -> AccessCodeBatch:
        return await self._get(AccessCodeBatch, "claim-codes", id)

    async def nominees(self, id: str, cursor: str | None = None) -> Listing[Nominee]:
        return await self._get(
            Listing[Nominee], "claim-codes", id, "addresses", cursor=cursor, limit=MAX_PAGE_SIZE
        )

    async def issue(self, *, also_again: bool, ends_earlier: bool) -> str:
        """Issue codes to the members without a representative, and return them as CSV."""
        body = {"also_again": also_again, "ends_earlier": ends_earlier}
        return (await self._request("POST", "claim-codes", body=body)).text

    async def issue_for_import(self, import_id: str) -> str:
        """Issue codes to the members of one import, and return them as CSV."""
        return (await self._request("POST", "imports", import_id, "claim-codes")).text

    async def approve(self, id: str) -> None:
        await self._request("POST", "claim-codes", id, "release")
