"""Joins the OpenAPI documents of the services into ``/openapi.json``, from which clients are generated.

The document of a service says exactly what this release sends, in the names and forms that were released. The joined one says
what a program can rely on in later releases, too, in forms that the common generators understand.
"""

from collections.abc import Mapping
from functools import partial

from shared.http.docs.json_schema import NULL, SCHEMAS, Schema, changed, name_in, used_by
from shared.http.problems import MEDIA_TYPE

JSON = "application/json"
DESCRIPTION = """All services in one document, for generators of clients. `/docs` says how to get a token.

Later releases add fields, values and error codes. So responses allow unknown fields, and list the values of this release in \
`x-extensible-enum`. For Go, give openapi-generator `-p disallowAdditionalPropertiesIfNotPresent=false`."""


def joined(documents: Mapping[str, Schema], title: str) -> Schema:
    """One document for the ``documents`` of these services."""
    parts = _with_unique_names({name: _plain(one) for name, one in documents.items()})
    schemas = {name: one for part in parts for name, one in _schemas(part).items()}
    paths = {path: item for part in parts for path, item in part["paths"].items()}
    webhooks = {type_: item for part in parts for type_, item in part.get("webhooks", {}).items()}
    operations = [operation for item in paths.values() for operation in item.values()]
    for operation in operations:
        _for_programs(operation)
    for type_, item in webhooks.items():
        item["post"]["operationId"] = f"receive_{type_.replace('.', '_')}"
    for name in used_by([operation["responses"] for operation in operations], schemas):
        schemas[name] = changed(schemas[name], _open)
    tags = dict.fromkeys(tag for operation in operations for tag in operation.get("tags", ()))
    used = {name: schemas[name] for name in sorted(used_by(paths, schemas))}
    return parts[0] | {
        "info": parts[0]["info"] | {"title": title, "description": DESCRIPTION},
        "tags": [{"name": tag} for tag in tags],
        "paths": paths,
        "webhooks": changed(webhooks, _open),
        "components": parts[0].get("components", {}) | {"schemas": used},
    }


def _schemas(document: Schema) -> dict[str, Schema]:
    schemas: dict[str, Schema] = document.get("components", {}).get("schemas", {})
    return schemas


def _with_unique_names(documents: Mapping[str, Schema]) -> list[Schema]:
    """A name that means different things gets the service in front: ``CasesReceiptOut``."""
    named = [pair for document in documents.values() for pair in _schemas(document).items()]
    last = dict(named)
    clashing = {name for name, schema in named if schema != last[name]}
    if not clashing:
        return [*documents.values()]
    renamed = {}
    for service, document in documents.items():
        names = {name: f"{service.title()}{name}" for name in clashing}
        renamed[service] = changed(document, partial(_referring_to, names))
        schemas = {names.get(name, name): one for name, one in _schemas(renamed[service]).items()}
        renamed[service]["components"]["schemas"] = schemas
    return _with_unique_names(renamed)  # what refers to these names can differ by now


def _referring_to(names: Mapping[str, str], schema: Schema) -> Schema:
    name = name_in(schema)
    return schema | {"$ref": SCHEMAS + names[name]} if name in names else schema


def _plain(document: Schema) -> Schema:
    """A copy without what generators turn into code that does not compile."""
    enums = {name: schema for name, schema in _schemas(document).items() if "enum" in schema}

    def plain(schema: Schema) -> Schema:
        # In Go, the values of all named enums would be constants of one package.
        if name_in(schema) in enums:
            schema = enums[name_in(schema)] | schema
            del schema["$ref"]
        schema.pop("title", None)  # it would name a class, such as Java's own `Level`
        if schema.get("type") == "integer" and "exclusiveMaximum" in schema:
            schema["maximum"] = int(schema.pop("exclusiveMaximum")) - 1  # 2**31 needs 33 bits
        if schema.get("in") == "path" and "anyOf" in schema["schema"]:
            schema["schema"] = {"type": "string"}
        return _without_choice(schema) if "anyOf" in schema else schema

    copy: Schema = changed(document, plain)
    return copy


def _without_choice(schema: Schema) -> Schema:
    """Generators tell the forms of a choice apart by their types. So two lists become one list, and two texts one text."""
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


def _open(schema: Schema) -> Schema:
    """A schema of what a program gets, which allows further fields and values."""
    if schema.get("additionalProperties") is False:
        del schema["additionalProperties"]
    if "enum" in schema:
        values = schema["x-extensible-enum"] = schema.pop("enum")
        known = ", ".join(f"`{value}`" for value in values)
        schema["description"] = f"{schema.get('description', '')} Known values: {known}.".lstrip()
        schema.setdefault("type", "string")
    return schema


def _for_programs(operation: Schema) -> None:
    """Leave each response one type, so that a client need not ask whether it got JSON or a spreadsheet."""
    for response in operation["responses"].values():
        if not response.get("headers"):
            response.pop("headers", None)
        content = response.get("content", {})
        if MEDIA_TYPE in content:  # the description lists the codes
            content[MEDIA_TYPE] = {"schema": {"$ref": f"{SCHEMAS}Problem"}}
        elif JSON in content and len(content) > 1:
            others = ", ".join(f"`{type_}`" for type_ in content if type_ != JSON)
            response["description"] += f"\n\nThe header `Accept` can also ask for {others}."
            response["content"] = {JSON: content[JSON]}
    if parameters := operation.pop("parameters", ()):  # OpenAPI ignores a parameter `Accept`
        operation["parameters"] = [one for one in parameters if one["name"].lower() != "accept"]
