"""Turns the convention as returned by the API into plain text, as an association publishes it on a web page."""

from collections.abc import Mapping
from typing import Any


def published(convention: Mapping[str, Any]) -> dict[str, Any]:
    """The body for importing ``convention``: first the English, then the Chinese text, one provision per line."""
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
