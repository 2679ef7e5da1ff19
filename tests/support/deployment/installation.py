"""An installation with separate processes, a gateway and RabbitMQ, and the three ways in which it reports problems."""

import asyncio
import re
import socket
from collections.abc import AsyncIterator, Mapping
from contextlib import AsyncExitStack, asynccontextmanager
from dataclasses import dataclass, replace
from datetime import timedelta
from pathlib import Path
from tempfile import TemporaryDirectory

import httpx
import yaml
from lxml import html

from deploy.gateway.configuration import write_configuration
from deploy.gateway.hub import create_hub
from deploy.gateway.settings import GatewaySettings, PeerSettings
from deploy.postgres.server import EmbeddedPostgres
from deploy.trial.broker import RabbitNode
from deploy.trial.clock import ClockedService, TestClock
from deploy.trial.gateway import nginx
from deploy.trial.processes import reserved_port
from deploy.trial.separate import PARTS, Processes, as_environment, service_process
from deploy.trial.suite import SERVICES, EmbeddedSuite, serving_app
from shared.databases import migrate
from shared.db.database import Database
from shared.kernel.actor import Role
from shared.messaging.rabbit import declare_topology
from tests.architecture.source_code import ROOT
from tests.support.deployment.commands import python_in
from tests.support.deployment.topologies import Suite
from tests.support.pages.portal_client import PortalClient
from tests.support.postgres import ZONE, raw_connection
from tests.support.tools import find_tool

SAMPLE = re.compile(r"^(\w+)(?:\{(.*)\})? (\S+)$", re.MULTILINE)
SCRAPES = 60
"""The number of scrapes for which a state is assumed to last. They take longer than any alert waits."""


@dataclass(frozen=True)
class Signals:
    """What the operator is told: the failed checks with their messages, the text of the problems, and the alerts.

    ``status`` is None if System status does not open.
    """

    checks: Mapping[str, str]
    status: list[str] | None
    alerts: set[str]


SILENCE = Signals(checks={}, status=[], alerts=set())


def _address(bound: socket.socket) -> str:
    return f"127.0.0.1:{bound.getsockname()[1]}"


