"""The outermost ASGI middleware: request ids, access log, metrics, CORS, security headers, unhandled exceptions."""

import re
import time
from collections.abc import Sequence

from fastapi import FastAPI
from starlette.datastructures import Headers
from starlette.middleware.cors import CORSMiddleware
from starlette.middleware.gzip import DEFAULT_EXCLUDED_CONTENT_TYPES, GZipMiddleware
from starlette.requests import ClientDisconnect, Request
from starlette.responses import PlainTextResponse
from starlette.types import ASGIApp, Message, Receive, Scope, Send

from shared.http.app_state import service_state
from shared.http.errors.problems import HeadersTooLarge, Unavailable, problem, refusal_for
from shared.http.metrics import Metrics
from shared.http.responses.etags import CACHE_PUBLIC, mark_gzip_etag
from shared.http.responses.spreadsheet import XLSX
from shared.http.server.access_log import AccessLogEntry
from shared.http.server.cors import ALLOWED_HEADERS, ALLOWED_METHODS, EXPOSED_HEADERS
from shared.http.server.origins import warn_of_malformed_origins
from shared.kernel.errors import Refusal
from shared.kernel.ids import new_id
from shared.logs import get_logger, request_context
from shared.settings import SuiteSettings
from shared.tracing import end_span, start_span

log = get_logger("gongyue.access")

CLIENT_GONE = 499
GZIP_LEVEL = 4  # three times as fast as the default of 9, and only a few percent larger
COMPRESSED_ALREADY = (
    *DEFAULT_EXCLUDED_CONTENT_TYPES,
    "application/pdf",
    "application/octet-stream",
    XLSX,
)

PROBES = ("/livez", "/readyz", "/metrics")
"""Paths that get no span. Probes and scrapes would make up half of all spans."""

HEADER_FIELDS = 100
HEADER_BYTES = 16 * 1024

_REQUEST_ID = re.compile(r"^[A-Za-z0-9._-]{1,64}$")
_TRACEPARENT = re.compile(r"^[0-9a-f]{2}-[0-9a-f]{32}-[0-9a-f]{16}-[0-9a-f]{2}$")
_SECURITY_HEADERS = (
    (b"x-content-type-options", b"nosniff"),
    (b"referrer-policy", b"no-referrer"),
    (b"x-frame-options", b"DENY"),
    # Any origin may read public responses. Browsers send a token only after `_preflight_response` has allowed it.
    (b"access-control-allow-origin", b"*"),
    (b"access-control-expose-headers", ", ".join(EXPOSED_HEADERS).encode()),
)
_ORIGIN_REFUSED = "Disallowed CORS origin. The operator allows origins in GONGYUE_ALLOWED_ORIGINS."


