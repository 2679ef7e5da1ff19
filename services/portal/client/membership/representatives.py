"""The people and systems that act for a member, and invitations to do so."""

from collections.abc import Sequence
from datetime import datetime

from services.portal.client.endpoints import Endpoints, non_empty_fields
from services.portal.client.models import Account, Input, Listing, Model, Record, Subject
from shared.http.lists.paging import MAX_PAGE_SIZE


class Revocation(Model):
    """A registrar's request to revoke an authorization, which a second registrar must repeat."""

    evidence: str
    entered_by: Subject


class Representative(Record):
    id: str
    status: str
    kind: str
    name: str
    subject: Account
    scopes: list[str]
    reads_all: bool = False
    valid_from: datetime
    valid_until: datetime | None
    removed_at: datetime | None
    revocation: Revocation | None

    @property
    def awaits_revocation(self) -> bool:
        return "revocation-retraction" in self.allowed_actions


class Invitation(Model):
    """An invitation to represent a member. ``code`` is returned only when the invitation is created."""

    id: str
    kind: str
    name: str
    scopes: list[str]
    valid_until: datetime | None
    expires_at: datetime
    code: str | None


class Webhook(Model):
    id: str
    target_url: str
    description: str | None


class Authorization(Input):
    """What a new representative may do. ``valid_until`` is exclusive."""

    kind: str
    name: str
    scopes: Sequence[str]
    valid_until: datetime | None


class AuthorizationEdit(Input):
    """A representative's new permissions and end. ``valid_until`` is exclusive, and is sent even if it is None."""

    scopes: Sequence[str]
    valid_until: datetime | None


class RepresentativesApi(Endpoints):
    async def listing(self, member_id: str, cursor: str | None = None) -> Listing[Representative]:
        return await self._get(
            Listing[Representative],
            "members",
            member_id,
            "representatives",
            cursor=cursor,
            limit=MAX_PAGE_SIZE,
        )

    async def get(self, member_id: str, id: str) -> Representative:
        return await self._get(Representative, "members", member_id, "representatives", id)

    async def appoint(
        self,
        member_id: str,
        authorization: Authorization,
        sub: str,
        issuer: str,
        valid_from: datetime | None,
    ) -> None:
        body = non_empty_fields(
            **authorization.model_dump(),
            subject=non_empty_fields(sub=sub, issuer=issuer),
            valid_from=valid_from,
        )
        await self._request("POST", "members", member_id, "representatives", body=body)

    async def edit(
        self, member_id: str, id: str, scopes: Sequence[str], valid_until: datetime | None
    ) -> None:
        body = AuthorizationEdit(scopes=scopes, valid_until=valid_until).model_dump(mode="json")
        await self._request("POST", "members", member_id, "representatives", id, "edit", body=body)

    async def remove(self, member_id: str, id: str, keep_webhooks: Sequence[str] = ()) -> None:
        body = {"keep_webhooks": list(keep_webhooks)}
        await self._request(
            "POST", "members", member_id, "representatives", id, "removal", body=body
        )

    async def set_reading(self, member_id: str, id: str, *, reads_all: bool) -> None:
        await self._request(
            "POST",
            "members",
            member_id,
            "representatives",
            id,
            "reading",
            body={"reads_all": reads_all},
        )

    async def revoke(self, member_id: str, id: str, evidence: str) -> Representative:
        return await self._send(
            "POST",
            Representative,
            "members",
            member_id,
            "representatives",
            id,
            "revocation",
            body={"evidence": evidence},
        )

    async def withdraw_revocation(self, member_id: str, id: str) -> None:
        await self._request("DELETE", "members", member_id, "representatives", id, "revocation")

    async def invitations(self, member_id: str, cursor: str | None = None) -> Listing[Invitation]:
        return await self._get(
            Listing[Invitation],
            "members",
            member_id,
            "invitations",
            cursor=cursor,
            limit=MAX_PAGE_SIZE,
        )

    async def invite(self, member_id: str, authorization: Authorization) -> Invitation:
        return await self._send(
            "POST", Invitation, "members", member_id, "invitations", body=authorization
        )

    async def withdraw_invitation(self, member_id: str, id: str) -> None:
        await self._request("DELETE", "members", member_id, "invitations", id)

    async def webhooks(self, cursor: str | None = None) -> Listing[Webhook]:
        """List where the messages of the member that the visitor acts for are sent."""
        return await self._get(
            Listing[Webhook], "webhook-endpoints", cursor=cursor, limit=MAX_PAGE_SIZE
        )
