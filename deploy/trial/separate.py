"""Runs a trial as separate processes: an API and a worker for each service, RabbitMQ, and the gateway.

The launcher itself serves the pages, the demo's sign-in and the test clock, which no real installation has.
"""

import asyncio
import json
import os
import socket
import sys
from collections.abc import AsyncIterator, Sequence
from contextlib import AsyncExitStack, ExitStack, asynccontextmanager
from dataclasses import replace
from pathlib import Path
from tempfile import TemporaryDirectory

import httpx
from pydantic import SecretStr
from pydantic_core import to_jsonable_python
from pydantic_settings import BaseSettings
from rich.console import Console
from rich.table import Table

import shared
from deploy.gateway.configuration import write_configuration
from deploy.gateway.hub import create_hub
from deploy.gateway.settings import GatewaySettings, PeerSettings
from deploy.trial import broker
from deploy.trial.clock import ClockedService, TestClock
from deploy.trial.gateway import find_nginx, nginx
from deploy.trial.processes import CHILD_CAN_USE_RESERVED_PORT, ChildProcess, reserved_port
from deploy.trial.resending import resend_undelivered
from deploy.trial.suite import SERVICES, EmbeddedSuite, serving_app
from shared.messaging.rabbit import declare_topology
from shared.service.app import open_database
from shared.service.declaration import Service

PARTS = {"api": "api", "worker": "relay,consumer,timers,workers"}
START_SECONDS = 180


class NotStarted(Exception):
    """A process did not become ready."""


def nginx_or_exit() -> str:
    """Return the path of nginx. If nginx or RabbitMQ is missing, exit with the command that installs it."""
    program = find_nginx()
    programs = {"rabbitmq-server": broker.is_installed(), "nginx": program}
    if missing := " ".join(name for name, is_installed in programs.items() if not is_installed):
        sys.exit(f"--services needs more programs. Run: sudo sh {broker.INSTALLER} {missing}")
    return str(program)


class Processes:
    """The processes of a running trial. ``server`` is the task of the launcher's own web server."""

    server: asyncio.Task[None]

    def __init__(self, node: broker.RabbitNode, pages_address: str) -> None:
        self.children: list[ChildProcess] = []
        self._node = node
        self._pages_address = pages_address
        self._reported: set[str] = set()

    def _children_of(self, service: str) -> list[ChildProcess]:
        return [child for child in self.children if child.name.startswith(service)]

    async def start(self, service: str = "") -> None:
        """Start the processes of one service, or all, unless they are running. Raises ``NotStarted``."""
        await asyncio.to_thread(self._node.start)
        for child in self._children_of(service):
            child.start()

        async with httpx.AsyncClient(timeout=10, trust_env=False) as http:
            for child in self._children_of(service):
                await _wait_until_ready(http, child)
        self._reported.clear()

    async def stop(self, service: str = "") -> None:
        """Stop the processes of one service, or all."""
        for child in self._children_of(service):
            child.ask_to_stop()
        for child in self._children_of(service):
            await asyncio.to_thread(child.stop)

    def print_table(self, console: Console) -> None:
        table = Table("process", "pid", "address", "log", box=None, pad_edge=False)
        for column in table.columns:
            column.overflow = "fold"

        for child in self.children:
            table.add_row(child.name, str(child.pid or "-"), child.address, child.log.name)
        table.add_row("pages, sign-in", str(os.getpid()), self._pages_address, "this terminal")
        node = self._node
        table.add_row("rabbitmq", str(node.pids[0]), node.address, node.log.name)

        console.print(table, highlight=False)
        console.print(
            f"The logs are in {self.children[0].log.parent}", soft_wrap=True, highlight=False
        )

    def newly_dead(self) -> list[str]:
        """Return a sentence about each process that has ended since the last call."""
        logs = {child.name: child.log for child in self.children if child.has_died}
        if not self._node.is_running:
            logs["rabbitmq"] = self._node.log

        unreported = [name for name in logs if name not in self._reported]
        self._reported.update(unreported)
        return [f"{name} has stopped. Its log is {logs[name]}" for name in unreported]


async def _wait_until_ready(http: httpx.AsyncClient, child: ChildProcess) -> None:
    probe = f"http://{child.address}/{'livez' if child.name == 'gateway' else 'readyz'}"
    deadline = asyncio.get_running_loop().time() + START_SECONDS
    while not child.has_died and asyncio.get_running_loop().time() < deadline:
        try:
            if (await http.get(probe)).is_success:
                return
        except httpx.TransportError:
            pass
        await asyncio.sleep(0.2)

    log_tail = "\n".join(child.log.read_text(errors="replace").splitlines()[-10:])
    raise NotStarted(f"{child.name} did not start. Its log ends with:\n{log_tail}")


