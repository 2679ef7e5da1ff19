"""Background workers that a service declares, and what keeps all background parts running.

A part that fails lets the exception out, and is started again. A part that must keep its state reports the failure with
``part_failed`` instead. Either way the failure is logged and counted.
"""

import asyncio
import random
import time
from collections.abc import Callable, Coroutine
from contextvars import ContextVar
from dataclasses import dataclass

from shared.db.database import Database
from shared.logs import get_logger

log = get_logger(__name__)

FIRST_PAUSE_SECONDS, LONGEST_PAUSE_SECONDS = 1.0, 15.0
PATIENCE_SECONDS = 60.0
"""A part counts as failing after this time. Databases and brokers restart in less."""

Count = Callable[[str, int], None]
Run = Callable[[], Coroutine[None, None, None]]


@dataclass(frozen=True, slots=True)
class Worker:
    """A background worker. ``run`` works until cancelled, then finishes its current work. Several processes can run it."""

    name: str
    run: Callable[[Database], Coroutine[None, None, None]]


class Failures:
    """The failures of one part. ``clock`` returns seconds."""

    def __init__(
        self, part: str, count: Count, clock: Callable[[], float] = time.monotonic
    ) -> None:
        self.part = part
        self._count = count
        self._clock = clock
        self._first = self._last = float("-inf")

    @property
    def are_lasting(self) -> bool:
        """Whether the part has failed again and again for a minute, and has not run for a minute since."""
        return not self._are_over() and self._last - self._first >= PATIENCE_SECONDS

    def add(self, error: Exception) -> float:
        """Log and count a failure. Returns how many seconds to wait: as many as the part has been failing, but 15 at most."""
        if self._are_over():
            self._first = self._clock()
        self._last = self._clock()
        pause = min(max(self._last - self._first, FIRST_PAUSE_SECONDS), LONGEST_PAUSE_SECONDS)
        pause *= random.uniform(0.8, 1.2)
        reason = f"{type(error).__name__}: {error}"
        again_in = round(pause, 1)
        log.error("part_failed", part=self.part, reason=reason, again_in=again_in, exc_info=error)
        self._count(self.part, 1)
        return pause

    def _are_over(self) -> bool:
        return self._clock() - self._last > LONGEST_PAUSE_SECONDS + PATIENCE_SECONDS


_failures: ContextVar[Failures | None] = ContextVar("failures", default=None)
"""Those of the part that is running."""


def part_failed(error: Exception) -> float:
    """Report a failure of the part that is running, if it tries again itself. Returns how many seconds it should wait."""
    failures = _failures.get() or Failures("without a keeper", lambda _part, _count: None)
    return failures.add(error)


class Supervisor:
    """Runs parts until it is closed. One that ends is started again after a pause, which grows while it keeps failing.

    ``count``: gets the name of a part and how often it has failed: 0 at its start, then 1 each time.
    """

    def __init__(self, count: Count) -> None:
        self._count = count
        self._parts: list[Failures] = []
        self._tasks: list[asyncio.Task[None]] = []

    @property
    def failing(self) -> list[str]:
        """The names of the parts that keep failing. Those that fail for less than a minute do not count."""
        return [failures.part for failures in self._parts if failures.are_lasting]

    def start(self, name: str, run: Run) -> None:
        """Keep a part running."""
        self._count(name, 0)
        self._parts.append(Failures(name, self._count))
        self._tasks.append(asyncio.create_task(_supervise(run, self._parts[-1]), name=name))

    async def close(self) -> None:
        """Stop all parts, the last one first."""
        for task in reversed(self._tasks):
            task.cancel()
            await asyncio.wait([task], timeout=10)


async def _supervise(run: Run, failures: Failures) -> None:
    _failures.set(failures)  # for this task, and those that it starts
    task = asyncio.current_task()
    while True:
        try:
            await run()
            raise RuntimeError("it returned")
        except Exception as error:
            if task is None or task.cancelling():  # a part can end in peace when it is cancelled
                return
            pause = failures.add(error)
        await asyncio.sleep(pause)
