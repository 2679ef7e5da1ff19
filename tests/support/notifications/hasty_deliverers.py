"""A deliberately broken notifications service, which records deliveries before it makes them.

Run it with ``python -m tests.support.notifications.hasty_deliverers``. Tests must detect the webhooks that it loses.
"""

from services.notifications import workers
from services.notifications.delivery.store.deliveries import (
    AttemptResult,
    DeliveryRun,
    LeasedDelivery,
    RunReport,
)
from services.notifications.notices.domain.attempt import AttemptResponse
from services.notifications.service import notifications
from services.notifications.workers import Deliverer, EndpointConnection
from shared.serve import main


class HastyDeliverer(Deliverer):
    """A deliberately broken webhook deliverer that records each delivery as successful before sending it."""

    async def _attempt(
        self, run: DeliveryRun, taken: LeasedDelivery, line: EndpointConnection, begun: float
    ) -> AttemptResult:
        self._report(
            RunReport(run, [self._build_result(run, taken, AttemptResponse.of(204), 0, 0)])
        )
        return await super()._attempt(run, taken, line, begun)


if __name__ == "__main__":
    workers.Deliverer = HastyDeliverer  # type: ignore[misc]
    main(notifications)
