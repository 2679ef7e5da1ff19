"""The inbox of a member or an officer."""

from collections.abc import Sequence
from datetime import datetime
from typing import Literal

from services.portal.client.endpoints import Endpoints
from services.portal.client.lookups import Upload
from services.portal.client.models import Listing, Model, Record, Text
from services.portal.client.notifications.circulars import (
    Deadline,
    ReplyFormQuestion,
    WithdrawnContent,
)
from services.portal.client.notifications.notices import Answers, Reply


class MessageHeading(Record):
    """A message without its text. It supersedes earlier messages with the same ``topic``, unless that is empty."""

    id: str
    url: str
    status: str
    kind: str
    category: str
    subcategory: str | None
    number: str | None
    title: Text
    link: str
    topic: str
    acknowledge_by: Deadline | None
    is_overdue: bool
    issued_at: datetime
    read_at: datetime | None
    acknowledged_at: datetime | None
    step: str | None = None
    is_corrected: bool = False
    is_withdrawn: bool = False
    is_reply_owed: bool = False
    is_late_correction: bool = False
    acknowledged_by_office: bool = False

    @property
    def is_unread(self) -> bool:
        """Whether nobody has opened the message. ``status`` does not tell, if the office has entered the reply."""
        return self.read_at is None


class Message(MessageHeading):
    body: Text
    corrected_by: str | None
    blocked: list[WithdrawnContent]
    questions: list[ReplyFormQuestion]
    reply: Reply | None


class Muted(Model):
    """The categories that a member does not want in its inbox, and by e-mail."""

    inbox: list[str]
    email: list[str]


class OfficerEmail(Model):
    """An officer's e-mail address. ``refusal`` is the mail server's response if it rejected the latest e-mail."""

    email: str | None
    refusal: str | None


class InboxApi(Endpoints):
    async def listing(
        self,
        cursor: str | None = None,
        *,
        unread: bool | None = None,
        outstanding: bool | None = None,
        q: str = "",
        about_id: str = "",
        limit: int = 50,
    ) -> Listing[MessageHeading]:
        return await self._get(
            Listing[MessageHeading],
            "inbox",
            unread=unread,
            outstanding=outstanding,
            q=q,
            about_id=about_id,
            cursor=cursor,
            limit=limit,
        )

    async def get(self, id: str) -> Message:
        return await self._get(Message, "inbox", id)

    async def mark(self, id: str, action: Literal["read", "acknowledgement"]) -> Message:
        return await self._send("POST", Message, "inbox", id, action)

    async def mark_all_read(self) -> None:
        await self._request("POST", "inbox", "read")

    async def reply(self, id: str, answers: Answers, seen: Reply | None) -> None:
        body = {"answers": answers, "seen_answered_at": seen.answered_at if seen else None}
        await self._request("PUT", "inbox", id, "reply", body=body)

    async def upload(self, id: str, title: str, content: bytes) -> Upload:
        return await self._send(
            "POST", Upload, "inbox", id, "reply", "files", body=content, title=title
        )

    async def muted(self) -> Muted:
        return await self._get(Muted, "inbox", "muted")

    async def mute(self, inbox: Sequence[str], email: Sequence[str]) -> None:
        await self._request("PUT", "inbox", "muted", body={"inbox": inbox, "email": email})

    async def email(self) -> OfficerEmail:
        return await self._get(OfficerEmail, "inbox", "email")

    async def set_email(self, email: str) -> None:
        await self._request("PUT", "inbox", "email", body={"email": email})

    async def remove_email(self) -> None:
        await self._request("DELETE", "inbox", "email")
