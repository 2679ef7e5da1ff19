"""The rule for the version in force, as a reference for tests. The service applies it in SQL."""

from collections.abc import Iterable
from datetime import date

from services.amendments.convention.domain.version import VersionHead
from services.amendments.convention.errors import NotYetInForce


def version_in_force_on(versions: Iterable[VersionHead], on: date) -> VersionHead:
    """Return the version in force on the date ``on``, or raise ``NotYetInForce`` if there is none."""
    started = [
        version
        for version in versions
        if version.in_force_on is not None and version.in_force_on <= on
    ]
    if not started:
        raise NotYetInForce
    return max(started, key=lambda version: version.number)
