"""The folder ``.cache``, which all workers of a test run share."""

import fcntl
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

CACHE = Path(__file__).parents[2] / ".cache"


@contextmanager
def alone_in(folder: Path) -> Iterator[None]:
    """Create ``folder``, and let other processes wait for it until the block ends, so that none finds half a download."""
    folder.mkdir(parents=True, exist_ok=True)
    with folder.with_suffix(".lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        yield
