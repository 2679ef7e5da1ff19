"""Leaves out the differences between answers that ``differences.yaml`` explains."""

from collections.abc import Iterable
from fnmatch import fnmatchcase
from pathlib import Path

import yaml

from tests.support.deployment.releases import NEWEST

_KNOWN = yaml.safe_load(Path(__file__).with_suffix(".yaml").read_bytes())


def unexplained(commit: str, found: Iterable[str]) -> list[str]:
    """Return the differences from release ``commit`` that match no entry with a reason."""
    older = [entry for entry in _KNOWN["older_releases"] if commit in entry["releases"]]
    assert not (older and commit == NEWEST), "enter these in tests/released/accepted.yaml instead"

    entries = [entry for entry in (*_KNOWN["not_compared"], *older) if entry["reason"]]
    patterns = [pattern for entry in entries for pattern in entry["where"]]
    return sorted({line for line in found if not any(fnmatchcase(line, p) for p in patterns)})
