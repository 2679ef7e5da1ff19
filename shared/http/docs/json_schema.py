"""Helpers for traversing and transforming the JSON schemas in an OpenAPI document."""

from collections.abc import Callable, Iterator, Mapping
from typing import Any

Schema = dict[str, Any]

SCHEMAS = "#/components/schemas/"
NULL = {"type": "null"}

_VALUES = {"example", "examples", "default", "const", "enum"}
"""JSON Schema keywords whose values are literal data, and must not be traversed as schemas."""


def changed(part: Any, change: Callable[[Schema], Schema]) -> Any:
    """Return a copy of the JSON value ``part`` with ``change`` applied to every object, innermost first."""
    if isinstance(part, list):
        return [changed(one, change) for one in part]
    if not isinstance(part, dict):
        return part
    copy = {}
    for word, value in part.items():
        if word in ("properties", "responses"):  # keys here are names, even `default`
            copy[word] = {name: changed(one, change) for name, one in value.items()}
        else:
            copy[word] = value if word in _VALUES else changed(value, change)
    return change(copy)


def objects_in(part: Any) -> list[Schema]:
    """Return copies of all JSON objects nested in ``part``, such as schemas, parameters and responses."""
    found: list[Schema] = []

    def note(one: Schema) -> Schema:
        found.append(one)
        return one

    changed(part, note)
    return found


def name_in(schema: Schema) -> str:
    """Return the schema name that the ``$ref`` of ``schema`` points to, or an empty string if it has no ``$ref``."""
    return str(schema.get("$ref", "")).removeprefix(SCHEMAS)


def used_by(part: Any, schemas: Mapping[str, Schema]) -> set[str]:
    """Return the names of the ``schemas`` that ``part`` references, directly or transitively."""
    names: set[str] = set()
    while new := {name_in(one) for one in objects_in(part)} - names - {""}:
        names |= new
        part = [schemas[name] for name in new]
    return names


def with_nulls(example: Any, schema: Schema, schemas: Mapping[str, Schema]) -> Any:
    """Return ``example`` with null added for every missing field that is required and nullable.

    This is needed because FastAPI strips all nulls from the OpenAPI document.
    """
    forms = [form for form in _forms(schema, schemas) if form != NULL]
    if isinstance(example, list):
        items = {"anyOf": [form.get("items", {}) for form in forms]}
        return [with_nulls(one, items, schemas) for one in example]
    if not isinstance(example, dict):
        return example
    for form in sorted(
        forms, key=lambda form: len(form.get("properties", ()))
    ):  # closest match first
        fields = form.get("properties", {})
        if example.keys() <= fields.keys():
            absent = (name for name in form.get("required", ()) if name not in example)
            nulls = {name: None for name in absent if NULL in _forms(fields[name], schemas)}
            return {n: with_nulls(v, fields[n], schemas) for n, v in example.items()} | nulls
    return example


def _forms(schema: Schema, schemas: Mapping[str, Schema]) -> Iterator[Schema]:
    if name := name_in(schema):
        yield from _forms(schemas[name], schemas)
    elif choices := schema.get("anyOf") or schema.get("oneOf"):
        for choice in choices:
            yield from _forms(choice, schemas)
    else:
        yield schema
