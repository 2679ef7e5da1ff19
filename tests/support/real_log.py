"""The log as a process writes it, for the tests that read it."""

import logging
from collections.abc import Iterator
from contextlib import contextmanager

import structlog

from shared import logs


@contextmanager
def log_to_stderr() -> Iterator[None]:
    """Write the log to standard error until the block ends. Later tests find the log as it was."""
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
