"""Endpoint tests use the same service settings as delivery tests."""

from tests.integration.notifications.delivery.conftest import service

__all__ = ["service"]