class Installation:
    """``processes`` has the APIs, the workers and the gateway. The hub runs in the test's process."""

    def __init__(self, embedded: EmbeddedSuite, postgres: EmbeddedPostgres, folder: Path) -> None:
        self.postgres = postgres
        self.broker = RabbitNode(log=folder / "rabbitmq.log")
        self.http = embedded.client()
        self.databases = {
            service.name: Database(service.settings.database_url.get_secret_value(), zone=ZONE)
            for service in embedded.services
        }
        self.suite = Suite(self.http, embedded.issuer, self._advance)

        self._embedded = embedded
        self._folder = folder
        self._hub = AsyncExitStack()
        self._clock = TestClock(
            [ClockedService(service, self.databases[service.name]) for service in embedded.services]
        )
        self._failures: dict[str, float] = {}

    async def _advance(self, days: int) -> None:
        await self._clock.advance_to(await self._clock.now() + timedelta(days=days))

    async def start(self, stack: AsyncExitStack) -> None:
        await stack.enter_async_context(self.http)
        for database in self.databases.values():
            stack.push_async_callback(database.close)
        for service in self._embedded.services:  # protects the history
            await asyncio.to_thread(migrate, service, self.postgres.url())

        stack.callback(self.broker.stop)
        await asyncio.to_thread(self.broker.start)
        await declare_topology(self.broker.url, SERVICES, bound=SERVICES)

        self._plan_processes(stack)
        stack.push_async_callback(self.processes.stop)
        stack.push_async_callback(self.stop_hub)
        await self.start_hub()
        await self.processes.start()

    def _plan_processes(self, stack: AsyncExitStack) -> None:
        def reserve() -> str:
            return _address(stack.enter_context(reserved_port()))

        self._hub_address = reserve()
        self.processes = Processes(self.broker, self._hub_address)
        self.processes.children += [
            service_process(service, role, reserve(), self.broker.url, self._folder)
            for service in self._embedded.services
            for role in PARTS
        ]
        addresses = {child.name: child.address for child in self.processes.children}
        self._targets = [*addresses.values(), self._hub_address]

        internal = reserve()
        addresses |= dict.fromkeys(("hub", "issuer"), self._hub_address)
        self._peers = PeerSettings(internal_url=f"http://{internal}", peers=addresses)

        public = _address(stack.enter_context(self._embedded.listener))
        folder = stack.enter_context(TemporaryDirectory(prefix="gongyue-gateway-"))
        settings = GatewaySettings(
            listen=public,
            internal_listen=internal,
            resolver="",
            trusted_proxies="",
            temporary_folder=folder,
        )
        file = write_configuration(Path(folder), self._embedded.services, self._peers, settings)
        gateway = nginx(find_tool("nginx").path, file, public, self._folder / "gateway.log")
        self.processes.children.append(gateway)

    async def start_hub(self) -> None:
        await self.stop_hub()
        embedded = self._embedded
        api = httpx.AsyncClient(base_url=self._peers.internal_url, trust_env=False)
        await self._hub.enter_async_context(api)

        trial = embedded.trial_features(self._clock, embedded.issuer.verifier(), api)
        trial = replace(trial, routes=[*embedded.issuer.app().routes, *trial.routes])
        hub = create_hub(embedded.services, peers=self._peers, trial=trial)

        port = int(self._hub_address.rpartition(":")[2])
        listener = self._hub.enter_context(socket.create_server(("127.0.0.1", port)))
        await self._hub.enter_async_context(serving_app(hub, listener))

    async def stop_hub(self) -> None:
        await self._hub.aclose()

    async def execute(self, service: str, statement: str) -> None:
        """Run SQL as PostgreSQL's administrator."""
        async with raw_connection(self.postgres.url(service)) as connection:
            await connection.execute(statement)

    async def gongyue(self, *arguments: str | Path) -> tuple[int, str]:
        settings = {
            "GONGYUE_BROKER_URL": self.broker.url,
            "GONGYUE_GATEWAY_URL": self._embedded.url,
        }
        for service in self._embedded.services:
            settings |= as_environment(service.suite) | as_environment(service.settings)
        return await python_in(ROOT, "-m", "deploy.cli", *arguments, **settings)

    async def signals(self) -> Signals:
        exit_code, output = await self.gongyue("check")
        checks = dict(re.findall(r"^✗ ([\w ]+): (.*)", output, re.MULTILINE))
        assert exit_code == bool(checks), output

        return Signals(checks, await self._system_status(), await self._firing_alerts())

    async def _system_status(self) -> list[str] | None:
        operator = PortalClient(self.suite, "dev:operator", Role.OPERATOR)
        try:
            page = html.fromstring((await operator.get("/en/operator")).text)
        except httpx.HTTPError:
            return None

        if "All services are working normally." in page.text_content():
            return []
        (card,) = page.xpath("//section[.//h2[starts-with(normalize-space(), 'Needs attention')]]")
        return [title.text_content() for title in card.xpath(".//h3")]

    async def _firing_alerts(self) -> set[str]:
        """Return the alerts that fire if the metrics stay as they are, and failures go on as since the last call."""
        series = []
        for target in self._targets:
            for name, labels, value in await _scrape(target):
                key = f'{name}{{job="gongyue",instance="{target}",{labels}}}'
                step = 0.0
                if name == "part_failures_total":
                    step = max(0, value - self._failures.get(key, value))
                    self._failures[key] = value
                series.append({"series": key, "values": f"{value:f}+{step:f}x{SCRAPES}"})
        return await _evaluate(series, self._folder / "alerts_test.yml")


async def _scrape(target: str) -> list[tuple[str, str, float]]:
    try:
        async with httpx.AsyncClient(timeout=30, trust_env=False) as http:
            text = (await http.get(f"http://{target}/metrics")).raise_for_status().text
    except httpx.HTTPError:
        return [("up", "", 0)]

    samples = [(name, labels, float(value)) for name, labels, value in SAMPLE.findall(text)]
    return [("up", "", 1), *(sample for sample in samples if not sample[0].startswith("http_"))]


async def _evaluate(series: list[dict[str, str]], file: Path) -> set[str]:
    """Let promtool expect no alert, and return those that it complains about."""
    expectation = {"expr": 'ALERTS{alertstate="firing"}', "eval_time": f"{SCRAPES // 2}m"}
    test = {"interval": "30s", "input_series": series, "promql_expr_test": [expectation]}
    rules = str(ROOT / "deploy/monitoring/alerts.yml")
    await asyncio.to_thread(
        file.write_text, yaml.safe_dump({"rule_files": [rules], "tests": [test]})
    )

    promtool = await asyncio.create_subprocess_exec(
        find_tool("promtool").path,
        "test",
        "rules",
        file,
        stdout=asyncio.subprocess.PIPE,
        stderr=asyncio.subprocess.STDOUT,
    )
    output = (await promtool.communicate())[0].decode()

    firing = set(re.findall(r'alertname="(\w+)"', output))
    assert bool(promtool.returncode) == bool(firing), output
    return firing


@asynccontextmanager
async def running_installation(
    embedded: EmbeddedSuite, postgres: EmbeddedPostgres, folder: Path
) -> AsyncIterator[Installation]:
    """Run the services of ``embedded``, with their logs in ``folder``."""
    installation = Installation(embedded, postgres, folder)
    async with AsyncExitStack() as stack:
        await installation.start(stack)
        yield installation
