"""The short lists on the home page and in search results."""

from datetime import date, datetime
from typing import Literal

from services.portal.client.amendments.proposals import Proposal
from services.portal.client.amendments.redlines import Redline
from services.portal.client.cases.matters import Matter
from services.portal.client.endpoints import Endpoints
from services.portal.client.lookups import MemberName
from services.portal.client.membership.endings import Reversal
from services.portal.client.membership.members import Member
from services.portal.client.models import Listing, Model, Named, Record
from services.portal.client.notifications.circulars import ListedCircular
from services.portal.client.notifications.mailbox import Mailbox

Matters = Literal["reports", "violation-cases", "disputes", "inspections", "assessments"]


class ListedMatter(Matter):
    url: str
    title: str | None


class Application(Model):
    id: str
    status: str
    particulars: Named
    created_at: datetime
    updated_at: datetime


class OwnMember(Member):
    created_at: datetime


class Members(Listing[MemberName]):
    total: int


class Movement(Named):
    kind: str
    member_id: str
    effective_on: date


class FoundingMember(Model):
    has_lost_sector: bool


class Founding(Record):
    status: str
    units: list[FoundingMember]


class Holidays(Model):
    """The state of the holiday calendar. ``missing_year`` is a year whose public holidays have not been entered."""

    missing_year: int | None
    needs_decision: bool


class DeletionRequest(Model):
    id: str
    status: str
    due_on: date
    ended_at: datetime | None


class AccessCodes(Record):
    id: str
    addresses: int
    member_id: str | None
    issued_at: datetime


class Termination(Named, Record):
    id: str
    reversal: Reversal | None
    created_at: datetime


class Identified(Model):
    """An item of a list that is only counted."""

    id: str


class Webhook(Model):
    target_url: str


class DashboardApi(Endpoints):
    async def matters(
        self,
        kind: Matters,
        limit: int,
        *,
        status: str = "",
        mine: bool | None = None,
        overdue: bool | None = None,
    ) -> Listing[ListedMatter]:
        return await self._get(
            Listing[ListedMatter], kind, status=status, mine=mine, overdue=overdue, limit=limit
        )

    async def unposted_letters(self, limit: int) -> Listing[ListedMatter]:
        return await self._get(Listing[ListedMatter], "reports", "unposted", limit=limit)

    async def circulars(
        self, limit: int, *, status: str = "", q: str = "", counts: bool = False
    ) -> Listing[ListedCircular]:
        return await self._get(
            Listing[ListedCircular], "circulars", status=status, q=q, counts=counts, limit=limit
        )

    async def proposals(self, limit: int) -> Listing[Proposal]:
        return await self._get(Listing[Proposal], "proposals", limit=limit)

    async def applications(self, limit: int, *, q: str = "") -> Listing[Application]:
        return await self._get(Listing[Application], "applications", q=q, limit=limit)

    async def own_member(self, id: str) -> OwnMember:
        return await self._get(OwnMember, "members", id)

    async def members(
        self,
        limit: int,
        *,
        q: str = "",
        status: str = "",
        lacks: str = "",
        represented: bool | None = None,
        awaits_registrar: bool | None = None,
    ) -> Members:
        """List up to ``limit`` members. ``lacks`` selects those without a detail, such as ``contact_email``.

        ``represented`` selects those with a fully authorized representative, and ``awaits_registrar`` those with an
        entry that needs a second registrar's approval.
        """
        return await self._get(
            Members,
            "members",
            q=q,
            status=status,
            lacks=lacks,
            represented=represented,
            awaits_registrar=awaits_registrar,
            limit=limit,
        )

    async def movements(self, limit: int) -> Listing[Movement]:
        return await self._get(
            Listing[Movement], "register", "movements", latest_first=True, by_day=True, limit=limit
        )

    async def redline(self, old: int, new: int) -> Redline:
        return await self._get(Redline, "convention", "redline", **{"from": old, "to": new})

    async def founding(self) -> Founding:
        return await self._get(Founding, "founding")

    async def holidays(self) -> Holidays:
        return await self._get(Holidays, "days-off")

    async def latest_deletion_request(self) -> Listing[DeletionRequest]:
        return await self._get(Listing[DeletionRequest], "deletion-requests", limit=1)

    async def access_codes(self) -> Listing[AccessCodes]:
        return await self._get(Listing[AccessCodes], "claim-codes", limit=100)

    async def terminations(self, cursor: str | None) -> Listing[Termination]:
        """List the terminations and reversals that await approval."""
        return await self._get(
            Listing[Termination], "endings", awaits_registrar=True, limit=200, cursor=cursor
        )

    async def unanswered_sealed_complaints(self) -> Listing[Identified]:
        return await self._get(Listing[Identified], "oversight-reports", answered=False)

    async def mailbox(self) -> Mailbox:
        return await self._get(Mailbox, "mailbox")

    async def webhooks(self) -> Listing[Webhook]:
        return await self._get(Listing[Webhook], "webhook-endpoints", limit=5)
