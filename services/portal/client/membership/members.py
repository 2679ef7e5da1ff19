"""The member register, and the changes to a member's entry."""

from collections.abc import Sequence
from datetime import date, datetime
from typing import Literal

from services.portal.client.endpoints import Endpoints, non_empty_fields
from services.portal.client.membership.claim_codes import Successor
from services.portal.client.models import Input, Items, Listing, Model, Named, Record, Subject


class Contact(Model):
    """A member's contact details.

    ``legal_representative`` and ``contact_email`` are empty if an imported list did not have them.
    """

    legal_representative: str
    contact_email: str
    contact_phone: str | None
    unreachable: bool
    email_refused: bool
    post_returned: bool
    mandates_ended: bool


class CustomColumn(Model):
    column: str
    text: str


class Extras(Model):
    """What the office keeps about a member outside the register. The member sees only the first three fields."""

    contact_person: str | None
    postal_address: str | None
    function: str | None
    remark: str | None
    others: list[CustomColumn]


class Period(Model):
    opened_on: date
    ended_on: date | None


class FullPeriod(Period):
    """A period of membership with how it began and ended, which only the member and registrars see."""

    basis: str
    ending: str | None
    ending_id: str | None = None
    successor_member_id: str | None
    dissolved_on: date | None
    evidence: str | None
    entered_by_mistake: bool = False


class AnnouncedEnding(Model):
    """A termination that has not taken effect yet."""

    id: str
    kind: str
    effective_on: date
    is_unconfirmed: bool
    successor_member_id: str | None
    evidence: str | None


class SettledEnding(Model):
    """A termination that was announced but has no effect."""

    kind: str
    effective_on: date
    outcome: str
    entered_by_mistake: bool = False


class Correction(Model):
    identifier: str | None
    member_since: date | None
    identifier_confirmed: bool
    exchanged_with: str | None = None
    evidence: str


class Succession(Model):
    """The register names ``successor`` as the legal representative, but ``predecessor`` has that access."""

    predecessor: str
    successor: str
    effective_on: date


class ScheduledChange(Model):
    effective_on: date
    values: dict[str, str | list[str] | bool | None]


class MembershipDetails(Model):
    periods: list[FullPeriod]
    announced_endings: list[AnnouncedEnding]
    settled_endings: list[SettledEnding]
    former_identifiers: list[str]
    awaited_correction: Correction | None
    not_handed_over_by: str | None = None
    succession: Succession | None = None
    listed_as_left_at: datetime | None = None
    scheduled_changes: list[ScheduledChange] = []


class Member(Named, Record):
    """A present or former member. ``contact``, ``details`` and ``extras`` are None unless the visitor may see them."""

    id: str
    status: str
    identifier: str
    sectors: list[str]
    group: str | None
    member_since: date
    ceased_on: date | None
    contact: Contact | None
    details: MembershipDetails | None
    extras: Extras | None
    entered_by_mistake: bool = False


class Members(Listing[Member]):
    total: int


class DatedNames(Named):
    """A member's names and sectors from a date on."""

    valid_from: date
    sectors: list[str]
    is_name_correction: bool = False


class DeclaredName(Named):
    """A new name that a member has entered. A language that needs no check is None."""

    id: str
    member_id: str
    effective_on: date
    declared_at: datetime
    status: str


class Absorbed(Named):
    """An organization that merged into the member."""

    member_id: str
    on: date


class History(Model):
    names: list[DatedNames]
    periods: list[Period]
    took_over: list[Absorbed] | None


class Summary(Model):
    as_of: date
    members_count: int
    sector_counts: dict[str, int]
    register_version: int


class MemberCountPoint(Model):
    on: date
    members_count: int


class Growth(Model):
    points: list[MemberCountPoint]


class Position(Model):
    """A position in the association, such as council member."""

    function: str
    members_count: int


class AuditEntry(Model):
    id: str
    at: datetime
    subject: Subject
    operation: str


class AccessCode(Model):
    code: str
    batch_id: str
    is_released: bool
    expires_at: datetime
    successor: Successor | None = None


class MemberListFilters(Input):
    """The query parameters of the member list."""

    as_of: date | None = None
    q: str = ""
    sector: str = ""
    function: str = ""
    status: str = ""
    sort: str = ""
    lacks: str = ""
    represented: bool | None = None
    awaits_registrar: bool | None = None


class MemberChangesInput(Input):
    """The details to change. None clears a field."""

    valid_from: date | None = None
    legal_name_zh: str = ""
    legal_name_en: str = ""
    sectors: Sequence[str] = ()
    legal_representative: str = ""
    contact_email: str = ""
    contact_phone: str | None = None
    contact_person: str | None = None
    postal_address: str | None = None
    group: str | None = None
    unreachable: bool = False
    post_returned: bool = False
    name_confirmed: bool = False
    is_name_correction: bool = False


