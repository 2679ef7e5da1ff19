"""Structured logging with a request id on every line: JSON in production, readable text elsewhere."""

import json
import logging
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from typing import Any

import structlog

request_id: ContextVar[str | None] = ContextVar("request_id", default=None)
traceparent: ContextVar[str | None] = ContextVar("traceparent", default=None)

_TRACE_ID = slice(3, 35)
"""The position of the trace id in a ``traceparent``."""


@contextmanager
def request_context(request: str | None, trace: str | None = None) -> Iterator[None]:
    """Attach a request id and a W3C ``traceparent`` to all log lines and events emitted within the block."""
    request_token = request_id.set(request)
    trace_token = traceparent.set(trace)
    try:
        yield
    finally:
        request_id.reset(request_token)
        traceparent.reset(trace_token)


def _add_request_id(
    _logger: object, _name: str, event: structlog.typing.EventDict
) -> structlog.typing.EventDict:
    current = request_id.get()
    if current is not None:
        event.setdefault("request_id", current)
    if trace := traceparent.get():
        event.setdefault("trace_id", trace[_TRACE_ID])
    return event


def _shorten_outages(
    _logger: object, _name: str, event: structlog.typing.EventDict
) -> structlog.typing.EventDict:
    """Replace the traceback of an ``OSError`` or a lost database connection with the exception's name.

    During an outage, repeated tracebacks would otherwise push earlier lines out of the log.
    """
    error = event.get("exc_info")
    if isinstance(error, tuple):  # type, value and traceback
        error = error[1]
    if error is True:
        error = sys.exception()

    if isinstance(error, OSError) or getattr(error, "connection_invalidated", False):
        event["exc_info"] = None
        event["fault"] = type(error).__name__
    return event


def clear_request_context() -> None:
    """Clear the request id and ``traceparent``, so that this task's later log lines and events omit them."""
    request_id.set(None)
    traceparent.set(None)


class _Formatter(structlog.stdlib.ProcessorFormatter):
    """A log formatter that renders third-party records and passes already rendered ones through.

    Our own records are rendered when they are logged, which takes half the time.
    """

    def format(self, record: logging.LogRecord) -> str:
        return str(record.msg) if hasattr(record, "is_rendered") else super().format(record)


def _to_stdlib(_logger: object, _name: str, line: Any) -> tuple[tuple[Any], dict[str, Any]]:
    """Hand a rendered log line to the standard ``logging`` module, flagged so that it is not rendered again."""
    return (line,), {"extra": {"is_rendered": True}}


def _encode(event: structlog.typing.EventDict, **_options: object) -> str:
    return _ENCODER.encode(event)


_ENCODER = json.JSONEncoder(ensure_ascii=False, default=repr)


def configure(*, json: bool, level: str = "INFO") -> None:
    """Configure logging to write all records, including those of libraries, to standard error.

    With ``json``, each line is a JSON object. Otherwise it is text, colored if standard error is a terminal.
    """
    common_processors: list[structlog.typing.Processor] = [
        structlog.stdlib.add_log_level,
        structlog.processors.TimeStamper(fmt="iso", utc=True),
        _add_request_id,
        _shorten_outages,
        structlog.processors.format_exc_info,
    ]
    renderer: structlog.typing.Processor
    if json:
        renderer = structlog.processors.JSONRenderer(_encode)
    else:
        renderer = structlog.dev.ConsoleRenderer(
            colors=sys.stderr.isatty(), exception_formatter=structlog.dev.plain_traceback
        )

    structlog.configure(
        processors=[structlog.stdlib.filter_by_level, *common_processors, renderer, _to_stdlib],
        logger_factory=structlog.stdlib.LoggerFactory(),
        wrapper_class=structlog.stdlib.BoundLogger,
        cache_logger_on_first_use=True,
    )

    handler = logging.StreamHandler(sys.stderr)
    handler.setFormatter(
        _Formatter(
            foreign_pre_chain=common_processors,
            processors=[structlog.stdlib.ProcessorFormatter.remove_processors_meta, renderer],
        )
    )
    root = logging.getLogger()
    root.handlers[:] = [handler]
    root.setLevel(level)

    for noisy_logger in ("uvicorn.access", "httpx", "aiormq", "aio_pika"):
        logging.getLogger(noisy_logger).setLevel(logging.WARNING)
    logging.getLogger("uvicorn.error").addFilter(_is_not_upgrade_warning)


def _is_not_upgrade_warning(record: logging.LogRecord) -> bool:
    """Filter out the two warnings that uvicorn logs for each request with an ``Upgrade`` header.

    Java's HTTP client always sends that header.
    """
    return not str(record.msg).startswith(("Unsupported upgrade", "No supported WebSocket"))


def get_logger(name: str) -> structlog.stdlib.BoundLogger:
    """Return a structured logger. Log an event name and plain values: ``log.info("event_published", count=3)``."""
    logger: structlog.stdlib.BoundLogger = structlog.stdlib.get_logger(name)
    return logger
