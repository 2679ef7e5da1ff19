"""Gives each response of the merged document an example.

A model's own example comes first. ``examples.json`` has shortened responses of the example association for the other
schemas, by schema name, and for responses that are not JSON, by operation id. A page gets its item's example. A key
such as ``MatterOut of disputes`` replaces the schema's example under the path ``/v1/disputes``.
"""

import json
import re
from collections.abc import Iterable, Mapping
from functools import cache
from importlib import resources
from typing import Any

from shared.http.docs.json_schema import Schema, ref_name
from shared.http.errors.problems import MEDIA_TYPE

_FIRST_ERROR = re.compile(r"- `(\w+)`: (.*)")
_ANY_ERROR = (503, "unavailable", "Temporarily unavailable")


@cache
def recorded_examples() -> dict[str, Any]:
    """Return the content of ``examples.json``."""
    examples: dict[str, Any] = json.loads(
        resources.files(__package__).joinpath("examples.json").read_bytes()
    )
    return examples


def add_examples(operations: Iterable[Schema], schemas: Mapping[str, Schema], url: str) -> Schema:
    """Add the examples to ``operations`` and ``schemas``. Return those of the errors, for the document's components."""
    for name in recorded_examples().keys() & schemas.keys():
        schemas[name].setdefault("examples", [recorded_examples()[name]])

    error_examples: Schema = {}
    for operation in operations:
        for status, response in operation["responses"].items():
            for media_type, media in response.get("content", {}).items():
                if media_type == MEDIA_TYPE:
                    problem = _problem_example(status, response["description"], url)
                    error_examples[problem["code"]] = {
                        "summary": problem["title"],
                        "value": problem,
                    }
                    media["examples"] = {
                        problem["code"]: {"$ref": f"#/components/examples/{problem['code']}"}
                    }
                elif name := ref_name(media.get("schema", {})):
                    _add_page_example(schemas[name], schemas)
                elif example := recorded_examples().get(operation.get("operationId", "")):
                    media.setdefault("example", example)

    return dict(sorted(error_examples.items()))


def add_examples_by_path(paths: Mapping[str, Schema]) -> None:
    """Give a schema that serves several kinds of resource the example of the kind that each path returns."""
    for path, operations in paths.items():
        if path.endswith("/assessments"):
            kind = "assessments"
        else:
            kind = path.removeprefix("/v1/").partition("/")[0]

        for operation in operations.values():
            for response in operation["responses"].values():
                for media in response.get("content", {}).values():
                    schema_name = ref_name(media.get("schema", {}))
                    if example := recorded_examples().get(f"{schema_name} of {kind}"):
                        media["example"] = example


def _problem_example(status: str, description: str, url: str) -> Schema:
    """Return an example of the first error that a response's ``description`` lists, or else of a general error."""
    if first_error := _FIRST_ERROR.match(description):
        status_code = int(status)
        code, title = first_error.groups()
    else:
        status_code, code, title = _ANY_ERROR
    return {
        "type": f"{url}/docs/problems/{code}",
        "title": title,
        "status": status_code,
        "code": code,
    }


def _add_page_example(schema: Schema, schemas: Mapping[str, Schema]) -> None:
    """Give the schema of a page an example that holds its item's example. Other schemas are left unchanged."""
    item_schema = ref_name(schema.get("properties", {}).get("items", {}).get("items", {}))
    is_page = {*schema.get("required", ())} <= {"items", "next_cursor"}
    if item_schema and is_page and (examples := schemas[item_schema].get("examples")):
        cursor_field = {"next_cursor": None} if "next_cursor" in schema["properties"] else {}
        schema.setdefault("examples", [{"items": examples[:1], **cursor_field}])
