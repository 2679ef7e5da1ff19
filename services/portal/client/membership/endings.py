"""Terminations of memberships."""

from datetime import date, datetime

from services.portal.client.endpoints import Endpoints, non_empty_fields
from services.portal.client.models import Listing, Model, Named, Record, Subject


class Objection(Model):
    member_id: str
    reasons: str


class Reversal(Model):
    evidence: str
    entered_by: Subject


class Ending(Named, Record):
    """The termination of a membership.

    ``evidence`` is set if a registrar recorded the termination. ``reasons`` answer the objections.
    """

    id: str
    status: str
    member_id: str
    kind: str
    successor_member_id: str | None
    effective_on: date
    dissolved_on: date | None
    evidence: str | None
    entered_by: Subject | None
    confirmed_by: Subject | None
    objections: list[Objection]
    reasons: str | None
    reversal: Reversal | None
    outcome: str | None
    created_at: datetime
    entered_by_mistake: bool = False
    without_access: list[str] | None = None

    @property
    def shown_kind(self) -> str:
        return "mistake" if self.entered_by_mistake else self.kind


class EarliestEndings(Model):
    written_withdrawal_on: date
    merger_or_dissolution_on: date


class EarliestWithdrawal(Model):
    as_of: date
    earliest_on: date


class EndingsApi(Endpoints):
    async def listing(self, cursor: str | None = None) -> Listing[Ending]:
        return await self._get(Listing[Ending], "endings", cursor=cursor)

    async def earliest(self) -> EarliestEndings:
        return await self._get(EarliestEndings, "endings", "earliest-dates")

    async def earliest_withdrawal(self) -> EarliestWithdrawal:
        return await self._get(EarliestWithdrawal, "endings", "earliest-withdrawal")

    async def get(self, id: str) -> Ending:
        return await self._get(Ending, "endings", id)

    async def approve(self, id: str, reasons: str) -> Ending:
        """Approve the termination, or its reversal if one has been requested."""
        body = non_empty_fields(reasons=reasons)
        return await self._send("POST", Ending, "endings", id, "confirmation", body=body)

    async def object_to(self, id: str, reasons: str) -> None:
        await self._request("POST", "endings", id, "objection", body={"reasons": reasons})

    async def reverse(self, id: str, evidence: str) -> Ending:
        body = {"evidence": evidence}
        return await self._send("POST", Ending, "endings", id, "reversal", body=body)

    async def retract_reversal(self, id: str) -> None:
        await self._request("DELETE", "endings", id, "reversal")
