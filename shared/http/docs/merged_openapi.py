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
from shared.http.problems import MEDIA_TYPE

JSON = "application/json"
LICENSE = {"name": "Apache-2.0", "identifier": "Apache-2.0"}


def merge_documents(documents: Mapping[str, Schema], title: str) -> Schema:
    """Merge the services' OpenAPI ``documents``, keyed by service name, into one document."""
    parts = with_unique_names(
        {name: _simplify_for_generators(one) for name, one in documents.items()}
    )
    schemas = {name: one for part in parts for name, one in schemas_of(part).items()}
    paths = {path: item for part in parts for path, item in part["paths"].items()}
    webhooks = {type_: item for part in parts for type_, item in part.get("webhooks", {}).items()}
    operations = [operation for item in paths.values() for operation in item.values()]
    for operation in operations:
        _use_single_response_type(operation)
    for type_, item in webhooks.items():
        item["post"]["operationId"] = f"receive_{type_.replace('.', '_')}"
    used = {name: schemas[name] for name in sorted(referenced_schemas(paths, schemas))}
    describe_fields(used)
    describe_operations(dict(zip(documents, parts, strict=True)))
    examples = add_examples(operations, used, parts[0].get("servers", [{}])[0].get("url", ""))
    add_examples_by_path(paths)
    of_responses = referenced_schemas([operation["responses"] for operation in operations], used)
    for name, schema in used.items():
        used[name] = transform_objects(
            schema, _make_extensible if name in of_responses else without_default
        )
    info = {"title": title, "description": introduction("common"), "license": LICENSE}
    return parts[0] | {
        "info": parts[0]["info"] | info,
        **tag_fields(paths),
        "paths": paths,
        "webhooks": transform_objects(webhooks, _make_extensible),
        "components": parts[0].get("components", {}) | {"schemas": used, "examples": examples},
    }


def _simplify_for_generators(document: Schema) -> Schema:
    """Return a copy of an OpenAPI document without the constructs that make generated clients fail to compile."""
    enums = {name: schema for name, schema in schemas_of(document).items() if "enum" in schema}

    def plain(schema: Schema) -> Schema:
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

    copy: Schema = transform_objects(document, plain)
    return copy


def _collapse_any_of(schema: Schema) -> Schema:
    """Collapse an ``anyOf`` of several array schemas, or of several string schemas, into a single schema.

    Code generators can distinguish alternatives only by their type.
    """
    forms = [form for form in schema["anyOf"] if form != NULL]
    types = [form.get("type") for form in forms]
    one: Schema
    if len(forms) > 1 and set(types) == {"array"}:
        one = {"type": "array", "items": {"anyOf": [form["items"] for form in forms]}}
    elif len(forms) > 1 and set(types) == {"string"}:
        one = {word: v for word, v in forms[0].items() if all(f.get(word) == v for f in forms)}
        if all("pattern" in form for form in forms):
            one["pattern"] = "|".join(form["pattern"] for form in forms)
    else:
        return schema
    if NULL in schema.pop("anyOf"):
        return schema | {"anyOf": [one, NULL]}
    return schema | one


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
        if MEDIA_TYPE in content:  # the description lists the codes
            content[MEDIA_TYPE] = {"schema": {"$ref": f"{SCHEMAS}Problem"}}
        elif JSON in content and len(content) > 1:
            others = ", ".join(f"`{type_}`" for type_ in content if type_ != JSON)
            response["description"] += (
                f"\n\nAlso available as {others}, through the `Accept` header."
            )
            response["content"] = {JSON: content[JSON]}
    if parameters := operation.pop("parameters", ()):  # OpenAPI ignores an `Accept` parameter
        operation["parameters"] = [one for one in parameters if one["name"].lower() != "accept"]
