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
    used = {tag for item in paths.values() for one in item.values() for tag in one.get("tags", ())}
    known = {
        tag: words for group in _groups().values() for tag, words in group.items() if tag in used
    }
    tags = [
        {"name": tag, "x-displayName": name, "description": text}
        for tag, (name, text) in known.items()
    ]
    groups = {name: [tag for tag in group if tag in used] for name, group in _groups().items()}
    return {
        "tags": tags + [{"name": tag} for tag in sorted(used - known.keys())],
        "x-tagGroups": [{"name": name, "tags": tags} for name, tags in groups.items() if tags],
    }
