"""The names in a merged OpenAPI document after which generated clients name their modules, methods and classes."""

import json
from collections.abc import Iterator

from shared.http.docs.json_schema import Schema, referenced_schemas, schemas_of
from tests.architecture.source_code import SERVICES
from tests.released.newest import recorded, released_document


def names_in(document: Schema) -> Iterator[str]:
    for item in (*document["paths"].values(), *document["webhooks"].values()):
        for operation in item.values():
            id = operation["operationId"]
            yield f"{id} has the tags {operation.get('tags')}"
            yield from (
                f"{id} uses {name}" for name in referenced_schemas(operation, schemas_of(document))
            )


def released_names() -> str:
    """Return the content of ``released_names.json``."""
    merged, names = recorded("openapi.json"), {}
    for service in SERVICES:
        paths = [merged["paths"][path] for path in released_document(service)["paths"]]
        names[service] = referenced_schemas(paths, schemas_of(merged))
    lines = (
        f"{json.dumps(service)}: {json.dumps(sorted(names[service]))}" for service in sorted(names)
    )
    return "{\n" + ",\n".join(lines) + "\n}"
