"""Startup warnings about configured origins that can never match a browser's ``Origin`` header."""

from shared.logs import get_logger
from shared.origins import malformed_origins

log = get_logger(__name__)


def warn_of_malformed_origins(name: str, setting: str) -> None:
    """Log a warning for each malformed origin in the setting ``name``, whose value is ``setting``."""
    for entry in malformed_origins(setting):
        log.warning(
            "origin_never_matches",
            setting=name,
            origin=entry,
            detail="An origin has a scheme and a host, but no path or wildcard: https://portal.example",
        )
