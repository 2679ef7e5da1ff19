"""Run a parser of uploaded files in a subprocess, with limits on time and memory.

A damaged or malicious file can make a parser loop, exhaust memory or crash. In a subprocess, this affects only the
request that sent the file. The subprocess does not inherit the environment, which contains the service's secrets.
"""

import asyncio
import contextlib
import os
import pickle
import resource
import signal
import subprocess
import sys
import threading
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass

_OUT_OF_MEMORY = 3
"""The exit status of a subprocess that has reached its memory limit."""


@dataclass(frozen=True, slots=True)
class ParserLimits:
    """The time and memory that a parser may use."""

    seconds: int = 30
    """CPU time. On a busy machine, the parser may take twice as long."""
    megabytes: int = 512
    """The size of the address space. It is not enforced on macOS."""


class ParserFailed(Exception):
    """The parser raised an exception or crashed. The message is the end of its error output."""


class LimitExceeded(ParserFailed):
    """The parser needed too much time or memory."""


class Busy(Exception):
    """The machine had no time or memory for the parser. This says nothing about the file."""


class ParserQueue:
    """Runs a few parsers at a time, which limits their total memory. The others wait without holding a thread."""

    def __init__(self, running: int, waiting: int, patience_seconds: float) -> None:
        self._threads = ThreadPoolExecutor(running, thread_name_prefix="parser")
        self._slots = threading.BoundedSemaphore(running + waiting)
        self._patience_seconds = patience_seconds

    async def run[T](self, work: Callable[[], T]) -> T:
        """Return the result of ``work`` for a request. Raises Busy if the queue is full or the wait is too long."""
        if not self._slots.acquire(blocking=False):
            raise Busy

        queued = self._threads.submit(work)
        queued.add_done_callback(lambda _: self._slots.release())
        result = asyncio.wrap_future(queued)

        try:
            await asyncio.wait([result], timeout=self._patience_seconds)
        finally:
            # Only queued work can be canceled. Work that has started is awaited beyond the timeout.
            never_started = queued.cancel()

        if never_started:
            raise Busy
        return await result

    async def run_in_background[T](self, work: Callable[[], T]) -> T:
        """Return the result of ``work`` for a background job, which waits as long as it takes."""
        return await asyncio.wrap_future(self._threads.submit(work))


PARSERS = ParserQueue(running=2, waiting=16, patience_seconds=15)


def run_isolated[T](parse: Callable[[bytes], T], data: bytes, limits: ParserLimits) -> T:
    """Return ``parse(data)``, computed in a subprocess. This blocks, so call it through ``PARSERS``.

    ``parse`` is a module-level function, and its result must be picklable. It should return the errors that it expects
    as values, because every exception becomes ``ParserFailed``. Each call imports its module again, so that module
    should import little. Raises ``Busy`` too.
    """
    try:
        process = subprocess.run(  # noqa: S603 - runs this module
            [sys.executable, "-m", __name__, str(limits.seconds), str(limits.megabytes)],
            input=pickle.dumps((parse, data)),
            capture_output=True,
            env={"PYTHONPATH": os.pathsep.join(sys.path)},
            timeout=2 * limits.seconds,
            check=False,
        )
    except subprocess.TimeoutExpired:
        raise Busy from None

    if process.returncode == -signal.SIGKILL:  # by the kernel, when the machine runs out of memory
        raise Busy
    if process.returncode == -signal.SIGXCPU:
        raise LimitExceeded("time")
    if process.returncode == _OUT_OF_MEMORY:
        raise LimitExceeded("memory")
    if process.returncode:
        raise ParserFailed(process.stderr[-500:].decode(errors="replace"))

    result: T = pickle.loads(process.stdout)  # noqa: S301 - written by _main
    return result


def _main(seconds: int, megabytes: int) -> None:
    """Run in the subprocess: set the limits, read the parser and its data from stdin, and write the result."""
    resource.setrlimit(resource.RLIMIT_CPU, (seconds, seconds + 1))
    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
    with contextlib.suppress(ValueError):  # macOS rejects this limit.
        resource.setrlimit(resource.RLIMIT_AS, (megabytes * 2**20, megabytes * 2**20))

    try:
        # Libraries print warnings, which must not end up in the result.
        with contextlib.redirect_stdout(sys.stderr):
            parse, data = pickle.load(sys.stdin.buffer)  # noqa: S301 - written by run_isolated
            result = pickle.dumps(parse(data))
    except MemoryError:
        sys.exit(_OUT_OF_MEMORY)

    sys.stdout.buffer.write(result)


if __name__ == "__main__":
    _main(*map(int, sys.argv[1:]))