@asynccontextmanager
async def serving_separately(
    suite: EmbeddedSuite, logs: Path, nginx_program: str
) -> AsyncIterator[Processes]:
    """Run the services as separate processes, with RabbitMQ and an nginx gateway, until the block exits.

    The gateway takes over the port of ``suite``. The portal and the docs (the hub) run here. Raises ``NotStarted``.
    """
    if suite.services[0].suite.signs_in_by_mail:
        raise NotStarted("--services offers only the demo users. Unset GONGYUE_OFFICERS")

    await asyncio.to_thread(logs.mkdir, mode=0o700, exist_ok=True)
    async with AsyncExitStack() as stack:
        databases = await _open_databases(stack, suite.services)
        await resend_undelivered(databases)  # after a crash
        stack.push_async_callback(resend_undelivered, databases)  # for a run in one process

        node = broker.RabbitNode(log=logs / "rabbitmq.log")
        stack.callback(node.stop)
        await _start_uninterrupted(node)
        await declare_topology(node.url, SERVICES, bound=SERVICES)

        reservations = stack.enter_context(ExitStack())

        def reserve() -> socket.socket:
            return reservations.enter_context(reserved_port())

        pages_socket = stack.enter_context(reserved_port())
        internal_address = _address(reserve())
        processes = Processes(node, _address(pages_socket))
        for service in suite.services:
            for role in PARTS:
                address = _address(reserve())
                processes.children.append(service_process(service, role, address, node.url, logs))

        addresses = {child.name: child.address for child in processes.children}
        addresses |= dict.fromkeys(("hub", "issuer"), _address(pages_socket))
        peers = PeerSettings(internal_url=f"http://{internal_address}", peers=addresses)
        public_address = _address(suite.listener)
        reservations.enter_context(suite.listener)
        folder = Path(stack.enter_context(TemporaryDirectory(prefix="gongyue-gateway-")))
        settings = GatewaySettings(
            listen=public_address,
            internal_listen=internal_address,
            resolver="",
            trusted_proxies="",
            temporary_folder=str(folder),
        )
        nginx_conf = write_configuration(folder, suite.services, peers, settings)
        processes.children.append(
            nginx(nginx_program, nginx_conf, public_address, logs / "gateway.log")
        )

        api = httpx.AsyncClient(base_url=peers.internal_url, timeout=60, trust_env=False)
        await stack.enter_async_context(api)
        trial = suite.trial_features(TestClock(databases), suite.issuer.verifier(), api)
        stack.push_async_callback(processes.stop)
        if not CHILD_CAN_USE_RESERVED_PORT:
            reservations.close()
        for child in processes.children:  # they load while the hub is built
            child.start()

        trial = replace(trial, routes=[*suite.issuer.app().routes, *trial.routes])
        hub = create_hub(suite.services, peers=peers, trial=trial)
        processes.server = await stack.enter_async_context(serving_app(hub, pages_socket))
        await processes.start()
        yield processes


async def _start_uninterrupted(node: broker.RabbitNode) -> None:
    """Start the node. After Ctrl-C, wait for the start to end, or else stopping the node would miss its processes."""
    starting = asyncio.create_task(asyncio.to_thread(node.start))
    try:
        await asyncio.shield(starting)
    except broker.RabbitUnavailable as error:
        raise NotStarted(str(error)) from None
    finally:
        await asyncio.wait([starting])


async def _open_databases(
    stack: AsyncExitStack, services: Sequence[Service]
) -> list[ClockedService]:
    clocked_services = [ClockedService(service, open_database(service)) for service in services]
    for clocked in clocked_services:
        stack.push_async_callback(clocked.database.close)
    return clocked_services


def _address(bound: socket.socket) -> str:
    return f"127.0.0.1:{bound.getsockname()[1]}"


def service_process(
    service: Service, role: str, address: str, broker_url: str, logs: Path
) -> ChildProcess:
    """Return one process of a service, which gets only that service's settings."""
    environment = {
        **as_environment(service.suite),
        **as_environment(service.settings),
        "GONGYUE_BROKER_URL": broker_url,
        "PYTHONPATH": str(Path(shared.__file__).parent.parent),
    }
    name = f"{service.name}-{role}"
    port = address.rpartition(":")[2]
    command = [
        sys.executable,
        "-P",
        "-m",
        f"services.{service.name}",
        "--port",
        port,
        "--parts",
        PARTS[role],
    ]
    return ChildProcess(
        name=name,
        address=address,
        command=command,
        environment=environment,
        log=logs / f"{name}.log",
    )


def as_environment(settings: BaseSettings) -> dict[str, str]:
    """Return the settings that were set explicitly, as environment variables."""
    environment = {}
    for name in settings.model_fields_set:
        value = getattr(settings, name)
        plain = to_jsonable_python(
            value.get_secret_value() if isinstance(value, SecretStr) else value
        )
        variable = f"{settings.model_config['env_prefix']}{name}".upper()
        environment[variable] = plain if isinstance(plain, str) else json.dumps(plain)
    return environment
