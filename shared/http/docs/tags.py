"""The display names, descriptions and groups of the tags, from ``tags.toml``."""

import tomllib
from functools import cache
from importlib import resources

from shared.http.docs.json_schema import Schema


@cache
def _groups() -> dict[str, dict[str, list[str]]]:
    return tomllib.loads(resources.files(__package__).joinpath("tags.toml").read_text("utf-8"))


def tag_fields(paths: Schema) -> Schema:
    """Return the ``tags`` and ``x-tagGroups`` of a document with these ``paths``."""
    used_tags = {
        tag
        for path_item in paths.values()
        for operation in path_item.values()
        for tag in operation.get("tags", ())
    }

    described_tags = {
        tag: texts
        for group in _groups().values()
        for tag, texts in group.items()
        if tag in used_tags
    }
    tags = [
        {"name": tag, "x-displayName": name, "description": description}
        for tag, (name, description) in described_tags.items()
    ]

    groups = {name: [tag for tag in group if tag in used_tags] for name, group in _groups().items()}
    return {
        "tags": tags + [{"name": tag} for tag in sorted(used_tags - described_tags.keys())],
        "x-tagGroups": [{"name": name, "tags": tags} for name, tags in groups.items() if tags],
    }
