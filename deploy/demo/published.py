"""Converts the convention from its API representation to plain text, as published on a website."""

from collections.abc import Mapping
from typing import Any


def convention_import_body(convention: Mapping[str, Any]) -> dict[str, Any]:
    """Build the request body that imports ``convention`` as plain text.

    The English text precedes the Chinese text, with one provision per line.
    """
    return {
        "title": convention["titles"],
        "text": "\n\n".join(
            "\n".join(
                f"{provision['label'][language]} {provision['texts'][language]}"
                for provision in convention["provisions"]
                if provision["texts"][language] is not None
            )
            for language in ("en", "zh")
        ),
    }
