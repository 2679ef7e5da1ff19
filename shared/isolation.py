"""Run a parser of uploaded files in a subprocess, with limits on time and memory.

A damaged or malicious file can make a parser loop, exhaust memory or crash. In a subprocess, this affects only the
request that sent the file. The subprocess does not inherit the environment, which contains the service's secrets.
"""

import contextlib
import os
import pickle
import resource
import subprocess
import sys
import threading
from collections.abc import Callable
from dataclasses import dataclass
from typing import TypeVar

T = TypeVar("T")

_OUT_OF_MEMORY = 3
"""The exit status of a subprocess that has reached its memory limit."""
_slots = threading.BoundedSemaphore(2)
"""Limits the number of subprocesses, and so their total memory."""


@dataclass(frozen=True, slots=True)
class Limits:
    seconds: int = 30
    megabytes: int = 512
    """The size of the address space. It is not enforced on macOS."""


class ParserFailed(Exception):
    """The parser raised an exception or crashed. The message is the end of its error output."""


class LimitExceeded(ParserFailed):
    """The parser needed too much time or memory."""


def run_isolated(parse: Callable[[bytes], T], data: bytes, limits: Limits) -> T:
    """Return ``parse(data)``, computed in a subprocess. This blocks, so call it with ``asyncio.to_thread``.

    ``parse`` is a module-level function, and its result must be picklable. It should return the errors that it expects
    as values, because every exception becomes ``ParserFailed``. Each call imports its module again, so that module
    should import little.
    """
    with _slots:
        try:
            done = subprocess.run(  # noqa: S603 - runs this module
                [sys.executable, "-m", __name__, str(limits.seconds), str(limits.megabytes)],
                input=pickle.dumps((parse, data)),
                capture_output=True,
                env={"PYTHONPATH": os.pathsep.join(sys.path)},
                timeout=limits.seconds,
                check=False,
            )
        except subprocess.TimeoutExpired:
            raise LimitExceeded("time") from None
    if done.returncode == _OUT_OF_MEMORY:
        raise LimitExceeded("memory")
    if done.returncode:
        raise ParserFailed(done.stderr[-500:].decode(errors="replace"))
    result: T = pickle.loads(done.stdout)  # noqa: S301 - written by _main
    return result


def _main(seconds: int, megabytes: int) -> None:
    # The CPU limit ends this process if its parent has been killed.
    resource.setrlimit(resource.RLIMIT_CPU, (seconds + 1, seconds + 1))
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
