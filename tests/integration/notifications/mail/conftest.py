"""E-mail tests use the same service settings as delivery tests, because many also receive webhooks."""

from tests.integration.notifications.delivery.conftest import service

__all__ = ["service"]
