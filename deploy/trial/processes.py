"""Child processes that write to a log file, and end with their parent."""

import os
import signal
import socket
import subprocess
import sys
from collections.abc import Mapping, Sequence
from contextlib import suppress
from pathlib import Path

STOP_SECONDS = 40

CHILD_CAN_USE_RESERVED_PORT = sys.platform == "linux"
"""On other systems, close a ``reserved_port`` before the child starts."""

# Kills the process group when this process ends, even by SIGKILL: the pipe on standard input then closes.
_GUARD = 'read -r _; kill -s KILL -- "-$1"'


class ChildProcess:
    """A server process at ``address``, which can be stopped and started again.

    It has its own session, so that Ctrl-C reaches only the parent, which stops its children in order.
    """

    def __init__(
        self,
        name: str,
        address: str,
        command: Sequence[str],
        environment: Mapping[str, str],
        log: Path,
    ) -> None:
        self.name = name
        self.address = address
        self.log = log
        self._command = command
        self._environment = environment
        self._process: subprocess.Popen[bytes] | None = None
        self._guard: subprocess.Popen[bytes] | None = None
        self._should_run = False

    @property
    def pid(self) -> int | None:
        """The process id, or None if the process is not running."""
        return self._process.pid if self._process and self._process.poll() is None else None

    @property
    def has_died(self) -> bool:
        """Whether the process has ended without a call of ``stop``."""
        return self._should_run and self.pid is None

    def start(self) -> None:
        """Start the process, unless it is running."""
        if self.pid is not None:
            return

        # Clean up after a process that has already exited.
        self.stop()
        with self.log.open("ab") as log:
            self._process = subprocess.Popen(  # noqa: S603 - our own commands
                self._command,
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                env=self._environment,
                start_new_session=True,
            )
        self._should_run = True

        # The guard kills the process group when its input closes, which happens even if this process is killed.
        self._guard = subprocess.Popen(  # noqa: S603
            ["/bin/sh", "-c", _GUARD, "guard", str(self._process.pid)],
            stdin=subprocess.PIPE,
            stderr=subprocess.DEVNULL,
            start_new_session=True,
        )

    def ask_to_stop(self) -> None:
        """Send SIGTERM without waiting, so that several processes can stop at once."""
        self._should_run = False
        if self._process is not None:
            self._process.terminate()

    def stop(self) -> None:
        """Stop the process, and then kill whatever is left of its process group."""
        self.ask_to_stop()
        process = self._process
        guard = self._guard
        self._process = None
        self._guard = None

        if process is not None:
            with suppress(subprocess.TimeoutExpired):
                process.wait(STOP_SECONDS)
            with suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)
            process.wait()

        if guard is not None:
            guard.kill()
            guard.communicate()


def reserved_port() -> socket.socket:
    """Reserve a free port on 127.0.0.1. Only programs that set SO_REUSEADDR, as all of ours do, can listen on it."""
    port = socket.socket()
    port.bind(("127.0.0.1", 0))
    port.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    return port
