"""Rules for a webhook receiver that keeps failing: when its member is warned, and when it is disabled."""

from dataclasses import dataclass
from datetime import datetime, timedelta

from services.notifications.notices.domain.attempt import AttemptOutcome
from services.notifications.notices.domain.lifecycle import DeliveryStatus
from services.notifications.notices.domain.message import WebhookMessage

MAX_RETRY_TIME = timedelta(days=5)
"""How long deliveries are retried without any success before the endpoint is disabled."""


@dataclass(slots=True, kw_only=True)
class Outage:
    """What has happened at an endpoint since its last successful delivery. Times are system time.

    - ``failed_at``: the latest failed attempt.
    - ``idle_time``: the part of the outage during which no delivery was waiting for a retry.
    - ``reported_at``: when the member was warned.
    """

    failed_at: datetime | None = None
    idle_time: timedelta | None = None
    reported_at: datetime | None = None

    def record_attempt(
        self,
        outcome: AttemptOutcome,
        *,
        at: datetime,
        failing_since: datetime | None,
        was_retrying: bool,
    ) -> None:
        """Update an endpoint's outage after a delivery attempt. A success ends the outage.

        ``failing_since`` is the time of the first failure since the last success. ``was_retrying`` is whether any
        delivery was waiting for a retry before this attempt.
        """
        if outcome is AttemptOutcome.DELIVERED:
            self.failed_at = None
            self.idle_time = None
            self.reported_at = None
            return

        if failing_since is None:  # no failure is attributed to the receiver
            return

        # A new outage has begun.
        if self.failed_at is None or self.failed_at < failing_since:
            self.failed_at = failing_since
            self.idle_time = None

        # ``idle_time`` adds up the gaps between failures in which no retry was waiting.
        if not was_retrying:
            self.idle_time = (self.idle_time or timedelta(0)) + (at - self.failed_at)
        self.failed_at = at

    def is_too_long(self, failing_since: datetime, now: datetime) -> bool:
        """Check whether deliveries have been retried for so long that the endpoint must be disabled."""
        retry_time = now - failing_since - (self.idle_time or timedelta(0))
        return retry_time >= MAX_RETRY_TIME

    def claim_warning(self, now: datetime) -> bool:
        """Record that the member is warned, or return False if it has already been warned of this outage."""
        if self.reported_at is not None:
            return False
        self.reported_at = now
        return True


def is_lost(message: WebhookMessage, status: DeliveryStatus) -> bool:
    """Check whether a delivery was given up whose message the member must not miss.

    Warnings are excluded, or two failing endpoints of a member could keep causing warnings about each other.
    """
    is_real = not (message.is_test or message.is_check or message.is_warning)
    return is_real and status is DeliveryStatus.FAILED
