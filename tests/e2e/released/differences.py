"""Loads the known differences between each release and the current code from ``differences.yaml``."""

from collections.abc import Iterable
from fnmatch import fnmatchcase
from pathlib import Path

import yaml

_KNOWN = yaml.safe_load(Path(__file__).with_suffix(".yaml").read_bytes())


def known(section: str, commit: str) -> list[str]:
    """Return the patterns of the known differences from release ``commit``. Entries without a reason are ignored."""
    entries = (one for one in _KNOWN[section] if commit in one["releases"] and one["reason"])
    return [pattern for entry in entries for pattern in entry["where"]]


def unexplained(section: str, commit: str, found: Iterable[str]) -> list[str]:
    """Return the differences in ``found`` that match no known pattern."""
    patterns = known(section, commit)
    return sorted({one for one in found if not any(fnmatchcase(one, p) for p in patterns)})
