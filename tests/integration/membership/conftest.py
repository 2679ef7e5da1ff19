"""Fixtures that run the membership service."""

from tests.support.membership.fixtures import office, service

__all__ = ["office", "service"]
