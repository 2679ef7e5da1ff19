"""Detect breaking changes between two versions of an OpenAPI document."""

from collections.abc import Iterator
from dataclasses import replace

from tests.released.schemas import Comparison, Schema, forms


def breaks(old: Schema, new: Schema) -> Iterator[str]:
    """Yield a message for each change that breaks a client of the ``old`` document."""
    schemes = new.get("components", {}).get("securitySchemes", {})
    for name, scheme in old.get("components", {}).get("securitySchemes", {}).items():
        if schemes.get(name) != scheme:
            yield f"the security scheme {name} has changed"
    sends = Comparison(old, new)
    for kind, way in (("paths", sends), ("webhooks", replace(sends, gets=True))):
        for path, operations in old.get(kind, {}).items():
            for method, operation in operations.items():
                name = f"{method.upper()} {path}" if kind == "paths" else f"webhook {path}"
                today = new.get(kind, {}).get(path, {}).get(method)
                if today is None:
                    yield f"{name} is gone"
                    continue
                yield from (f"{name}: {found}" for found in _operation(operation, today, way))


def _operation(old: Schema, new: Schema, sends: Comparison) -> Iterator[str]:
    if old.get("operationId") != new.get("operationId"):
        yield f"operationId was {old.get('operationId')} and is {new.get('operationId')}"
    yield from _callers(old, new)
    yield from sends.breaks(_parameters(old), _parameters(new))
    body, body_now = old.get("requestBody", {}), new.get("requestBody", {})
    if body_now.get("required") and not body.get("required"):
        yield "the request needs a body"
    if not body:
        yield from _added_body(body_now, sends.new)
    yield from _content(body, body_now, sends, "request")
    gets = replace(sends, gets=not sends.gets)
    further = new["responses"].keys() - old["responses"].keys()
    yield from (f"a success can have status {s}" for s in sorted(further) if s.startswith("2"))
    for status, response in old["responses"].items():
        name = f"response {status}"
        if status in new["responses"]:
            yield from gets.breaks(_headers(response), _headers(new["responses"][status]), name)
            yield from _content(response, new["responses"][status], gets, name)
        else:
            yield f"{name} is gone"


def _added_body(body: Schema, document: Schema) -> Iterator[str]:
    """Report a new request body that rejects unknown fields.

    An operation without a body ignores any body, so existing clients may be sending one.
    """
    for media in body.get("content", {}).values():
        if any(f.get("additionalProperties") is False for f in forms(media["schema"], document)):
            yield "the new request body refuses unknown fields"


def _callers(old: Schema, new: Schema) -> Iterator[str]:
    """Yield a message for each kind of caller that has lost access to the operation."""
    ways = new.get("security") or [{}]
    for way in old.get("security") or [{}]:
        if not any(now.keys() <= way.keys() for now in ways):
            yield f"callers with {' and '.join(way) or 'no token'} are refused"
    callers, callers_now = (set(o.get("x-access", "everyone").split(", or ")) for o in (old, new))
    all_of_them = {"everyone", *(() if "everyone" in callers else ["every signed-in caller"])}
    if not callers_now & all_of_them:
        yield from (f"{caller} cannot call it" for caller in sorted(callers - callers_now))


def _parameters(operation: Schema) -> Schema:
    """Return the operation's parameters as the properties of one object schema."""
    named = {f"{p['in']} parameter {p['name']}": p for p in operation.get("parameters", ())}
    return {
        "type": "object",
        "properties": {name: parameter["schema"] for name, parameter in named.items()},
        "required": [name for name, parameter in named.items() if parameter.get("required")],
    }


def _headers(response: Schema) -> Schema:
    """Return the response's headers as the properties of one object schema."""
    headers = response.get("headers", {})
    fields = {f"header {name}": header["schema"] for name, header in headers.items()}
    return {"type": "object", "properties": fields}


def _content(old: Schema, new: Schema, comparison: Comparison, name: str) -> Iterator[str]:
    content = new.get("content", {})
    for media_type, media in old.get("content", {}).items():
        if media_type in content:
            way = replace(comparison, may_grow=comparison.gets)
            yield from way.breaks(
                media.get("schema", {}), content[media_type].get("schema", {}), name
            )
        else:
            yield f"{name}: the type {media_type} is gone"
