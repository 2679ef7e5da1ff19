"""Lists the API additions since the newest release by comparing its recorded interface with the current one."""

import json
import re
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from shared.contracts.catalog import CATALOG
from tests.architecture.source_code import SERVICES
from tests.released.newest import recorded
from tests.support.checks.openapi_checks import openapi_documents
from tests.support.deployment.releases import RELEASED

Document = Mapping[str, Any]
Item = tuple[str, str, str]
"""An element of the API: its changelog heading, its owner (such as an operation or schema), and its name or summary."""

HEADINGS = (
    "New operations",
    "New parameters",
    "New fields",
    "New values",
    "New errors",
    "New webhooks",
    "New fields of webhooks",
)
_ERROR = re.compile(r"^- `(\w+)`: (.*)$", re.MULTILINE)


def changes(old: Sequence[Document], new: Sequence[Document]) -> dict[str, dict[str, str]]:
    """Return the elements that are in the OpenAPI documents ``new`` but not in ``old``, by heading and owner.

    Both sequences must contain the same services in the same order.
    """
    errors = {item[1] for one in old for item in _items(one) if item[0] == "New errors"}
    found: dict[str, dict[str, list[str]]] = {heading: defaultdict(list) for heading in HEADINGS}
    added = {item for pair in zip(old, new, strict=True) for item in _added(*pair)}
    for heading, owner, words in sorted(added):
        if heading == "New fields of webhooks":  # many webhooks get the same field
            found[heading][words].append(owner)
        elif owner not in errors and words not in CATALOG:  # event types are listed separately
            found[heading][owner].append(words)
    webhooks = sorted(name for one in old for name in one.get("webhooks", ()))
    return {
        heading: {
            owner: "all webhooks" if words == webhooks else ", ".join(words)
            for owner, words in rows.items()
        }
        for heading, rows in found.items()
        if rows
    }


def _added(old: Document, new: Document) -> Iterator[Item]:
    """Yield new operations, errors and webhooks, and additions to existing elements. Ignore reworded texts."""
    before = set(_items(old))
    owners = {owner for _, owner, _ in before}
    for heading, owner, words in set(_items(new)) - before:
        is_whole = heading in ("New operations", "New errors", "New webhooks")
        if is_whole == (owner not in owners):
            yield heading, owner, words


def _items(document: Document) -> Iterator[Item]:
    for path, operations in document["paths"].items():
        for method, operation in operations.items():
            yield from _of_operation(f"{method.upper()} {path}", operation)
    for name, schema in document["components"]["schemas"].items():
        yield from _of_schema(name, schema, "New fields")
    for name, webhook in document.get("webhooks", {}).items():
        yield "New webhooks", name, webhook["post"]["summary"]
        body = webhook["post"]["requestBody"]["content"]["application/json"]["schema"]
        if "$ref" in body:
            body = document["components"]["schemas"][body["$ref"].rpartition("/")[2]]
        yield from _of_schema(name, body, "New fields of webhooks")


def _of_operation(name: str, operation: Document) -> Iterator[Item]:
    yield "New operations", name, operation["summary"]
    for parameter in operation.get("parameters", ()):
        yield "New parameters", name, parameter["name"]
        yield from _of_value(name, parameter["name"], parameter["schema"])
    for response in operation["responses"].values():
        for code, title in _ERROR.findall(response["description"]):
            yield "New errors", code, title


def _of_schema(name: str, schema: Document, heading: str, above: str = "") -> Iterator[Item]:
    if not above:
        yield from (("New values", name, str(value)) for value in _values(schema))
    for field, part in schema.get("properties", {}).items():
        yield heading, name, above + field
        yield from _of_value(name, above + field, part)
        yield from _of_schema(name, part, heading, f"{above}{field}.")


def _of_value(owner: str, name: str, part: Document) -> Iterator[Item]:
    yield from (("New values", f"{owner} {name}", str(value)) for value in _values(part))


def _values(schema: Document) -> Iterator[object]:
    """Yield the enum values of ``schema`` and of its array items. Referenced schemas are listed separately."""
    yield from schema.get("enum", [schema["const"]] if "const" in schema else ())
    for part in (*schema.get("anyOf", ()), *filter(None, [schema.get("items")])):
        yield from _values(part)


def changes_as_lines() -> Iterator[str]:
    """Yield the data of the page ``/docs/changes`` as JSON.

    Until something is added after a release, the page lists the additions of that release, as its changelog says.
    """
    page = _page_since(RELEASED[-1])
    if not page["sections"]:
        page = _page_since(RELEASED[-2])
    yield json.dumps(page, ensure_ascii=False, indent=1)


def _page_since(commit: str) -> dict[str, Any]:
    old = [recorded(f"openapi-{name}.json", commit) for name in SERVICES]
    new = [openapi_documents()[name] for name in SERVICES]
    sections = changes(old, new)

    events = recorded("interface.yaml", commit)["events"]
    for name in sorted(CATALOG.keys() - events):
        listeners = ", ".join(sorted(CATALOG[name].listeners)) or "none"
        sections.setdefault("New events between the services", {})[name] = f"for {listeners}"

    return {
        "note": "Generated by `make docs`. Do not edit.",
        "since": old[0]["info"]["version"],
        "sections": sections,
    }
