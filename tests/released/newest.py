"""The recorded interface of the newest release."""

import json
from functools import cache
from pathlib import Path
from typing import Any

import yaml

from tests.support.deployment.releases import NEWEST

FOLDER = Path(__file__).parent


@cache
def recorded(name: str, commit: str = NEWEST) -> Any:
    """Return the content of a file that ``tests.released.record`` wrote, such as ``interface.yaml``. Do not change it."""
    content = (FOLDER / commit / name).read_bytes()
    return json.loads(content) if name.endswith(".json") else yaml.safe_load(content)


def released_document(service: str) -> Any:
    return recorded(f"openapi-{service}.json")


def released_version() -> str:
    return released_document("membership")["info"]["version"]
