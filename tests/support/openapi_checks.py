"""Cached OpenAPI documents, and a check that every entry in ``allowed_actions`` has an operation."""

import json
from collections.abc import Awaitable, Callable, Sequence
from functools import cache
from typing import Any

import httpx
from fastapi import FastAPI

from deploy.service_definitions import services
from services.portal.schema import Calls
from services.portal.words import acts
from shared.messaging.memory import MemoryBus
from shared.service import Part, create_app

JSON = "application/json"

_documents: dict[tuple[str, int], dict[str, Any]] = {}
_calls: dict[tuple[str, int], Calls] = {}


def check_allowed_actions(apps: Sequence[FastAPI]) -> Callable[[httpx.Response], Awaitable[None]]:
    """Return an httpx response hook that fails if a resource lists an allowed action that the portal cannot offer."""

    async def check(answer: httpx.Response) -> None:
        if answer.request.method == "GET" and answer.headers.get("content-type") == JSON:
            _check_actions(apps, answer.request.url.path, json.loads(await answer.aread()))

    return check


def _check_actions(apps: Sequence[FastAPI], path: str, body: Any) -> None:
    for action in body.get("allowed_actions", ()) if isinstance(body, dict) else ():
        found = [_calls_of(app).of_action(path.removeprefix("/v1/"), action) for app in apps]
        assert any(found), f"{path} allows {action!r}, which is no operation"
        assert any(a.operation.call in acts() for a in found if a), f"{action!r} has no words"


@cache
def openapi_documents() -> dict[str, dict[str, Any]]:
    """Return the OpenAPI document of each service with default settings. The result is cached, so do not modify it."""
    return {s.name: create_app(s, MemoryBus(), parts={Part.API}).openapi() for s in services()}


def document_of(app: FastAPI) -> dict[str, Any]:
    """Return the app's OpenAPI document, cached by service and number of routes, as generating it takes half a
    second.
    """
    name = app.state.service.name, len(app.routes)
    if name not in _documents:
        _documents[name] = app.openapi()
    return _documents[name]


def _calls_of(app: FastAPI) -> Calls:
    name = app.state.service.name, len(app.routes)
    if name not in _calls:
        _calls[name] = Calls([document_of(app)])
    return _calls[name]
