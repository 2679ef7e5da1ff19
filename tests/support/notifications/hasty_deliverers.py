"""A deliberately broken notifications service, which records deliveries before it makes them.

Run it with ``python -m tests.support.notifications.hasty_deliverers``. Tests must detect the messages that it loses.
"""

from services.notifications import workers
from services.notifications.delivery.outbound.channels import EndpointConnection
from services.notifications.delivery.store.deliveries import (
    AttemptResult,
    DeliveryRun,
    LeasedDelivery,
    RunReport,
)
from services.notifications.delivery.usecases.contact_emails import ContactQueue
from services.notifications.delivery.usecases.deliverer import Deliverer
from services.notifications.notices.domain.attempt import AttemptResponse
from services.notifications.service import notifications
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


class HastyContactQueue(ContactQueue):
    """A deliberately broken queue that records each e-mail as delivered when it is leased."""

    async def lease(self, tx, limit, **options):
        batch = await super().lease(tx, limit, **options)
        await tx.run(
            "UPDATE webhook_deliveries SET status = 'delivered', next_attempt_at = NULL WHERE id = ANY (:ids)",
            ids=[email.item.deliveries[0].id for email in batch.emails],
        )
        return batch


if __name__ == "__main__":
    workers.Deliverer = HastyDeliverer  # type: ignore[misc]
    workers.ContactQueue = HastyContactQueue  # type: ignore[misc]
    main(notifications)
