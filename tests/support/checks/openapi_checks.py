"""Cached OpenAPI documents, and a check that every entry in ``allowed_actions`` has an operation."""

import json
import re
from collections.abc import Awaitable, Callable, Sequence
from functools import cache
from typing import Any

import httpx
from fastapi import FastAPI
from starlette.routing import compile_path

from deploy.service_definitions import services
from shared.http.app_state import service_state
from shared.http.docs.merged_openapi import merge_documents
from shared.messaging.memory import MemoryBus
from shared.service.app import create_app
from shared.service.background import ServicePart

LISTED_ERROR_CODE = re.compile(r"^- `(\w+)`", re.MULTILINE)

JSON = "application/json"

IRREGULAR_ACTIONS = {
    "change": [("patch", ""), ("put", "")],
    "removal": [("post", "/removal"), ("delete", "")],
    "signature": [("post", "/signatures")],
    "support": [("put", "/supports")],
    "support-retraction": [("delete", "/supports")],
}
"""The actions whose route does not always have their name."""


def check_allowed_actions(apps: Sequence[FastAPI]) -> Callable[[httpx.Response], Awaitable[None]]:
    """Return an httpx response hook that fails if a resource lists an allowed action that has no route."""

    async def check(answer: httpx.Response) -> None:
        if answer.request.method == "GET" and answer.headers.get("content-type") == JSON:
            _check_actions(apps, answer.request.url.path, json.loads(await answer.aread()))

    return check


def _check_actions(apps: Sequence[FastAPI], path: str, body: Any) -> None:
    if not isinstance(body, dict) or not body.get("allowed_actions"):
        return

    routes = [route for app in apps for route in _write_routes(app)]
    for action in body["allowed_actions"]:
        assert _has_route(routes, path, action), f"{path} allows {action!r}, which is no operation"


def _has_route(routes: Sequence[tuple[str, str]], path: str, action: str) -> bool:
    """An action is a route below the resource or below its collection."""
    candidates = [(method, f"/{action}") for method in ("post", "put", "delete")]
    if action.endswith("-retraction"):
        candidates = [("delete", f"/{action.removesuffix('-retraction')}")]
    collection = "/".join(path.split("/")[:3])
    return any(
        method == wanted and template.endswith(end) and compile_path(template)[0].match(start + end)
        for wanted, end in IRREGULAR_ACTIONS.get(action, candidates)
        for method, template in routes
        for start in (path, collection)
    )


@cache
def _default_apps() -> dict[str, FastAPI]:
    return {s.name: create_app(s, MemoryBus(), parts={ServicePart.API}) for s in services()}


def openapi_documents() -> dict[str, dict[str, Any]]:
    """Return the OpenAPI document of each service with default settings. The result is cached, so do not modify it."""
    return {name: app.openapi() for name, app in _default_apps().items()}


@cache
def merged_document() -> dict[str, Any]:
    """Return ``/openapi.json``. The result is cached, so do not modify it."""
    return merge_documents(openapi_documents(), "Gongyue")


def document_of(app: FastAPI) -> dict[str, Any]:
    """Return the app's OpenAPI document, which takes half a second to generate. Apps with the usual routes share one."""
    default = _default_apps().get(service_state(app).service.name, app)
    return (default if len(default.routes) == len(app.routes) else app).openapi()


def _write_routes(app: FastAPI) -> list[tuple[str, str]]:
    return [
        (method, path)
        for path, methods in document_of(app)["paths"].items()
        for method in methods
        if method != "get"
    ]
