"""The ``.cache`` directory for downloads, which all workers of a test run share."""

import fcntl
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

CACHE = Path(__file__).parents[2] / ".cache"


@contextmanager
def lock_folder(folder: Path) -> Iterator[None]:
    """Create ``folder`` and hold an exclusive lock on it in the block, so that no other process sees a partial
    download.
    """
    folder.parent.mkdir(parents=True, exist_ok=True)
    with folder.with_suffix(".lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        folder.mkdir(exist_ok=True)
        yield
