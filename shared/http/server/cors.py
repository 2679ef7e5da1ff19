"""The methods and headers that web pages on other origins can send and read (CORS)."""

from shared.http.access.rules import MEMBER_HEADER
from shared.http.bodies.reading import IGNORED_FIELDS_HEADER
from shared.http.writes import idempotency

ALLOWED_METHODS = ("GET", "HEAD", "POST", "PUT", "PATCH", "DELETE")

_TRACING_HEADERS = (
    "traceparent",
    "tracestate",
    "baggage",
    "sentry-trace",
    "b3",
    "X-B3-TraceId",
    "X-B3-SpanId",
    "X-B3-ParentSpanId",
    "X-B3-Sampled",
    "X-B3-Flags",
    "X-Correlation-Id",
    "X-Request-Id",
    "X-Requested-With",
)
"""Headers that frontend libraries add to every request. Only ``traceparent`` and ``X-Request-Id`` are read."""

ALLOWED_HEADERS = (
    "Authorization",
    "Content-Type",
    idempotency.HEADER,
    "If-Match",
    "If-None-Match",
    MEMBER_HEADER,
    *_TRACING_HEADERS,
)

EXPOSED_HEADERS = (
    "ETag",
    "Location",
    idempotency.REPLAYED,
    idempotency.REPEATED,
    "Retry-After",
    IGNORED_FIELDS_HEADER,
    "Allow",
    "Content-Disposition",
    "WWW-Authenticate",
    "X-Request-Id",
)
"""The response headers for callers, apart from those that browsers always expose, such as ``Content-Type``."""
