"""Enable the application's real log output for tests that inspect it."""

import logging
from collections.abc import Iterator
from contextlib import contextmanager

import structlog

from shared import logs


@contextmanager
def log_to_stderr() -> Iterator[None]:
    """Write log output to standard error in the block, then restore the previous logging configuration."""
    root = logging.getLogger()
    handlers, level, configuration = root.handlers[:], root.level, structlog.get_config()
    logs.configure(json=False)
    structlog.configure(cache_logger_on_first_use=False)
    try:
        yield
    finally:
        root.handlers[:] = handlers
        root.setLevel(level)
        structlog.configure(**configuration)
