"""Snapshots of the JSON schemas of all events.

``python -m tests.contract.freeze`` writes the missing snapshots. It never overwrites one, because the schema of a
released event must not change. For a changed schema, add a new class with the next version (``.v2``).
"""

import json
from pathlib import Path
from typing import Any

import shared.contracts
from shared.contracts.base import Event
from shared.contracts.catalog import CATALOG

CONTRACTS = Path(shared.contracts.__file__).parent
SCHEMAS = CONTRACTS / "schemas"
EXAMPLES = CONTRACTS / "examples"

_WORDING = ("title", "description")


def shape(event: type[Event]) -> dict[str, Any]:
    """The JSON schema of the data of ``event``, without titles and descriptions, which may change."""
    schema: dict[str, Any] = _without_wording(event.model_json_schema(mode="serialization"))
    return {
        "$schema": "https://json-schema.org/draft/2020-12/schema",
        "title": event.type,
        **schema,
    }


def freeze(folder: Path = SCHEMAS) -> list[Path]:
    """Write the missing snapshots into ``folder``. Returns the new files."""
    written = []
    for type_, entry in CATALOG.items():
        file = folder / f"{type_}.json"
        if not file.exists():
            file.write_text(json.dumps(shape(entry.event), indent=2) + "\n", encoding="utf-8")
            written.append(file)
    return written


def _without_wording(part: Any) -> Any:
    """``part`` without titles and descriptions. Fields with these names are kept."""
    if isinstance(part, list):
        return [_without_wording(item) for item in part]
    if not isinstance(part, dict):
        return part
    return {
        key: _without_wording(value)
        for key, value in part.items()
        if not (key in _WORDING and isinstance(value, str))
    }


if __name__ == "__main__":
    for file in freeze():
        print(f"frozen: {file.name}")
