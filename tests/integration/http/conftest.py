"""Fixtures for the HTTP tests."""

import logging

import pytest


@pytest.fixture
def log(caplog: pytest.LogCaptureFixture) -> pytest.LogCaptureFixture:
    """The captured log from level INFO, which includes the access log."""
    caplog.set_level(logging.INFO)
    return caplog
