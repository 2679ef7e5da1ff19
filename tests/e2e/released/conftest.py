"""Fixtures that unpack the code of each release once per test session."""

from collections.abc import Callable
from functools import cache
from pathlib import Path

import pytest

from tests.support.deployment.releases import extract_release


@pytest.fixture(scope="session")
def code_of(tmp_path_factory: pytest.TempPathFactory) -> Callable[[str], Path]:
    """A function that returns the folder with the code of a released commit."""
    return cache(lambda commit: extract_release(commit, tmp_path_factory.mktemp(commit) / "code"))