class RecordingMiddleware:
    """ASGI middleware that assigns request ids, writes the access log, records metrics and handles CORS.

    The request id is added to the request's log lines and events. Only web pages on the ``allowed_origins`` can send
    tokens to the API.
    """

    def __init__(
        self,
        app: ASGIApp,
        *,
        metrics: Metrics,
        app_for_problems: ASGIApp,
        allowed_origins: Sequence[str],
    ) -> None:
        self._app = app
        self._cors = CORSMiddleware(
            app,
            allow_origins=allowed_origins,
            allow_methods=ALLOWED_METHODS,
            allow_headers=ALLOWED_HEADERS,
        )
        self._metrics = metrics
        self._app_for_problems = app_for_problems

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        if scope["type"] != "http":
            await self._app(scope, receive, send)
            return

        headers = dict(scope["headers"])
        if scope["method"] == "OPTIONS" and b"access-control-request-method" in headers:
            await self._preflight_response(Headers(scope=scope))(scope, receive, send)
        else:
            await self._handle(scope, receive, send, headers)

    async def _handle(
        self, scope: Scope, receive: Receive, send: Send, headers: dict[bytes, bytes]
    ) -> None:
        """Run a request with its id and tracing span, and add the common response headers.

        An unhandled exception becomes a problem response.
        """
        client_request_id = headers.get(b"x-request-id", b"").decode("latin-1")
        current_request_id = (
            client_request_id if _REQUEST_ID.match(client_request_id) else new_id("req")
        )
        client_trace = headers.get(b"traceparent", b"").decode("latin-1")
        span, traceparent = start_span(
            client_trace if _TRACEPARENT.match(client_trace) else None, is_request=True
        )

        entry = AccessLogEntry()
        scope["gongyue.record"] = entry
        started_at = time.perf_counter()
        response_started = False

        async def send_with_headers(message: Message) -> None:
            nonlocal response_started
            if message["type"] == "http.response.start":
                response_started = True
                entry.status = message["status"]

                extra_headers = [*_SECURITY_HEADERS]
                is_publicly_cached = (b"cache-control", CACHE_PUBLIC.encode()) in message["headers"]
                if not entry.unrecorded and not is_publicly_cached:
                    extra_headers.append((b"x-request-id", current_request_id.encode()))
                message["headers"] = [*mark_gzip_etag(message["headers"]), *extra_headers]
            await send(message)

        with request_context(current_request_id, traceparent):
            try:
                if _is_too_large(scope["headers"]):
                    await self._problem(scope, HeadersTooLarge())(scope, receive, send_with_headers)
                else:
                    await self._app(scope, receive, send_with_headers)
            except ClientDisconnect:
                entry.status = CLIENT_GONE
            except Exception as error:
                refusal = refusal_for(error)
                self._log_error(scope["method"], entry, error, refusal)
                if response_started:
                    raise
                await self._problem(scope, refusal)(scope, receive, send_with_headers)
            finally:
                self._log_request(scope["method"], entry, time.perf_counter() - started_at)
                if entry.should_log and scope["path"] not in PROBES:
                    span_name = f"{scope['method']} {entry.route}"
                    end_span(span, span_name, {"http.response.status_code": entry.status})

    def _preflight_response(self, request_headers: Headers) -> ASGIApp:
        """Return the response to a CORS preflight request. A rejection names the setting that allows origins."""
        if self._cors.is_allowed_origin(request_headers.get("origin", "")):
            return self._cors.preflight_response(request_headers)
        return PlainTextResponse(_ORIGIN_REFUSED, 400)

    def _problem(self, scope: Scope, refusal: Refusal) -> ASGIApp:
        return problem(Request({**scope, "app": self._app_for_problems}), refusal)

    def _log_error(
        self, method: str, entry: AccessLogEntry, error: Exception, refusal: Refusal
    ) -> None:
        if entry.unrecorded:
            return
        if isinstance(refusal, Unavailable):
            log.warning("unavailable", route=entry.route, fault=type(error).__name__)
        else:
            log.error("request_failed", route=entry.route, method=method, exc_info=error)

    def _log_request(self, method: str, entry: AccessLogEntry, seconds: float) -> None:
        if not entry.should_log:
            return

        self._metrics.request(method, entry.route, entry.status, seconds)
        log.info(
            "request",
            method=method,
            route=entry.route,
            status=entry.status,
            milliseconds=round(seconds * 1000, 1),
        )


def _is_too_large(headers: Sequence[tuple[bytes, bytes]]) -> bool:
    size = sum(len(name) + len(value) for name, value in headers)
    return len(headers) > HEADER_FIELDS or size > HEADER_BYTES


def add_middleware(app: FastAPI, suite: SuiteSettings) -> None:
    """Add gzip compression to ``app``, with ``RecordingMiddleware`` as the outermost layer."""
    warn_of_malformed_origins("GONGYUE_ALLOWED_ORIGINS", suite.allowed_origins)
    app.add_middleware(
        GZipMiddleware, compresslevel=GZIP_LEVEL, exclude_content_types=COMPRESSED_ALREADY
    )
    app.add_middleware(
        RecordingMiddleware,
        metrics=service_state(app).metrics,
        app_for_problems=app,
        allowed_origins=suite.origins,
    )
