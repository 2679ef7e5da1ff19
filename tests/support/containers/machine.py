"""A sandbox for emulated containers, made of Linux namespaces. It ends with the process that started it."""

import os
import shlex
import socket
import subprocess
import sys
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any, Self

from tests.support.containers.isolation import PROGRAMS
from tests.support.tools import find_tool

ROOT = Path(__file__).parents[3]
ADDRESS = "203.0.113.1"
"""The IP address at which containers reach the test's mock servers, as if these were on the Internet."""

_BIN = "/run/bin"
# The final Python process waits until the pipe closes, which happens when the test exits, even if it is killed. It is
# PID 1 in the sandbox, so the kernel then kills all other processes there.
_BOOT = f"""
read -r pid _ </proc/self/stat
mount -t proc proc /proc
mount -t tmpfs tmpfs /srv
cp /etc/hosts /srv/hosts
mount -t tmpfs tmpfs /run
mv /srv/hosts /run/hosts
mount --bind /run/hosts /etc/hosts
mkdir -p /run/containers {_BIN}
printf '#!/bin/sh\\n{PROGRAMS}=%s PYTHONSAFEPATH=1 PYTHONPATH=%s exec %s -m tests.support.containers "$@"\\n' "${PROGRAMS}" "$1" "$2" >{_BIN}/docker
chmod +x {_BIN}/docker
ip link set lo up
ip addr add {ADDRESS}/32 dev lo
echo $pid
exec "$2" -c 'import signal, sys; signal.signal(signal.SIGCHLD, signal.SIG_IGN); sys.stdin.read()'
"""
_LISTEN = """
import socket, sys
listener = socket.create_server(("", int(sys.argv[1])))
socket.send_fds(socket.socket(fileno=int(sys.argv[2])), [b"."], [listener.fileno()])
"""


class Machine:
    """A sandbox that runs shell commands with an emulated ``docker compose``.

    It shares the host's file system, except for /srv and /run.
    """

    def __init__(self, tools: Sequence[str] = ("nginx",)) -> None:
        self._tools = tools
        self._forwarders: list[subprocess.Popen[bytes]] = []

    def __enter__(self) -> Self:
        for tool in self._tools:
            find_tool(tool)
        namespaces = ["--mount", "--net", "--pid", "--ipc", "--uts"]
        is_root = os.geteuid() == 0
        new = [*namespaces, *([] if is_root else ["--map-root-user", "--map-auto"])]
        boot = ["sh", "-ec", _BOOT, "boot", str(ROOT), sys.executable]
        self._first = subprocess.Popen(
            ["unshare", *new, "--fork", "--kill-child", *boot],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            text=True,
        )
        assert self._first.stdout
        assert self._first.stderr
        pid = self._first.stdout.readline().strip()
        if not pid:
            text = self._first.stderr.read()
            import pytest  # imported late, or each `docker` command in the sandbox would load it

            pytest.skip(f"needs Linux namespaces, and root or the package uidmap: {text}")
        self._enter = ["nsenter", f"--target={pid}", *namespaces, *([] if is_root else ["--user"])]
        self.root = Path(f"/proc/{pid}/root")
        return self

    def __exit__(self, *_: object) -> None:
        self._first.communicate()
        for forwarder in self._forwarders:
            forwarder.wait()

    def run(
        self,
        command: str,
        *,
        folder: Path = ROOT,
        environment: Mapping[str, str] | None = None,
        **options: Any,
    ) -> subprocess.CompletedProcess[str]:
        """Run a shell command in the sandbox, in the directory ``folder``. ``options`` go to ``subprocess.run``."""
        path = os.environ["PATH"]  # noqa: TID251 - the machine's PATH
        return subprocess.run(  # noqa: PLW1510 - check is set in the options
            [*self._enter, f"--wdns={folder}", "sh", "-c", command],
            env={"PATH": f"{_BIN}:{path}", "HOME": "/root", **(environment or {})},
            text=True,
            **{"capture_output": True, "check": False, **options},
        )

    def start(self, command: Sequence[str | Path], **options: Any) -> subprocess.Popen[Any]:
        """Start a program in the sandbox; it is killed when the sandbox ends. ``options`` go to
        ``subprocess.Popen``.
        """
        return subprocess.Popen([*self._enter, f"--wdns={ROOT}", *command], **options)

    def listen(self, host: str, port: int) -> socket.socket:
        """Return a listening socket for a mock server, which containers can reach as ``host`` on ``port``."""
        ours, theirs = socket.socketpair()
        with ours, theirs:
            script = shlex.join([sys.executable, "-c", _LISTEN, str(port), str(theirs.fileno())])
            name = f"echo {ADDRESS} {host} >>/etc/hosts"
            self.run(f"{name} && {script}", pass_fds=[theirs.fileno()], check=True)
            _, numbers, _, _ = socket.recv_fds(ours, 1, 1)
        return socket.socket(fileno=numbers[0])

    def forward_port(self, number: int) -> int:
        """Forward a free local port on 127.0.0.1 to port ``number`` on the sandbox's loopback, and return the local
        port.
        """
        with socket.create_server(("127.0.0.1", 0)) as here:
            self.forward(here, number)
            return int(here.getsockname()[1])

    def forward(self, listener: socket.socket, number: int) -> None:
        """Forward the connections that ``listener`` accepts to port ``number`` on the sandbox's loopback."""
        module = "tests.support.containers.network"
        command = [sys.executable, "-m", module, str(listener.fileno()), str(number)]
        self._forwarders.append(self.start(command, pass_fds=[listener.fileno()]))
