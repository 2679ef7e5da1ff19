"""Gives each schema of the merged document a unique name. Generated clients name their classes after them."""

import json
from collections import defaultdict
from collections.abc import Mapping
from functools import partial
from pathlib import Path

from shared.http.docs.json_schema import SCHEMAS, Schema, ref_name, schemas_of, transform_objects

RELEASED_NAMES = Path(__file__).with_name("released_names.json")
"""For each service, the names that its schemas have had in a released merged document."""


def with_unique_names(documents: Mapping[str, Schema]) -> list[Schema]:
    """Prefix schema names that clash between services with the service name, as in ``CasesReceiptOut``.

    A released name never changes: only the newcomer gets a prefix.
    """
    released = defaultdict[str, list[str]](list, json.loads(RELEASED_NAMES.read_bytes()))
    prefixed = {
        service: {
            name for name in schemas_of(document) if _prefixed(service, name) in released[service]
        }
        for service, document in documents.items()
    }
    while True:
        documents = {
            service: _renamed(one, service, prefixed[service]) for service, one in documents.items()
        }
        prefixed = _clashing(
            documents, released
        )  # schemas that refer to renamed ones may now clash too
        if not any(prefixed.values()):
            return [*documents.values()]


def _clashing(
    documents: Mapping[str, Schema], released: Mapping[str, list[str]]
) -> dict[str, set[str]]:
    """Return, for each service, the names that it has to give up."""
    shapes = defaultdict[str, dict[str, Schema]](dict)
    for service, document in documents.items():
        for name, schema in schemas_of(document).items():
            shapes[name][service] = transform_objects(schema, _without_prose)
    losing: dict[str, set[str]] = {service: set() for service in documents}
    for name, by_service in shapes.items():
        first, *others = by_service.values()
        if any(shape != first for shape in others):
            kept = next((one for s, one in by_service.items() if name in released[s]), None)
            for service in (s for s, shape in by_service.items() if shape != kept):
                losing[service].add(name)
    return losing


def _without_prose(schema: Schema) -> Schema:
    return {word: v for word, v in schema.items() if word not in ("description", "examples")}


def _prefixed(service: str, name: str) -> str:
    return f"{service.title()}{name}"


def _renamed(document: Schema, service: str, clashing: set[str]) -> Schema:
    if not clashing:
        return document
    names = {name: _prefixed(service, name) for name in clashing}
    renamed: Schema = transform_objects(document, partial(_rename_ref, names))
    renamed["components"]["schemas"] = {
        names.get(n, n): one for n, one in schemas_of(renamed).items()
    }
    return renamed


def _rename_ref(names: Mapping[str, str], schema: Schema) -> Schema:
    name = ref_name(schema)
    return schema | {"$ref": SCHEMAS + names[name]} if name in names else schema
