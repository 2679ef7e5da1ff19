"""Measures CPU time, which other load on the machine changes less than it changes elapsed time."""

import time
from contextlib import suppress
from typing import Self

import asyncpg
import psutil

PER_CPU_SECOND = "/CPU s"
LEFT_OUT = ("wrk", "nginx", "erl_child_setup")
"""The load generator, the receiver of webhooks, and the parent of the commands that RabbitMQ runs periodically."""


class CpuTime:
    """A context manager that measures this process and its servers: PostgreSQL, RabbitMQ and the apps.

    ``observer`` is the connection that polls for the end of the work. Its PostgreSQL process is left out.
    """

    def __init__(self, observer: asyncpg.Connection | None = None) -> None:
        self.seconds = 0.0
        self._observer_pid = observer.get_server_pid() if observer else None

    # Listing the processes takes time, so this process's own clock is read last at the start, and first at the end.
    def __enter__(self) -> Self:
        self._before = _of_servers(self._observer_pid) + time.process_time()
        return self

    def __exit__(self, *_: object) -> None:
        used = time.process_time() + _of_servers(self._observer_pid) - self._before
        self.seconds = max(used, 0.01)  # a brief run can be below the resolution


def cpu_seconds(process: psutil.Process) -> float:
    """The CPU time of a process, with its children that have ended."""
    return sum(process.cpu_times()[:4])


def _of_servers(observer_pid: int | None) -> float:
    total = 0.0
    for process in psutil.Process().children(recursive=True):
        with suppress(psutil.Error):
            if process.name() not in LEFT_OUT and process.pid != observer_pid:
                total += cpu_seconds(process)
    return total
