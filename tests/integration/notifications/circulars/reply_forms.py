"""Helpers for tests that reply to a circular."""

from dataclasses import dataclass
from typing import Any, Self

from deploy.demo.caller import if_match, path_of
from shared.kernel.actor import Role
from tests.support.notifications.circulars import a_circular
from tests.support.notifications.office import NotificationsOffice


@dataclass
class ReplyForm:
    """An issued circular with a reply slip, and the id of its notice."""

    office: NotificationsOffice
    circular: dict[str, Any]
    notice_id: str

    @classmethod
    async def issue(cls, office: NotificationsOffice, slip: str | None, **changes: Any) -> Self:
        return await cls.of(office, await office.issue(reply_slip=slip, **changes))

    @classmethod
    async def of(cls, office: NotificationsOffice, circular: dict[str, Any]) -> Self:
        (notice,) = await office.secretary.list_all(f"/v1/notices?about_id={circular['id']}")
        return cls(office, circular, notice["id"])

    @property
    def path(self) -> str:
        return f"/v1/notices/{self.notice_id}"

    async def reply(self, unit: str, *answers: dict[str, Any]) -> None:
        await self.office.as_member(unit).request(
            "PUT", f"/v1/inbox/{self.notice_id}/reply", {"answers": answers}, expect=200
        )

    async def enter(self, unit: str, *answers: dict[str, Any]) -> None:
        """Enter a reply as the secretary."""
        await self.office.secretary.request(
            "PUT", f"{self.path}/replies/{unit}", {"answers": answers}, expect=204
        )

    async def notice_of(self, unit: str) -> dict[str, Any]:
        notice: dict[str, Any] = await self.office.as_member(unit).get(
            f"/v1/inbox/{self.notice_id}"
        )
        return notice

    async def upload(self, unit: str, title: str = "回执.pdf", content: bytes = b"%PDF-1.7") -> str:
        """Upload a file for a reply and return its id."""
        path = f"/v1/inbox/{self.notice_id}/reply/files"
        file = await self.office.as_member(unit).post(
            path, params={"title": title}, content=content, expect=201
        )
        return str(file["id"])

    async def draft_correction(self, **changes: Any) -> Any:
        """Draft a correction whose content is ``a_circular`` with these ``changes``."""
        draft = await self.office.act(self.circular, "/correction", expect=201)
        edited = await self.office.secretary.request(
            "PUT",
            f"{path_of(draft)}/draft",
            a_circular(**changes),
            headers=if_match(draft),
            expect=200,
        )
        return edited.json()

    async def correct(self, **changes: Any) -> Self:
        return await self.of(
            self.office, await self.office.act(await self.draft_correction(**changes), "/issue")
        )

    async def withdraw(self, part: str = "", **options: Any) -> None:
        """Block the text, or the file at the path ``part``, with a registrar's approval."""
        path = f"{path_of(self.circular)}{part}/blocking"
        request = await self.office.secretary.post(
            path, {"reasons": "误发。", **options}, expect=202
        )
        await self.office.app.as_("registrar", Role.REGISTRAR).approve(request)
