"""Measure executed lines and memory instead of time, so that performance tests give the same result on every
machine.
"""

import sys
import tracemalloc
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from types import FrameType


@dataclass
class Cost:
    value: int = 0


@contextmanager
def executed_lines(*folders: str) -> Iterator[Cost]:
    """Count the lines that this thread executes in files whose path contains one of ``folders``."""
    cost, before = Cost(), sys.gettrace()

    def on_line(_frame: FrameType, event: str, _argument: object) -> object:
        cost.value += event == "line"
        return on_line

    def on_call(frame: FrameType, _event: str, _argument: object) -> object:
        return on_line if any(folder in frame.f_code.co_filename for folder in folders) else None

    sys.settrace(on_call)
    try:
        yield cost
    finally:
        sys.settrace(before)


@contextmanager
def peak_megabytes() -> Iterator[Cost]:
    """Measure the peak memory that Python allocates in the block, in megabytes. The result is set when the block
    exits.
    """
    cost = Cost()
    tracemalloc.start()
    try:
        yield cost
        cost.value = tracemalloc.get_traced_memory()[1] // 10**6
    finally:
        tracemalloc.stop()
