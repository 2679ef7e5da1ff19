"""The association's staff, and the cases assigned to them."""

from collections.abc import Sequence
from datetime import date, datetime

from services.portal.client.cases.matters import Matter
from services.portal.client.endpoints import Endpoints, non_empty_fields
from services.portal.client.models import Input, Listing, Model, Record
from shared.http.lists.paging import MAX_PAGE_SIZE


class Officer(Record):
    """A member of staff. ``roles`` is None if they come from the association's own identity provider."""

    id: str
    status: str
    name: str
    sub: str
    account: str
    roles: list[str] | None
    only_case: str | None


class OfficerChanges(Input):
    """The changes to an officer. Setting ``roles`` also ends an outside person's access to a single case."""

    name: str
    account: str | None = None
    roles: list[str] = []


class AssignedMatter(Matter):
    url: str
    title: str | None


class Assignment(Model):
    matter: AssignedMatter
    capacity: str
    can_take_over: bool


class Workload(Record):
    """The matters assigned to an officer. ``taken_on`` holds only the matters that the visitor may see."""

    taken_on: list[Assignment]
    mediations_due_on: list[date] | None
    mediations_with_conflict: int | None = None


class Disclaimer(Model):
    name: str
    member_id: str
    created_at: datetime


class OfficersApi(Endpoints):
    async def listing(self, cursor: str | None = None) -> Listing[Officer]:
        return await self._get(Listing[Officer], "officers", cursor=cursor, limit=MAX_PAGE_SIZE)

    async def get(self, id: str) -> Officer:
        return await self._get(Officer, "officers", id)

    async def appoint(
        self, name: str, account: str, roles: Sequence[str], only_case: str
    ) -> Officer:
        body = non_empty_fields(name=name, account=account, roles=roles, only_case=only_case)
        return await self._send("POST", Officer, "officers", body=body)

    async def change(self, id: str, changes: OfficerChanges) -> None:
        await self._request("PATCH", "officers", id, body=changes)

    async def dismiss(self, id: str) -> None:
        await self._request("POST", "officers", id, "dismissal")

    async def workload(self, id: str) -> Workload:
        return await self._get(Workload, "workloads", id)

    async def seek_stand_in(self, id: str) -> None:
        await self._request("POST", "workloads", id, "stand-in-search")

    async def disclaimers(self, cursor: str | None = None) -> Listing[Disclaimer]:
        return await self._get(Listing[Disclaimer], "disclaimers", cursor=cursor)

    async def disclaim(self, member_id: str) -> None:
        await self._request("POST", "disclaimers", body={"member_id": member_id})
