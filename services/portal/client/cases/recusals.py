"""The conflicts of interest of the signed-in case officer or mediator."""

from datetime import datetime

from services.portal.client.endpoints import Endpoints
from services.portal.client.models import Listing, Record


class Recusal(Record):
    """An officer's conflict of interest. ``unit`` is the id of the member whose matters are hidden."""

    id: str
    unit: str
    reason: str
    since: datetime
    lifted_at: datetime | None
    lifted_because: str | None

    @property
    def is_automatic(self) -> bool:
        """Whether it follows from an assignment. Its ``reason`` is then not meant for display."""
        return not self.lifted_at and "withdrawal" not in self.allowed_actions


class RecusalsApi(Endpoints):
    async def listing(self, cursor: str | None = None) -> Listing[Recusal]:
        return await self._get(Listing[Recusal], "recusals", cursor=cursor)

    async def declare(self, unit: str, reason: str) -> None:
        await self._request("POST", "recusals", body={"unit": unit, "reason": reason})

    async def withdraw(self, id: str, reason: str) -> None:
        await self._request("POST", "recusals", id, "withdrawal", body={"reason": reason})
