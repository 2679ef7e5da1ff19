"""Merges the services' OpenAPI documents into ``/openapi.json``, from which API clients are generated.

Each service's own document describes exactly what this release sends, with the released names and schemas. The merged
document describes what a client can also rely on in later releases, using only constructs that common code generators
support.
"""

from collections.abc import Mapping

from shared.http.docs.descriptions import describe_fields, describe_operations, introduction
from shared.http.docs.examples import add_examples, add_examples_by_path
from shared.http.docs.json_schema import (
    NULL,
    SCHEMAS,
    Schema,
    ref_name,
    referenced_schemas,
    schemas_of,
    transform_objects,
    without_default,
)
from shared.http.docs.schema_names import with_unique_names
from shared.http.docs.tags import tag_fields
from shared.http.errors.problems import MEDIA_TYPE

JSON = "application/json"
LICENSE = {"name": "Apache-2.0", "identifier": "Apache-2.0"}


def merge_documents(documents: Mapping[str, Schema], title: str) -> Schema:
    """Merge the services' OpenAPI ``documents``, keyed by service name, into one document."""
    parts = with_unique_names(
        {name: _simplify_for_generators(document) for name, document in documents.items()}
    )
    schemas = {name: schema for part in parts for name, schema in schemas_of(part).items()}
    paths = {path: path_item for part in parts for path, path_item in part["paths"].items()}
    webhooks = {
        event_type: path_item
        for part in parts
        for event_type, path_item in part.get("webhooks", {}).items()
    }

    operations = [operation for path_item in paths.values() for operation in path_item.values()]
    for operation in operations:
        _use_single_response_type(operation)
    for event_type, path_item in webhooks.items():
        path_item["post"]["operationId"] = f"receive_{event_type.replace('.', '_')}"

    used_schemas = {name: schemas[name] for name in sorted(referenced_schemas(paths, schemas))}
    describe_fields(used_schemas)
    describe_operations(dict(zip(documents, parts, strict=True)))
    server_url = parts[0].get("servers", [{}])[0].get("url", "")
    examples = add_examples(operations, used_schemas, server_url)
    add_examples_by_path(paths)

    response_schemas = referenced_schemas(
        [operation["responses"] for operation in operations], used_schemas
    )
    for name, schema in used_schemas.items():
        used_schemas[name] = transform_objects(
            schema, _make_extensible if name in response_schemas else without_default
        )

    info = {"title": title, "description": introduction("common"), "license": LICENSE}
    return parts[0] | {
        "info": parts[0]["info"] | info,
        **tag_fields(paths),
        "paths": paths,
        "webhooks": transform_objects(webhooks, _make_extensible),
        "components": parts[0].get("components", {})
        | {"schemas": used_schemas, "examples": examples},
    }


def _simplify_for_generators(document: Schema) -> Schema:
    """Return a copy of an OpenAPI document without the constructs that make generated clients fail to compile."""
    enums = {name: schema for name, schema in schemas_of(document).items() if "enum" in schema}

    def simplify(schema: Schema) -> Schema:
        # Inline named enums: in Go, all their values would become constants in one package.
        if ref_name(schema) in enums:
            schema = enums[ref_name(schema)] | schema
            del schema["$ref"]

        schema.pop("title", None)  # would become a class name, and can clash with Java's `Level`
        if schema.get("type") == "integer" and "exclusiveMaximum" in schema:
            schema["maximum"] = int(schema.pop("exclusiveMaximum")) - 1  # 2**31 needs 33 bits
        if schema.get("in") == "path" and "anyOf" in schema["schema"]:
            schema["schema"] = {"type": "string"}
        return _collapse_any_of(schema) if "anyOf" in schema else schema

    copy: Schema = transform_objects(document, simplify)
    return copy


def _collapse_any_of(schema: Schema) -> Schema:
    """Collapse an ``anyOf`` of several array schemas, or of several string schemas, into a single schema.

    Code generators can distinguish alternatives only by their type.
    """
    alternatives = [alternative for alternative in schema["anyOf"] if alternative != NULL]
    types = [alternative.get("type") for alternative in alternatives]

    collapsed: Schema
    if len(alternatives) > 1 and set(types) == {"array"}:
        collapsed = {
            "type": "array",
            "items": {"anyOf": [alternative["items"] for alternative in alternatives]},
        }
    elif len(alternatives) > 1 and set(types) == {"string"}:
        # Keep only the constraints that all alternatives share.
        collapsed = {
            keyword: value
            for keyword, value in alternatives[0].items()
            if all(alternative.get(keyword) == value for alternative in alternatives)
        }
        if all("pattern" in alternative for alternative in alternatives):
            collapsed["pattern"] = "|".join(alternative["pattern"] for alternative in alternatives)
    else:
        return schema

    if NULL in schema.pop("anyOf"):
        return schema | {"anyOf": [collapsed, NULL]}
    return schema | collapsed


def _make_extensible(schema: Schema) -> Schema:
    """Make a response schema forward-compatible by allowing unknown fields and enum values."""
    if schema.get("additionalProperties") is False:
        del schema["additionalProperties"]
    if "enum" in schema:
        schema["x-extensible-enum"] = schema.pop("enum")
    if values := schema.get("x-extensible-enum"):
        known = ", ".join(f"`{value}`" for value in values)
        schema["description"] = f"{schema.get('description', '')} Known values: {known}.".lstrip()
        schema.setdefault("type", "string")
    return schema


def _use_single_response_type(operation: Schema) -> None:
    """Reduce each response of an operation to one type, so that generated clients have a single return type.

    Otherwise a client would have to check whether it received JSON or a spreadsheet.
    """
    for response in operation["responses"].values():
        if not response.get("headers"):
            response.pop("headers", None)

        content = response.get("content", {})
        if MEDIA_TYPE in content:  # an error response, whose description lists the codes
            content[MEDIA_TYPE] = {"schema": {"$ref": f"{SCHEMAS}Problem"}}
        elif JSON in content and len(content) > 1:
            other_types = ", ".join(
                f"`{media_type}`" for media_type in content if media_type != JSON
            )
            response["description"] += (
                f"\n\nAlso available as {other_types}, through the `Accept` header."
            )
            response["content"] = {JSON: content[JSON]}

    if parameters := operation.pop("parameters", ()):  # OpenAPI ignores an `Accept` parameter
        operation["parameters"] = [
            parameter for parameter in parameters if parameter["name"].lower() != "accept"
        ]
