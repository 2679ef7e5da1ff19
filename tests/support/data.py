"""Access to the files in ``tests/data``, and to the real convention text if it is available."""

import os
from pathlib import Path

import pytest

DATA = Path(__file__).parents[1] / "data"
NO_REAL_CONVENTION = "GONGYUE_CONVENTION_TEXT names no file with the real convention"


def read_data_file(name: str) -> bytes:
    """Return the contents of the file ``tests/data/<name>``."""
    return (DATA / name).read_bytes()


def real_convention() -> str:
    """Return the published text of the reference convention. Skip the test if ``GONGYUE_CONVENTION_TEXT`` is not
    set.
    """
    path = os.environ.get("GONGYUE_CONVENTION_TEXT")  # noqa: TID251 - a setting of the tests
    if not path:
        pytest.skip(NO_REAL_CONVENTION)
    return Path(path).read_text("utf-8")
