"""Background workers, and the supervisor that keeps a service's background tasks ("parts") running.

A task that raises is restarted. A task that must preserve its state reports the failure with ``part_failed`` instead.
Either way, the failure is logged and counted.
"""

import asyncio
import random
import time
from collections.abc import Awaitable, Callable, Coroutine
from contextvars import ContextVar
from dataclasses import dataclass

from shared.db.database import Database
from shared.db.failing_tasks import FailingTask
from shared.logs import get_logger

log = get_logger(__name__)

FIRST_PAUSE_SECONDS = 1.0
MAX_PAUSE_SECONDS = 15.0
FAILING_AFTER_SECONDS = 60.0
"""How long a background task must keep failing before it is reported as failing.

Databases and brokers restart in less time.
"""

OUTAGE_RETRY_SECONDS = 35.0
"""A task that cannot reach a server fails again within this time: the longest pause, and the timeouts of an attempt."""

Count = Callable[[str, int], None]
Run = Callable[[], Coroutine[None, None, None]]


@dataclass(frozen=True, slots=True)
class Worker:
    """A background worker, which can run in several processes at once.

    ``run`` works until it is cancelled, and then finishes its current work. ``is_optional`` means that it depends on an
    outside party, so that its failures are only information for the operator. ``runs_on_standby`` means that it neither
    sends nor decides anything, so that a server that may have been replaced still runs it.
    """

    name: str
    run: Callable[[Database], Coroutine[None, None, None]]
    is_optional: bool = False
    runs_on_standby: bool = False


class FailureTracker:
    """Tracks the failures of one background task and computes its retry delay. ``clock`` returns seconds."""

    def __init__(
        self, part: str, count: Count, clock: Callable[[], float] = time.monotonic
    ) -> None:
        self.part = part
        self._count = count
        self._clock = clock
        self._first_failure_at = self._last_failure_at = float("-inf")
        self._is_outage = False

    @property
    def is_persistent(self) -> bool:
        """Whether the task has been failing repeatedly for at least a minute, and has not recovered since."""
        if self._is_outage and self._clock() - self._last_failure_at > OUTAGE_RETRY_SECONDS:
            return False
        return not self._has_recovered() and self.seconds >= FAILING_AFTER_SECONDS

    @property
    def seconds(self) -> float:
        """The time from the first to the last of the latest failures in a row."""
        return self._last_failure_at - self._first_failure_at

    def add(self, error: Exception) -> float:
        """Log and count a failure, and return the number of seconds to wait before retrying.

        The delay equals the time for which the task has been failing, limited to 1 to 15 seconds, with 20% jitter.
        """
        if self._has_recovered():
            self._first_failure_at = self._clock()
        self._last_failure_at = self._clock()
        self._is_outage = isinstance(error, ConnectionError | TimeoutError)

        pause = min(
            max(self._last_failure_at - self._first_failure_at, FIRST_PAUSE_SECONDS),
            MAX_PAUSE_SECONDS,
        )
        pause *= random.uniform(0.8, 1.2)

        reason = f"{type(error).__name__}: {error}"
        again_in = round(pause, 1)
        log.error("part_failed", part=self.part, reason=reason, again_in=again_in, exc_info=error)
        self._count(self.part, 1)
        return pause

    def _has_recovered(self) -> bool:
        return self._clock() - self._last_failure_at > MAX_PAUSE_SECONDS + FAILING_AFTER_SECONDS


_failures: ContextVar[FailureTracker | None] = ContextVar("failures", default=None)
"""The failure tracker of the current background task."""


def part_failed(error: Exception) -> float:
    """Report a failure of the current background task, and return the number of seconds to wait before retrying.

    Use this in tasks that retry by themselves instead of raising.
    """
    tracker = _failures.get() or FailureTracker("without a keeper", lambda _part, _count: None)
    return tracker.add(error)


class Supervisor:
    """Runs background tasks until closed, restarting any that end after a delay that grows while they keep failing.

    ``count`` is a metrics callback. It receives a task's name and an increment: 0 when the task starts, then 1 for each
    failure.
    """

    def __init__(self, count: Count) -> None:
        self._count = count
        self._trackers: list[FailureTracker] = []
        self._optional: set[str] = set()
        self._tasks: list[asyncio.Task[None]] = []
        self.may_start: Callable[[], Awaitable[None]] | None = None
        """If set, each task awaits this before its first run."""

    @property
    def failing(self) -> list[str]:
        """The names of the background tasks that have been failing for at least a minute, except the optional ones."""
        return [task.name for task in self.failures() if not task.is_optional]

    def failures(self) -> list[FailingTask]:
        """Return the background tasks that have been failing for at least a minute."""
        return [
            FailingTask(tracker.part, tracker.seconds, tracker.part in self._optional)
            for tracker in self._trackers
            if tracker.is_persistent
        ]

    def start(self, name: str, run: Run, *, is_optional: bool = False) -> asyncio.Task[None]:
        """Start a background task, and restart it whenever it ends, until the returned task is cancelled."""
        if is_optional:
            self._optional.add(name)

        self._count(name, 0)
        tracker = FailureTracker(name, self._count)
        self._trackers.append(tracker)
        task = asyncio.create_task(self._run(run, tracker), name=name)
        self._tasks.append(task)
        return task

    async def _run(self, run: Run, tracker: FailureTracker) -> None:
        if self.may_start:
            await self.may_start()
        await _supervise(run, tracker)

    async def close(self) -> None:
        """Cancel all background tasks in reverse order of their start."""
        for task in reversed(self._tasks):
            task.cancel()
            await asyncio.wait([task], timeout=10)


async def _supervise(run: Run, tracker: FailureTracker) -> None:
    """Call ``run`` until cancelled. Whenever it ends, record a failure and wait before calling it again."""
    _failures.set(tracker)  # inherited by child tasks
    task = asyncio.current_task()
    while True:
        try:
            await run()
            raise RuntimeError("the background task returned unexpectedly")
        except asyncio.CancelledError:
            if task is None or task.cancelling():
                raise
            # aiormq cancels a pending call when the broker has gone silent.
            pause = tracker.add(ConnectionError("a call was cancelled before its answer came"))
        except Exception as error:
            if task is None or task.cancelling():  # a cancelled task may end without CancelledError
                return
            pause = tracker.add(error)
        await asyncio.sleep(pause)
