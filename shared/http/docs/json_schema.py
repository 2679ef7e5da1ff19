"""Helpers for traversing and transforming the JSON schemas in an OpenAPI document."""

import json
from collections.abc import Callable, Iterator, Mapping
from typing import Any

Schema = dict[str, Any]

SCHEMAS = "#/components/schemas/"
NULL = {"type": "null"}

_DATA_KEYWORDS = {"example", "examples", "default", "const", "enum"}
"""JSON Schema keywords whose values are literal data, and must not be traversed as schemas."""


def transform_objects(part: Any, change: Callable[[Schema], Schema]) -> Any:
    """Return a copy of the JSON value ``part`` with ``change`` applied to every object, innermost first."""
    if isinstance(part, list):
        return [transform_objects(element, change) for element in part]
    if not isinstance(part, dict):
        return part

    copy = {}
    for keyword, value in part.items():
        if keyword in ("properties", "responses"):  # keys here are names, even `default`
            copy[keyword] = {
                name: transform_objects(schema, change) for name, schema in value.items()
            }
        else:
            copy[keyword] = value if keyword in _DATA_KEYWORDS else transform_objects(value, change)
    return change(copy)


def objects_in(part: Any) -> list[Schema]:
    """Return copies of all JSON objects nested in ``part``, such as schemas, parameters and responses."""
    objects: list[Schema] = []

    def collect(node: Schema) -> Schema:
        objects.append(node)
        return node

    transform_objects(part, collect)
    return objects


def schemas_of(document: Schema) -> dict[str, Schema]:
    """Return the named schemas of an OpenAPI document."""
    schemas: dict[str, Schema] = document.get("components", {}).get("schemas", {})
    return schemas


def ref_name(schema: Schema) -> str:
    """Return the schema name that the ``$ref`` of ``schema`` points to, or an empty string if it has no ``$ref``."""
    return str(schema.get("$ref", "")).removeprefix(SCHEMAS)


def referenced_schemas(part: Any, schemas: Mapping[str, Schema]) -> set[str]:
    """Return the names of the ``schemas`` that ``part`` references, directly or transitively."""
    names: set[str] = set()
    while new_names := {ref_name(node) for node in objects_in(part)} - names - {""}:
        names |= new_names
        part = [schemas[name] for name in new_names]
    return names


def without_default(schema: Schema) -> Schema:
    """Move a schema's default into its description. TypeScript generators make a field with a default required."""
    if "default" in schema and (default := schema.pop("default")) is not None:
        sentence = f"Default: `{json.dumps(default, ensure_ascii=False)}`."
        schema["description"] = f"{schema.get('description', '')} {sentence}".lstrip()
    return schema


def with_nulls(example: Any, schema: Schema, schemas: Mapping[str, Schema]) -> Any:
    """Return ``example`` with null added for every missing field that is required and nullable.

    This is needed because FastAPI strips all nulls from the OpenAPI document.
    """
    alternatives = [
        alternative for alternative in _alternatives(schema, schemas) if alternative != NULL
    ]
    if isinstance(example, list):
        element_schema = {"anyOf": [alternative.get("items", {}) for alternative in alternatives]}
        return [with_nulls(element, element_schema, schemas) for element in example]
    if not isinstance(example, dict):
        return example

    # The closest match is the smallest alternative that has all fields of the example.
    for alternative in sorted(
        alternatives, key=lambda alternative: len(alternative.get("properties", ()))
    ):
        fields = alternative.get("properties", {})
        if example.keys() <= fields.keys():
            absent = (name for name in alternative.get("required", ()) if name not in example)
            nulls = {name: None for name in absent if NULL in _alternatives(fields[name], schemas)}
            return {
                name: with_nulls(value, fields[name], schemas) for name, value in example.items()
            } | nulls
    return example


def _alternatives(schema: Schema, schemas: Mapping[str, Schema]) -> Iterator[Schema]:
    """Yield the schemas that a value of ``schema`` can match, resolving references, ``anyOf`` and ``oneOf``."""
    if name := ref_name(schema):
        yield from _alternatives(schemas[name], schemas)
    elif choices := schema.get("anyOf") or schema.get("oneOf"):
        for choice in choices:
            yield from _alternatives(choice, schemas)
    else:
        yield schema
