"""The code of each release, unpacked once."""

from collections.abc import Callable
from functools import cache
from pathlib import Path

import pytest

from tests.support.releases import release_of


@pytest.fixture(scope="session")
def code_of(tmp_path_factory: pytest.TempPathFactory) -> Callable[[str], Path]:
    """Returns the folder of a released commit."""
    return cache(lambda commit: release_of(commit, tmp_path_factory.mktemp(commit) / "code"))
