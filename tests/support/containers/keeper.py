"""The supervisor process of a container. It runs in the container's network, and restarts, health-checks and stops
it.
"""

import asyncio
import json
import os
import signal
import socket
import subprocess
import sys
import time
from collections.abc import Sequence
from contextlib import suppress
from typing import Any

from tests.support.containers.container import Container, existing_containers
from tests.support.containers.network import DnsServer, connect, dns_record_files, forward

FIRST_PAUSE, MAX_PAUSE = 0.1, 60.0
MIN_INTERVAL = 0.2


class Keeper:
    """Supervisor for one container. ``ports`` holds the listening sockets of its published ports."""

    def __init__(self, container: Container, ports: Sequence[socket.socket]) -> None:
        self.container = container
        self._ports = ports
        self._state: dict[str, Any] = {"health": "", "code": 0, "starts": 0}
        self._stopping = asyncio.Event()

    async def supervise(self) -> int:
        """Run the container until it exits and is not restarted, and return its exit status."""
        loop = asyncio.get_running_loop()
        for ending in (signal.SIGTERM, signal.SIGINT):
            loop.add_signal_handler(ending, self._stopping.set)
        self._update_state(health="starting" if self.container.health else "")
        names = await self._connect()
        try:
            await self._run()
        finally:
            for name in names:
                name.unlink()
        return int(self._state["code"])

    async def _connect(self) -> list[Any]:
        container = self.container
        addresses = connect(container.networks)
        own = next(iter(addresses.values()))
        socket.sethostname(container.hostname)
        hosts = container.directory / "upper/etc/hosts"
        hosts.parent.mkdir(parents=True, exist_ok=True)
        hosts.write_text(f"127.0.0.1 localhost\n{own} {container.hostname}\n")
        await asyncio.get_running_loop().create_datagram_endpoint(
            lambda: DnsServer(container.networks), ("127.0.0.11", 53)
        )
        for listener, (_, _, port) in zip(self._ports, container.ports, strict=True):
            await forward(listener, own, port)
        names = list(dns_record_files(container.networks, addresses))
        for name in names:
            name.touch()
        return names

    async def _run(self) -> None:
        pause = FIRST_PAUSE
        stopping = asyncio.create_task(self._stopping.wait())
        while not stopping.done():
            (self.container.directory / "pid").unlink(missing_ok=True)
            process = await asyncio.create_subprocess_exec(
                *self.container.main_command(), env=dict(self.container.environment)
            )
            self._update_state(starts=self._state["starts"] + 1)
            watching = asyncio.create_task(self._check_health())
            ended = asyncio.create_task(process.wait())
            await asyncio.wait({ended, stopping}, return_when=asyncio.FIRST_COMPLETED)
            if not ended.done():
                await self._terminate(ended)
            watching.cancel()
            code = await ended
            self._update_state(code=code if code >= 0 else 128 - code)
            if not self.container.restarts:
                return
            await asyncio.wait({stopping}, timeout=pause)
            pause = min(2 * pause, MAX_PAUSE)

    async def _terminate(self, ended: asyncio.Task[int]) -> None:
        """Send the stop signal to the container's main process, and kill it after the grace period."""
        while not (self.container.directory / "pid").exists() and not ended.done():
            await asyncio.wait({ended}, timeout=MIN_INTERVAL)  # the process is still starting
        for how in (self.container.stop_signal, "SIGKILL"):
            if not ended.done():
                os.kill(self.container.main_pid, signal.Signals[how])
                await asyncio.wait({ended}, timeout=self.container.stop_seconds)

    async def _check_health(self) -> None:
        """Run the container's health check periodically until the task is cancelled."""
        health = self.container.health
        if health is None:
            return
        checked_at = started = time.monotonic()
        failed = 0
        self._update_state(health="starting")
        while True:
            is_starting = self._state["health"] == "starting"
            # Check more often during startup so that tests wait less, but not so often that the checks take most of the
            # CPU.
            soon = max(MIN_INTERVAL, time.monotonic() - checked_at)
            await asyncio.sleep(soon if is_starting else health["interval"])
            checked_at = time.monotonic()
            if await self._succeeds(health["command"], health["timeout"]):
                failed = 0
                self._update_state(health="healthy")
            elif not is_starting or time.monotonic() > started + health["start_period"]:
                failed += 1
                if failed >= health["retries"]:
                    self._update_state(health="unhealthy")

    async def _succeeds(self, command: Sequence[str], timeout: float) -> bool:
        environment = dict(self.container.environment)
        with suppress(OSError, TimeoutError):  # the container may have just ended
            check = await asyncio.create_subprocess_exec(
                *self.container.exec_command(command),
                env=environment,
                stdout=subprocess.DEVNULL,
                stderr=subprocess.DEVNULL,
            )
            try:
                return await asyncio.wait_for(check.wait(), timeout) == 0
            finally:
                with suppress(ProcessLookupError):
                    check.kill()
        return False

    def _update_state(self, **changes: Any) -> None:
        self._state |= changes
        draft = self.container.directory / "state.new"
        draft.write_text(json.dumps(self._state))
        draft.rename(self.container.directory / "state")


if __name__ == "__main__":
    name, *numbers = sys.argv[1:]
    listening = [socket.socket(fileno=int(number)) for number in numbers]
    sys.exit(asyncio.run(Keeper(existing_containers()[name], listening).supervise()))
