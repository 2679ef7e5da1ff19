"""Warns at startup about origins in the settings that can never match."""

from shared.logs import get_logger
from shared.origins import malformed_in

log = get_logger(__name__)


def warn_of_malformed_origins(name: str, setting: str) -> None:
    """Log each entry of the setting ``name`` that can never match the origin of a page."""
    for entry in malformed_in(setting):
        log.warning(
            "origin_never_matches",
            setting=name,
            origin=entry,
            detail="An origin has a scheme and a host, but no path or wildcard: https://portal.example",
        )
