"""Endpoint tests use the same service settings as delivery tests."""

from tests.support.notifications.webhook_delivery import service

__all__ = ["service"]
