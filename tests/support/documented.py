"""Checks responses against the OpenAPI document: problems are documented, and offered actions have an operation."""

import json
import re
from collections.abc import Awaitable, Callable, Sequence
from functools import cache
from typing import Any

import httpx
from fastapi import FastAPI

from deploy.declared import services
from services.portal.schema import Calls
from services.portal.words import acts
from shared.http.problems import (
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
from shared.kernel.errors import TooOften
from shared.messaging.memory import MemoryBus
from shared.service import Part, create_app

OF_EVERY_OPERATION = {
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
"""The codes behind the response `default` of each operation."""

JSON = "application/json"

Operations = list[tuple[str, re.Pattern[str], dict[str, Any]]]

_documents: dict[tuple[str, int], dict[str, Any]] = {}
_known: dict[tuple[str, int], Operations] = {}
_calls: dict[tuple[str, int], Calls] = {}


def check_documented(apps: Sequence[FastAPI]) -> Callable[[httpx.Response], Awaitable[None]]:
    """A hook for an HTTP client of ``apps``.

    It fails for a problem that the operation does not declare, and for an allowed action that pages cannot offer.
    """

    async def check(answer: httpx.Response) -> None:
        if answer.request.method == "GET" and answer.headers.get("content-type") == JSON:
            _check_actions(apps, answer.request.url.path, json.loads(await answer.aread()))
        if answer.headers.get("content-type") != "application/problem+json":
            return
        if not await answer.aread():
            return
        request, problem = answer.request, answer.json()
        for app in apps:
            for method, path, responses in _operations(app):
                if method == request.method and path.fullmatch(request.url.path):
                    declared = responses.get(str(problem["status"]), {"description": ""})
                    codes = _codes(declared["description"]) | OF_EVERY_OPERATION
                    assert problem["code"] in codes, f"{method} {path.pattern}: {answer.text}"
                    return

    return check


def _check_actions(apps: Sequence[FastAPI], path: str, body: Any) -> None:
    for action in body.get("allowed_actions", ()) if isinstance(body, dict) else ():
        found = [_calls_of(app).of_action(path.removeprefix("/v1/"), action) for app in apps]
        assert any(found), f"{path} allows {action!r}, which is no operation"
        assert any(a.operation.call in acts() for a in found if a), f"{action!r} has no words"


@cache
def openapi_documents() -> dict[str, dict[str, Any]]:
    """The OpenAPI document of each service with default settings. They are generated once, so do not change them."""
    return {s.name: create_app(s, MemoryBus(), parts={Part.API}).openapi() for s in services()}


def document_of(app: FastAPI) -> dict[str, Any]:
    """The OpenAPI document of the first app with these routes. Making it takes half a second."""
    name = app.state.service.name, len(app.routes)
    if name not in _documents:
        _documents[name] = app.openapi()
    return _documents[name]


def _calls_of(app: FastAPI) -> Calls:
    name = app.state.service.name, len(app.routes)
    if name not in _calls:
        _calls[name] = Calls([document_of(app)])
    return _calls[name]


def _operations(app: FastAPI) -> Operations:
    """The operations of an app, those with fewer parameters in their paths first."""
    name = app.state.service.name, len(app.routes)
    if name not in _known:
        paths = sorted(document_of(app)["paths"].items(), key=lambda item: item[0].count("{"))
        _known[name] = [
            (method.upper(), re.compile(re.sub(r"\{\w+\}", "[^/]+", path)), one["responses"])
            for path, operations in paths
            for method, one in operations.items()
        ]
    return _known[name]


@cache
def _codes(description: str) -> frozenset[str]:
    return frozenset(re.findall(r"^- `(\w+)`", description, re.MULTILINE))
