"""Fixtures for webhook deliveries to receivers on this machine."""

from tests.support.notifications.webhook_delivery import service

__all__ = ["service"]
