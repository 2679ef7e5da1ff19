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
    names_to_prefix = {
        service: {
            name for name in schemas_of(document) if _prefixed(service, name) in released[service]
        }
        for service, document in documents.items()
    }

    while True:
        documents = {
            service: _renamed(document, service, names_to_prefix[service])
            for service, document in documents.items()
        }
        # Schemas that refer to renamed ones may now clash too.
        names_to_prefix = _clashing_names(documents, released)
        if not any(names_to_prefix.values()):
            return [*documents.values()]


def _clashing_names(
    documents: Mapping[str, Schema], released: Mapping[str, list[str]]
) -> dict[str, set[str]]:
    """Return, for each service, the schema names that need its prefix, because another service defines them
    differently.

    The definition that was released under the name keeps it.
    """
    shapes = defaultdict[str, dict[str, Schema]](dict)
    for service, document in documents.items():
        for name, schema in schemas_of(document).items():
            shapes[name][service] = transform_objects(schema, _without_prose)

    names_to_prefix: dict[str, set[str]] = {service: set() for service in documents}
    for name, by_service in shapes.items():
        first, *others = by_service.values()
        if all(shape == first for shape in others):
            continue

        released_shape = next(
            (shape for service, shape in by_service.items() if name in released[service]), None
        )
        for service, shape in by_service.items():
            if shape != released_shape:
                names_to_prefix[service].add(name)
    return names_to_prefix


def _without_prose(schema: Schema) -> Schema:
    return {
        keyword: value
        for keyword, value in schema.items()
        if keyword not in ("description", "examples")
    }


def _prefixed(service: str, name: str) -> str:
    return f"{service.title()}{name}"


def _renamed(document: Schema, service: str, clashing: set[str]) -> Schema:
    """Return the document with the service's prefix on the ``clashing`` schemas and on all references to them."""
    if not clashing:
        return document

    new_names = {name: _prefixed(service, name) for name in clashing}
    renamed: Schema = transform_objects(document, partial(_rename_ref, new_names))
    renamed["components"]["schemas"] = {
        new_names.get(name, name): schema for name, schema in schemas_of(renamed).items()
    }
    return renamed


def _rename_ref(names: Mapping[str, str], schema: Schema) -> Schema:
    name = ref_name(schema)
    return schema | {"$ref": SCHEMAS + names[name]} if name in names else schema
