"""The state of each service, for the system administrator."""

from typing import Literal

from services.portal.client.endpoints import Endpoints
from services.portal.client.models import Listing, Model, Service

Stuck = Literal["dead", "failing", "refused"]


class Gauges(Model):
    gauges: dict[str, int]


class QueuedEvent(Model):
    id: str
    type: str
    attempts: int
    last_error: str | None


class OperationsApi(Endpoints):
    async def gauges(self, service: Service) -> Gauges:
        return await self._get(Gauges, "/operations", service, "gauges")

    async def incoming(self, service: Service, status: Stuck) -> Listing[QueuedEvent]:
        is_failing = status == "failing"
        return await self._get(
            Listing[QueuedEvent],
            "/operations",
            service,
            "incoming-events",
            status="pending" if is_failing else status,
            failing=True if is_failing else None,
        )

    async def outgoing(self, service: Service) -> Listing[QueuedEvent]:
        return await self._get(Listing[QueuedEvent], "/operations", service, "outgoing-events")

    async def resolve(
        self, service: Service, id: str, action: Literal["retry", "discarding"]
    ) -> None:
        await self._request("POST", "/operations", service, "incoming-events", id, action)
