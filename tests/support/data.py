"""The files in ``tests/data``, and the real convention for those who have it."""

import os
from pathlib import Path

import pytest

DATA = Path(__file__).parents[1] / "data"
NO_REAL_CONVENTION = "GONGYUE_CONVENTION_TEXT names no file with the real convention"


def given(name: str) -> bytes:
    """The file with this path below ``tests/data``."""
    return (DATA / name).read_bytes()


def real_convention() -> str:
    """The published text of the reference convention. Skips the test without it."""
    path = os.environ.get("GONGYUE_CONVENTION_TEXT")  # noqa: TID251 - a setting of the tests
    if not path:
        pytest.skip(NO_REAL_CONVENTION)
    return Path(path).read_text("utf-8")
