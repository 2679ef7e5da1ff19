"""Adds descriptions to the merged document: who may call an operation, the fields, and the reference's keywords."""

import re
import tomllib
from collections import Counter
from collections.abc import Mapping
from functools import cache
from importlib import resources

from shared.http.docs.json_schema import Schema

EVERY_SCHEMA = "*"
_ACCESS_REWORDINGS = {
    "role ": "an officer with the role ",
    "every signed-in": "any signed-in",
    "with scope all": "with full permissions",
    "with scope": "with the scope",
    "for what is its own, one of a unit that has left": "a former member's representative, for its own records",
    "for what concerns it, one": "for the items that concern it, a representative",
    "a system with reads_all": "a member's system with read access (`reads_all`)",
}
"""Replacements for the words of ``x-access``, which programs may compare."""


def introduction(name: str) -> str:
    """Return the Markdown that opens an audience's view, or for ``common``, the part that all views have."""
    return (resources.files(__package__) / "introductions" / f"{name}.md").read_text("utf-8")


@cache
def field_glossary() -> dict[str, dict[str, str]]:
    """Return the descriptions in ``fields.toml``, by schema and field."""
    text = resources.files(__package__).joinpath("fields.toml").read_text("utf-8")
    glossary: dict[str, dict[str, str]] = {}
    for names, fields in tomllib.loads(text).items():
        for name in names.split():
            glossary.setdefault(name, {}).update(fields)
    return glossary


@cache
def synonyms() -> list[tuple[str, list[str]]]:
    """Return each phrase in ``keywords.toml`` with its other words."""
    table = tomllib.loads(resources.files(__package__).joinpath("keywords.toml").read_text("utf-8"))
    return [(phrase, words.split()) for key, words in table.items() for phrase in key.split(", ")]


def keywords_of(summary: str) -> list[str]:
    """Return the words by which an operation is found.

    They repeat the summary, because Scalar finds an operation only if one of its fields has all words of the query.
    """
    summary_words = re.findall(r"[\w-]{4,}", summary.lower())
    related_words = (word for phrase, words in synonyms() if phrase in summary for word in words)
    return list(dict.fromkeys([*summary_words, *related_words]))


def add_keywords(document: Schema) -> None:
    """Hide each operation's keywords in its description, where Scalar's search finds them.

    Only the reference's own copy of a document gets them, because generators copy descriptions into code.
    """
    for path_item in document["paths"].values():
        for operation in path_item.values():
            keywords = " ".join(keywords_of(operation.get("summary", "")))
            description = operation.get("description", "")
            operation["description"] = f"{description}\n\n<!-- Keywords: {keywords} -->"


def describe_fields(schemas: Mapping[str, Schema]) -> None:
    """Describe the fields that have no description in their model."""
    for name, schema in schemas.items():
        descriptions = field_glossary()[EVERY_SCHEMA] | field_glossary().get(name, {})
        for field, field_schema in schema.get("properties", {}).items():
            if field in descriptions:
                field_schema.setdefault("description", descriptions[field])


def describe_operations(documents: Mapping[str, Schema]) -> None:
    """Say who may call each operation, and name the service in summaries that several services have."""
    operations = [
        (service, operation)
        for service, document in documents.items()
        for path_item in document["paths"].values()
        for operation in path_item.values()
    ]
    summary_counts = Counter(operation.get("summary") for _, operation in operations)

    for service, operation in operations:
        operation["x-service"] = service
        if "summary" in operation and summary_counts[operation["summary"]] > 1:
            operation["summary"] += f" ({service} service)"

        if access := operation.get("x-access"):
            callers = operation.get("x-callers") or _readable_access(access)
            operation["description"] = (
                f"{operation.get('description', '')}\n\n**Who may call it:** {callers}."
            )


def _readable_access(access: str) -> str:
    """Reword an ``x-access`` value for readers, with all its roles in one phrase."""
    callers = access.split(", or ")
    roles = [
        f"`{caller.removeprefix('role ')}`" for caller in callers if caller.startswith("role ")
    ]
    others = [caller for caller in callers if not caller.startswith("role ")]
    text = "; or ".join([f"role {' or '.join(roles)}", *others] if roles else others)

    for old, new in _ACCESS_REWORDINGS.items():
        text = text.replace(old, new)
    return text
