"""The periodic bulletins of membership changes."""

from datetime import date, datetime

from services.portal.client.endpoints import Endpoints
from services.portal.client.models import Listing, Model, Named, Text


class BulletinSummary(Model):
    """A bulletin's period and counts. ``erratum_of`` is the number of the bulletin that this one corrects."""

    number: int
    erratum_of: int | None
    from_day: date
    to_day: date
    members_count: int
    joined_count: int
    ceased_count: int
    renamed_count: int
    published_at: datetime
    name_corrections_count: int = 0

    @property
    def reference(self) -> str:
        """The number of the notice that announces the bulletin."""
        return f"B-{self.number:06}"


class Movement(Named):
    """A membership change in a bulletin.

    ``is_late`` is true for a change that took effect before the bulletin's period.
    """

    kind: str
    on: date
    member_id: str
    former_name_zh: str | None
    former_name_en: str | None
    is_late: bool
    is_name_correction: bool = False

    @property
    def section(self) -> str:
        """The part of the bulletin that lists this change."""
        return "corrected" if self.is_name_correction else self.kind

    @property
    def former_name(self) -> Text:
        """The earlier name, only in the languages in which it has changed."""
        return Text(
            zh=self.former_name_zh if self.former_name_zh != self.legal_name_zh else None,
            en=self.former_name_en if self.former_name_en != self.legal_name_en else None,
        )


class IssuedBulletin(BulletinSummary):
    """The content of a bulletin, which never changes."""

    movements: list[Movement]
    correction: Text | None


class Bulletin(IssuedBulletin):
    errata: list[int]
    register_version: int
    register_head: str
    checkpoint: str | None


class BulletinsApi(Endpoints):
    async def listing(
        self, cursor: str | None = None, limit: int | None = None
    ) -> Listing[BulletinSummary]:
        return await self._get(Listing[BulletinSummary], "bulletins", cursor=cursor, limit=limit)

    async def get(self, number: int) -> Bulletin:
        return await self._get(Bulletin, "bulletins", number)

    async def correct(self, number: int, zh: str, en: str) -> BulletinSummary:
        body = {"correction_zh": zh, "correction_en": en}
        return await self._send("POST", BulletinSummary, "bulletins", number, "errata", body=body)
