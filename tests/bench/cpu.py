"""Measures CPU time, which other load on the machine changes less than it changes elapsed time."""

from contextlib import suppress
from typing import Self

import psutil

PER_CPU_SECOND = "/CPU s"


class CpuTime:
    """A context manager that measures this process and its servers: PostgreSQL, RabbitMQ and the apps.

    The load generator and the receiver of webhooks are left out.
    """

    seconds = 0.0

    def __enter__(self) -> Self:
        self._before = _total()
        return self

    def __exit__(self, *_: object) -> None:
        self.seconds = max(_total() - self._before, 0.01)  # a brief run can be below the resolution


def _total() -> float:
    own = psutil.Process()
    total = sum(own.cpu_times()[:2])
    for process in own.children(recursive=True):
        with suppress(psutil.Error):
            if process.name() not in ("nginx", "wrk"):
                total += sum(process.cpu_times()[:4])  # with its children that have ended
    return total
