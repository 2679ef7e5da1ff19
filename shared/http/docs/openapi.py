"""Adds the common parts to the OpenAPI documents: problem responses, idempotency keys, authentication."""

from collections.abc import Collection
from dataclasses import replace
from itertools import groupby
from operator import itemgetter
from pathlib import Path
from typing import Any

from fastapi import FastAPI
from fastapi.routing import APIRoute

from shared.http.access import NoMandate
from shared.http.docs.json_schema import with_nulls
from shared.http.docs.possible_errors import Reached, reached_by
from shared.http.problems import (
    MEDIA_TYPE,
    BodyUnreadable,
    CursorInvalid,
    InvalidRequest,
    KeyMalformed,
    KeyUsedDifferently,
    PreconditionRequired,
    StillRunning,
    TableTooLong,
    status_of,
)
from shared.http.spreadsheet import CSV, XLSX
from shared.kernel.errors import Refusal, TooOften
from shared.kernel.lifecycle import NotAllowedNow
from shared.kernel.pending import DECIDING_REFUSALS, AwaitsSecondOfficer, ChangedSince
from shared.kernel.versions import Outdated

PROBLEM_SCHEMA: dict[str, Any] = {
    "title": "Problem",
    "type": "object",
    "required": ["type", "title", "status", "code"],
    "properties": {
        "type": {
            "type": "string",
            "format": "uri",
            "description": "The URL of a page that explains the problem.",
        },
        "title": {
            "type": "string",
            "description": "A short text in the language of the caller (zh-CN or en).",
        },
        "status": {"type": "integer"},
        "detail": {
            "type": "string",
            "description": "An explanation for people, in the same language.",
        },
        "code": {"type": "string", "description": "A stable code for programs."},
        "request_id": {"type": "string"},
        "errors": {
            "type": "array",
            "description": "What is wrong, place by place.",
            "items": {
                "type": "object",
                "required": ["code", "message"],
                "properties": {
                    "pointer": {
                        "type": "string",
                        "description": "A JSON pointer to the place in the request body.",
                    },
                    "parameter": {
                        "type": "string",
                        "description": "The query parameter, header or part of the path, if it is not in the body.",
                    },
                    "line": {
                        "type": "integer",
                        "description": "The line, if the body contains a text of many lines.",
                    },
                    "code": {"type": "string", "description": "A stable code for programs."},
                    "message": {
                        "type": "string",
                        "description": "What is wrong, in the language of the caller.",
                    },
                },
            },
        },
    },
}

NEVER_SENT = "Never sent. It stays for clients that were generated from an earlier release."
_NEVER_SENT = [
    line.split()
    for line in Path(__file__).with_name("never_sent.txt").read_text("utf-8").splitlines()
    if not line.startswith("#")
]

_OPTIONAL_KEY = {
    "name": "Idempotency-Key",
    "in": "header",
    "required": False,
    "description": "Requests with the same key take effect only once. Keys are stored for 24 hours.",
    "schema": {"type": "string", "minLength": 1, "maxLength": 255, "pattern": "^[!-~]+$"},
}


_SPREADSHEET = {
    "name": "accept",
    "in": "header",
    "required": False,
    "description": f"If it prefers `{CSV}` or the type of an XLSX workbook to JSON, the response is a spreadsheet with all items that match.",
    "schema": {"type": "string", "default": ""},
}
_BINARY = {"schema": {"type": "string", "format": "binary"}}
_HEADERS = {
    "ETag": {
        "description": "The version of the response. Send it as `If-Match` or `If-None-Match`.",
        "schema": {"type": "string"},
    },
    "Location": {
        "description": "The URL of the new resource.",
        "schema": {"type": "string", "format": "uri"},
    },
}
_PROBLEM = {"$ref": "#/components/schemas/Problem"}
_ANY_PROBLEM = {
    "description": "A problem that every operation can have, such as a malformed or too large request, or an overload.",
    "content": {MEDIA_TYPE: {"schema": _PROBLEM}},
}


def describe(app: FastAPI) -> None:
    """Extend the OpenAPI document of ``app``. It is generated at the first request."""
    generate = app.openapi

    def openapi() -> dict[str, Any]:
        if app.openapi_schema is None:
            app.openapi_schema = _completed(generate(), app)
        return app.openapi_schema

    app.openapi = openapi  # type: ignore[method-assign]  # FastAPI's documented way to extend it


