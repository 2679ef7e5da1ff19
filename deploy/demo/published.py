"""Converts the convention from its API representation to plain text, as published on a website."""

from collections.abc import Mapping
from typing import Any

IN_FORCE_ON = "2002-03-26"
"""A day before any of the invented members joined."""


def convention_import_body(convention: Mapping[str, Any]) -> dict[str, Any]:
    """Build the request body that imports ``convention`` as plain text.

    The English text precedes the Chinese text, with one provision per line.
    """
    return {
        "title": convention["titles"],
        "text": "\n\n".join(_plain_text(convention, language) for language in ("en", "zh")),
        "in_force_on": IN_FORCE_ON,
    }


def _plain_text(convention: Mapping[str, Any], language: str) -> str:
    return "\n".join(
        f"{provision['label'][language]} {provision['texts'][language]}"
        for provision in convention["provisions"]
        if provision["texts"][language] is not None
    )
