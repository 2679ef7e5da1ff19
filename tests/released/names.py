"""The names in a merged OpenAPI document after which generated clients name their modules, methods and classes."""

import json
from collections.abc import Iterator

from shared.http.docs.json_schema import Schema, referenced_schemas, schemas_of
from tests.released.surface import FOLDER

MERGED = {file.parent.name: file for file in FOLDER.glob("*/openapi.json")}
"""The merged document of each release that has recorded one."""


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
    names: dict[str, set[str]] = {}
    for file in MERGED.values():
        merged = json.loads(file.read_bytes())
        for own in file.parent.glob("openapi-*.json"):
            paths = [merged["paths"][path] for path in json.loads(own.read_bytes())["paths"]]
            service = own.stem.removeprefix("openapi-")
            names.setdefault(service, set()).update(referenced_schemas(paths, schemas_of(merged)))
    lines = (
        f"{json.dumps(service)}: {json.dumps(sorted(names[service]))}" for service in sorted(names)
    )
    return "{\n" + ",\n".join(lines) + "\n}"