def _completed(document: dict[str, Any], app: FastAPI) -> dict[str, Any]:
    document["servers"] = [{"url": app.state.public_url}]
    components = document.setdefault("components", {})
    schemas = components.setdefault("schemas", {})
    schemas.pop("HTTPValidationError", None)
    schemas.pop("ValidationError", None)
    schemas["Problem"] = PROBLEM_SCHEMA
    for schema in schemas.values():
        if "examples" in schema:
            schema["examples"] = [with_nulls(one, schema, schemas) for one in schema["examples"]]
    components["securitySchemes"] = {
        "token": {"type": "http", "scheme": "bearer", "bearerFormat": "JWT"}
    }
    operations = [one for path in document["paths"].values() for one in path.values()]
    tags = dict.fromkeys(tag for operation in operations for tag in operation["tags"])
    document["tags"] = [{"name": tag} for tag in tags]
    if app.state.service.webhooks:
        document["webhooks"] = app.state.service.webhooks
    routes: list[Any] = [route for route in app.routes if isinstance(route, APIRoute)]
    found = [(r, m, reached_by(*r.calls, reads=m == "GET")) for r in routes for m in r.methods]
    of_kept = {kind for *_, reached in found if reached.can_wait for kind in reached.refusals}
    for route, method, reached in found:
        more = of_kept if ChangedSince in reached.refusals else set()  # an agreement runs them
        if reached.can_wait:  # the same request of another officer is an agreement
            more = {*DECIDING_REFUSALS, NotAllowedNow}
            more |= set() if 202 in route.responses else {AwaitsSecondOfficer}
        operation = document["paths"][route.path_format][method.lower()]
        whole = replace(reached, refusals=reached.refusals | more)
        _complete(operation, route, method, whole, app.state.service.unrecorded)
    return document


def _complete(
    operation: dict[str, Any],
    route: Any,
    method: str,
    reached: Reached,
    unrecorded: Collection[str],
) -> None:
    """Add the problems, headers and the authentication of one operation."""
    responses = operation["responses"]
    refusals = {*reached.refusals, *route.allowed.refusals}
    refusals |= {NoMandate} if route.allowed.tells_systems(method.upper()) else set()
    for parameter in operation.get("parameters", ()):
        if parameter["name"] == "cursor":
            refusals |= {CursorInvalid, TableTooLong}
        if parameter["name"] == "If-Match":
            refusals.add(Outdated)
            parameter["required"] = PreconditionRequired in refusals
    if responses.pop("422", None):
        refusals.add(InvalidRequest)
    if not (route.allowed.public and operation["operationId"] in unrecorded):
        refusals.add(TooOften)  # each caller with a token has a limit
    takes_key = method == "POST" and operation["operationId"] not in unrecorded
    if takes_key:
        refusals |= {KeyMalformed, KeyUsedDifferently, StillRunning}
    if "requestBody" in operation:
        refusals |= {BodyUnreadable, InvalidRequest}  # also a file can be missing
    responses |= _problem_responses(operation["operationId"], refusals)
    responses["default"] = _ANY_PROBLEM
    success = responses[min(responses)]
    if route.is_list:
        success["content"] |= {CSV: {"schema": {"type": "string"}}, XLSX: _BINARY}
        operation.setdefault("parameters", []).append(_SPREADSHEET)
    has_etag = method == "GET" or "set_version" in reached.headers
    has_location = route.status_code in (201, 202) and "Location" in reached.headers
    success["headers"] = {
        name: _HEADERS[name] | {"description": NEVER_SENT}
        for kind, name, *ids in _NEVER_SENT
        if kind == "header" and operation["operationId"] in ids
    } | {
        name: _HEADERS[name]
        for name, is_sent in (("ETag", has_etag), ("Location", has_location))
        if is_sent
    }
    if takes_key:
        operation.setdefault("parameters", []).append(_OPTIONAL_KEY)
    operation["security"] = [{"token": []}]
    if route.allowed.public:  # a token can show more, unless the operation ignores it
        operation["security"] = (
            [{}] if operation["operationId"] in unrecorded else [{}, {"token": []}]
        )


def _problem_responses(operation_id: str, refusals: Collection[type[Refusal]]) -> dict[str, Any]:
    """The responses by status. Descriptions list what can happen; schemas also keep the codes that a release listed."""
    titles = {(str(status_of(kind)), kind.code): kind.title.en for kind in refusals}
    released = {(s, code) for s, code, *ids in _NEVER_SENT if s.isdigit() and operation_id in ids}
    responses = {}
    for status, group in groupby(sorted({*titles, *released}), key=itemgetter(0)):
        codes = [code for _, code in group]
        lines = [
            f"- `{code}`: {titles[status, code]}" for code in codes if (status, code) in titles
        ]
        only = {"properties": {"code": {"enum": codes}}}
        responses[status] = {
            "description": "\n".join(lines) or NEVER_SENT,
            "content": {MEDIA_TYPE: {"schema": {"allOf": [_PROBLEM, only]}}},
        }
    return responses
