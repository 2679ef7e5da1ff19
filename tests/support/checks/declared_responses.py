"""Check the API responses of every test against the OpenAPI documents.

Error codes and the ``ETag`` and ``Location`` headers must be declared, and CORS must expose every header for callers.
``tests/conftest.py`` applies the check to all httpx clients, including those inside the portal.
"""

import re
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from functools import cache
from typing import Any, NamedTuple

import httpx
import pytest
from fastapi import FastAPI

from shared.http.app_state import service_state
from shared.http.errors.problems import (
    MEDIA_TYPE,
    BodyTooLarge,
    BodyTooSlow,
    BodyUnreadable,
    HeadersTooLarge,
    InternalFault,
    InvalidRequest,
    KeyMalformed,
    KeyUsedDifferently,
    MediaTypeUnsupported,
    MethodNotAllowed,
    SignInRequired,
    StillRunning,
    Unavailable,
)
from shared.http.server.cors import EXPOSED_HEADERS
from shared.kernel.errors import TooOften
from tests.support.checks.openapi_checks import openapi_documents

COMMON_ERROR_CODES = {
    kind.code
    for kind in (
        BodyTooLarge,
        BodyTooSlow,
        BodyUnreadable,
        HeadersTooLarge,
        InternalFault,
        InvalidRequest,
        KeyMalformed,
        KeyUsedDifferently,
        MediaTypeUnsupported,
        MethodNotAllowed,
        SignInRequired,
        StillRunning,
        TooOften,
        Unavailable,
    )
}
"""Error codes that any operation can return, which its ``default`` response covers."""

HEADERS = ("ETag", "Location")

ALWAYS_EXPOSED = {
    "cache-control",
    "content-language",
    "content-length",
    "content-type",
    "expires",
    "last-modified",
    "pragma",
}
NOT_FOR_CALLERS = {
    "access-control-allow-origin",
    "access-control-expose-headers",
    "age",
    "alt-svc",
    "connection",
    "content-encoding",
    "content-security-policy",
    "date",
    "keep-alive",
    "referrer-policy",
    "server",
    "strict-transport-security",
    "transfer-encoding",
    "vary",
    "via",
    "x-content-type-options",
    "x-frame-options",
}
"""Response headers that only browsers, proxies and caches read."""

KNOWN_HEADERS = ALWAYS_EXPOSED | NOT_FOR_CALLERS | {name.lower() for name in EXPOSED_HEADERS}


class Received(NamedTuple):
    """Summary of an API response: an error with its ``code``, or a successful write with the ``HEADERS`` that it
    carried. ``unexposed`` holds the headers that a page on another origin cannot read.
    """

    service: str | None
    method: str
    path: str
    status: int
    code: str | None = None
    headers: frozenset[str] = frozenset()
    unexposed: frozenset[str] = frozenset()


@contextmanager
def record_responses() -> Iterator[set[Received]]:
    """Record the API responses that any httpx client receives in the block.

    Responses from mocks are recognized by their missing security headers and are ignored.
    """
    received: set[Received] = set()
    send, send_async = httpx.Client.send, httpx.AsyncClient.send

    def record(client, response):
        if "x-content-type-options" in response.headers:
            received.update(_summary(response, _only_service(client)))
        return response

    def recorded(client, *args, **options):
        return record(client, send(client, *args, **options))

    async def recorded_async(client, *args, **options):
        return record(client, await send_async(client, *args, **options))

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(httpx.Client, "send", recorded)
        patch.setattr(httpx.AsyncClient, "send", recorded_async)
        yield received


def _only_service(client) -> str | None:
    """Return the service name if the client calls a single service's app, otherwise None.

    Such an app returns 404 for the routes of the other services.
    """
    app = getattr(client._transport, "app", None)
    return (
        service_state(app).service.name
        if isinstance(app, FastAPI) and hasattr(app.state, "gongyue")
        else None
    )


def _summary(response: httpx.Response, service: str | None) -> Iterator[Received]:
    request = response.request
    received = Received(service, request.method, request.url.path, response.status_code)
    if unexposed := frozenset(response.headers) - KNOWN_HEADERS:
        yield received._replace(unexposed=unexposed)
    if response.headers.get("content-type") == MEDIA_TYPE and request.method != "HEAD":
        with suppress(httpx.ResponseNotRead):  # streamed response
            yield received._replace(code=response.json()["code"])
    elif response.is_success and request.method not in ("GET", "HEAD"):
        yield received._replace(headers=frozenset(h for h in HEADERS if h in response.headers))


def declaration_mismatch(received: Received) -> str | None:
    """Return a message that says how a response differs from its OpenAPI declaration, or None if it matches."""
    operation = _operation_for(received)
    if operation is not None and received.unexposed:
        return f"add {sorted(received.unexposed)} to EXPOSED_HEADERS, or to NOT_FOR_CALLERS"
    if operation is None or received.code in COMMON_ERROR_CODES:
        return None
    name, declared = operation["operationId"], operation["responses"].get(str(received.status))
    if received.code is not None:
        is_listed = declared and f"- `{received.code}`" in declared["description"]
        return None if is_listed else f"{name} does not declare {received.code}"
    if declared is None:
        return f"{name} does not declare the status {received.status}"
    if received.headers != set(declared.get("headers", ())):
        return f"{name} declares the headers {[*declared.get('headers', ())]}, but sent {sorted(received.headers)}"
    return None


def _operation_for(received: Received) -> dict[str, Any] | None:
    if not received.path.startswith(("/v1/", "/operations/")):
        return None
    operations = _operations(received.service, received.method)
    return next((one for pattern, one in operations if pattern.fullmatch(received.path)), None)


@cache
def _operations(service: str | None, method: str) -> list[tuple[re.Pattern[str], dict[str, Any]]]:
    """Return ``(path pattern, operation)`` pairs for an HTTP method, in one service or in all if ``service`` is None.

    Paths with fewer parameters come first.
    """
    documents = [one for name, one in openapi_documents().items() if service in (None, name)]
    paths = [item for document in documents for item in document["paths"].items()]
    return [
        (re.compile(re.sub(r"\{\w+\}", "[^/]+", path)), operations[method.lower()])
        for path, operations in sorted(paths, key=lambda item: item[0].count("{"))
        if method.lower() in operations
    ]
