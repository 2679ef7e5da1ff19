"""The configuration and lifecycle of an emulated container.

Each container has a directory with its configuration, writable file system layer, log and state. A supervisor process
(the keeper) accompanies it while it runs.
"""

import fcntl
import json
import os
import shutil
import signal
import socket
import subprocess
import sys
import time
from collections.abc import Mapping, Sequence
from contextlib import ExitStack, suppress
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Any

from tests.support.containers.images import Image
from tests.support.containers.isolation import STATE, as_user, isolated_command, nsenter_prefix

CONTAINERS = STATE / "containers"


@dataclass(frozen=True, slots=True)
class Container:
    """The configuration of an emulated container. Compose recreates the container if any field changes."""

    name: str
    digest: str
    command: Sequence[str]
    environment: Mapping[str, str]
    user: str
    folder: str
    mounts: Sequence[Sequence[str]]
    networks: Mapping[str, Sequence[str]]
    """The container's DNS names in each network."""
    hostname: str
    ports: Sequence[Sequence[Any]]
    """The published ports, each as (host address, host port, container port)."""
    read_only: bool
    has_rights: bool
    files: int | None
    restarts: bool
    stop_signal: str
    stop_seconds: float
    health: Mapping[str, Any] | None

    @property
    def directory(self) -> Path:
        """The directory that holds the container's configuration, state and log."""
        return CONTAINERS / self.name

    @property
    def config_json(self) -> str:
        """The container's configuration, serialized as JSON."""
        return json.dumps(asdict(self))

    @property
    def status(self) -> str:
        """The container's status: ``created``, ``running`` or ``exited``.

        The status is derived from a file lock that the supervisor process holds while it is alive.
        """
        try:
            with (self.directory / "keeper").open() as keeper:
                fcntl.flock(keeper, fcntl.LOCK_SH | fcntl.LOCK_NB)
        except FileNotFoundError:
            return "created"
        except BlockingIOError:
            return "running"
        return "exited"

    @property
    def state(self) -> dict[str, Any]:
        """A dict with the container's ``health``, its exit ``code`` and its number of ``starts``."""
        file = self.directory / "state"
        return (
            json.loads(file.read_text())
            if file.exists()
            else {"health": "", "code": 0, "starts": 0}
        )

    @property
    def log(self) -> str:
        """The container's output so far (stdout and stderr)."""
        file = self.directory / "log"
        return file.read_text(errors="replace") if file.exists() else ""

    @property
    def main_pid(self) -> int:
        """The PID of the container's main process, as seen from the enclosing ``Machine``."""
        return int((self.directory / "pid").read_text())

    def create(self) -> None:
        """Create the container's directory and save its configuration there."""
        self.directory.mkdir(parents=True)
        (self.directory / "made-of").write_text(self.config_json)

    def start(self) -> None:
        """Start the container in the background, appending its output to its log."""
        (self.directory / "state").unlink(missing_ok=True)
        with (self.directory / "log").open("ab") as log:
            self._start_keeper(
                stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True
            )

    def run(self) -> int:
        """Run the container in the foreground, remove it afterwards, and return its exit status."""
        self.create()
        try:
            return self._start_keeper().wait()
        finally:
            self.remove()

    def stop(self) -> None:
        """Signal the supervisor process to stop the container, without waiting."""
        if self.status == "running":
            with suppress(ProcessLookupError):
                os.kill(int((self.directory / "keeper").read_text()), signal.SIGTERM)

    def wait_until_ended(self) -> None:
        """Block until the container is not running."""
        while self.status == "running":
            time.sleep(0.02)

    def remove(self) -> None:
        """Remove the container and its files, but not its volumes."""
        shutil.rmtree(self.directory)

    def main_command(self) -> list[str]:
        """Return the command line that runs the container's main process."""
        at, upper, work = (self.directory / name for name in ("root", "upper", "work"))
        for folder in (upper, work):
            folder.mkdir(exist_ok=True)
        layers = f"lowerdir={Image(self.digest).root},upperdir={upper},workdir={work}"
        return isolated_command(
            self.command,
            root=["mount", "-t", "overlay", "-o", layers, "overlay", str(at)],
            at=at,
            user=self.user,
            folder=self.folder,
            mounts=self.mounts,
            read_only=self.read_only,
            has_rights=self.has_rights,
            files=self.files,
            pid_file=self.directory / "pid",
        )

    def exec_command(self, command: Sequence[str], user: str | None = None) -> list[str]:
        """Return the command line that runs ``command`` inside the running container, like ``docker exec``.

        The caller must run it with the container's ``environment``.
        """
        who = as_user(user or self.user, self.folder, has_rights=self.has_rights)
        return [*nsenter_prefix(self.main_pid), *who, *command]

    def _start_keeper(self, **options: Any) -> subprocess.Popen[bytes]:
        with ExitStack() as opened:
            keeper = opened.enter_context((self.directory / "keeper").open("w"))
            fcntl.flock(keeper, fcntl.LOCK_EX)
            ports = [
                opened.enter_context(socket.create_server((host, port)))
                for host, port, _ in self.ports
            ]
            numbers = [port.fileno() for port in ports]
            module = [sys.executable, "-m", "tests.support.containers.keeper", self.name]
            process = subprocess.Popen(
                ["unshare", "--net", "--uts", *module, *map(str, numbers)],
                pass_fds=[keeper.fileno(), *numbers],
                **options,
            )
            keeper.write(str(process.pid))
            return process


def existing_containers() -> dict[str, Container]:
    """Return all containers by name, including those that have exited."""
    found: dict[str, Container] = {}
    for file in sorted(CONTAINERS.glob("*/made-of")):
        with suppress(FileNotFoundError):  # another command has just removed it
            found[file.parent.name] = Container(**json.loads(file.read_text()))
    return found