class NewColumn(Input):
    column: str
    text: str | None


class NewExtras(Input):
    contact_person: str | None
    postal_address: str | None
    function: str | None
    remark: str | None
    others: Sequence[NewColumn]


class NewCorrection(Input):
    identifier: str | None
    member_since: date | None
    identifier_confirmed: bool
    identifiers_exchanged: bool
    evidence: str


Retractable = Literal["withdrawal", "merger", "dissolution", "written-withdrawal", "correction"]


class MembersApi(Endpoints):
    async def listing(
        self, filters: MemberListFilters, cursor: str | None = None, *, limit: int = 50
    ) -> Members:
        query = filters.model_dump()
        return await self._get(Members, "members", **query, cursor=cursor, limit=limit)

    async def summary(self, as_of: date | None = None) -> Summary:
        return await self._get(Summary, "register", as_of=as_of)

    async def growth(self) -> Growth:
        """Read as many points as a chart can show."""
        return await self._get(Growth, "register", "growth", intervals=150)

    async def positions(self) -> Items[Position]:
        return await self._get(Items[Position], "register", "functions")

    async def get(self, id: str) -> Member:
        return await self._get(Member, "members", id)

    async def history(self, id: str) -> History:
        return await self._get(History, "members", id, "history")

    async def audit_log(self, id: str, cursor: str | None = None) -> Listing[AuditEntry]:
        """List the changes that anybody made to the member's entry."""
        resource = f"/v1/members/{id}"
        return await self._get(
            Listing[AuditEntry],
            "/operations",
            "membership",
            "acts",
            resource=resource,
            cursor=cursor,
        )

    async def change(self, id: str, changes: MemberChangesInput) -> None:
        await self._request("PATCH", "members", id, body=changes)

    async def cancel_scheduled_change(self, id: str, day: str) -> None:
        await self._request("DELETE", "members", id, "scheduled-changes", day)

    async def replace_extras(self, id: str, extras: NewExtras) -> None:
        await self._request("PUT", "members", id, "extras", body=extras)

    async def withdraw(self, id: str, effective_on: date | None) -> Member:
        body = non_empty_fields(effective_on=effective_on)
        return await self._send("POST", Member, "members", id, "withdrawal", body=body)

    async def merge(
        self, id: str, successor: str, evidence: str, effective_on: date | None
    ) -> Member:
        body = non_empty_fields(
            successor_member_id=successor, evidence=evidence, effective_on=effective_on
        )
        return await self._send("POST", Member, "members", id, "merger", body=body)

    async def dissolve(
        self, id: str, evidence: str, effective_on: date | None, dissolved_on: date | None
    ) -> Member:
        body = non_empty_fields(
            evidence=evidence, effective_on=effective_on, dissolved_on=dissolved_on
        )
        return await self._send("POST", Member, "members", id, "dissolution", body=body)

    async def record_withdrawal(self, id: str, evidence: str, effective_on: date | None) -> Member:
        body = non_empty_fields(evidence=evidence, effective_on=effective_on)
        return await self._send("POST", Member, "members", id, "written-withdrawal", body=body)

    async def retract(self, id: str, action: Retractable) -> None:
        await self._request("DELETE", "members", id, action)

    async def correct(self, id: str, correction: NewCorrection) -> Member:
        return await self._send("POST", Member, "members", id, "correction", body=correction)

    async def approve_correction(self, id: str) -> None:
        await self._request("POST", "members", id, "correction-confirmation")

    async def unchecked_names(self, limit: int) -> Listing[DeclaredName]:
        return await self._get(Listing[DeclaredName], "declared-names", limit=limit)

    async def declared_name(self, id: str) -> DeclaredName:
        return await self._get(DeclaredName, "declared-names", id)

    async def decide_name(self, id: str, decision: Literal["confirmation", "rejection"]) -> None:
        await self._request("POST", "declared-names", id, decision)

    async def confirm_same_person(self, id: str) -> None:
        await self._request("POST", "members", id, "same-person")

    async def dismiss_departure(self, id: str) -> None:
        await self._request("POST", "members", id, "departure-dismissal")

    async def complete_takeover(self, id: str) -> None:
        await self._request("POST", "members", id, "takeover")

    async def issue_access_code(self, id: str, reasons: str) -> AccessCode:
        body = non_empty_fields(reasons=reasons)
        return await self._send("POST", AccessCode, "members", id, "claim-code", body=body)
