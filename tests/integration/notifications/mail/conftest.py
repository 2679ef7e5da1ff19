"""E-mail tests use the same service settings as delivery tests, because many also receive webhooks."""

from tests.support.notifications.mailroom import mailroom, queue
from tests.support.notifications.webhook_delivery import service

__all__ = ["mailroom", "queue", "service"]
