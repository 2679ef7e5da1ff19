"""The RabbitMQ problems that ``gongyue check`` reports for running services, and their fix by ``gongyue topology``."""

import asyncio
import re
from collections.abc import AsyncIterator, Iterator
from functools import partial
from urllib.parse import urlsplit

import httpx
import pytest
from typer.testing import CliRunner

from deploy.cli import app as commands
from deploy.docker.broker_users import topics_of
from deploy.trial.broker import RabbitNode
from services.notifications.service import notifications
from services.notifications.settings import NotificationsSettings
from shared import workers
from shared.messaging.rabbit import RabbitBus
from shared.service.background import ALL_PARTS, ServicePart
from tests.support.deployment.topologies import SERVICES
from tests.support.eventually import eventually
from tests.support.messaging.broker_topology import fresh_topology
from tests.support.office import migrated_service
from tests.support.ports import free_port
from tests.support.postgres import TestPostgres
from tests.support.suite import RunningApp, running

pytestmark = [pytest.mark.slow, pytest.mark.rabbit]

RIGHTS = "/api/topic-permissions/%2F/notifications"
UNREACHABLE_JWKS_URL = f"http://127.0.0.1:{free_port()}/keys"


def management_url(node):
    return f"http://guest:guest@127.0.0.1:{node.management_port}"


@pytest.fixture(scope="module")
def node() -> Iterator[RabbitNode]:
    """A RabbitMQ node with the management API enabled."""
    with RabbitNode(management=True) as node:
        yield node


@pytest.fixture
async def worker(
    node: RabbitNode, postgres: TestPostgres, monkeypatch: pytest.MonkeyPatch
) -> AsyncIterator[RunningApp]:
    """The notifications worker, started with outdated broker permissions that omit one event type."""
    monkeypatch.setattr(workers, "FAILING_AFTER_SECONDS", 1.0)
    monkeypatch.setattr(workers, "MAX_PAUSE_SECONDS", 0.5)
    monkeypatch.setenv("GONGYUE_BROKER_URL", node.url)
    monkeypatch.setenv("GONGYUE_BROKER_MANAGEMENT_URL", management_url(node))
    monkeypatch.setenv("GONGYUE_JWKS_URL", UNREACHABLE_JWKS_URL)
    service = await migrated_service(postgres, notifications, NotificationsSettings)
    for name in SERVICES:
        url = service.settings.database_url if name == service.name else None
        nothing = postgres.server.url("nothing")
        monkeypatch.setenv(
            f"{name.upper()}_DATABASE_URL", url.get_secret_value() if url else nothing
        )
        monkeypatch.setenv(f"{name.upper()}_BROKER_PASSWORD", name)
    await fresh_topology(node.url, SERVICES)
    await run("topology")
    pattern = topics_of("notifications")["read"]
    before = {
        **topics_of("notifications"),
        "read": re.sub(r"membership\\.member\\.[^|]+\|", "", pattern),
    }
    assert before["read"] != pattern
    async with httpx.AsyncClient(base_url=management_url(node), trust_env=False) as http:
        (await http.put(RIGHTS, json=before)).raise_for_status()
    bus = RabbitBus(f"amqp://notifications:notifications@127.0.0.1:{urlsplit(node.url).port}/")
    async with running(service, bus, parts=ALL_PARTS - {ServicePart.API}) as app:
        yield app
    await bus.close()


async def run(*arguments: str) -> dict[str, str]:
    """Run a ``gongyue`` command and return the messages of the failed checks, by check name."""
    result = await asyncio.to_thread(CliRunner().invoke, commands, arguments)
    assert result.exit_code in (0, 1), result.output
    return dict(re.findall(r"^✗ ([\w ]+): (.*)", result.output, re.M))


@pytest.mark.deploy
async def test_missing_broker_permissions_are_reported_until_topology_fixes_them(
    worker: RunningApp,
) -> None:
    async def says(status: int) -> bool:
        return (await worker.http.get("/readyz")).status_code == status

    async def has_failing_consumer() -> bool:
        metrics = (await worker.http.get("/metrics")).text
        failures = re.findall(r'^part_failures_total{part="(.+)",.+} (.+)$', metrics, re.M)
        return [part for part, count in failures if float(count)] == ["consumer"]

    await eventually(has_failing_consumer)
    assert await says(503)
    found = await run("check")
    assert "nobody takes the events for notifications" in found["broker"]
    assert found["broker users"].startswith("notifications may not do all")
    await run("topology")
    await eventually(partial(says, 200))
    assert not {"broker", "broker users", "broker nodes"} & (await run("check")).keys()


@pytest.mark.soak  # a second node is slow to start
async def test_check_reports_a_new_node_without_queue_replicas(
    node: RabbitNode, worker: RunningApp
) -> None:
    with RabbitNode(joins=node) as second:
        grow = f"rabbitmq-queues grow {second.name} all"
        assert (await run("check"))["broker nodes"].endswith(f"run {grow}")
        await asyncio.to_thread(node.control, *grow.split())

        async def has_replicas() -> bool:
            return "broker nodes" not in await run("check")

        await eventually(has_replicas)  # The management API lags by a few seconds.


@pytest.mark.deploy
def test_topology_creates_a_missing_virtual_host_or_names_it(node: RabbitNode) -> None:
    settings = {f"{name.upper()}_BROKER_PASSWORD": "secret" for name in SERVICES}
    settings["GONGYUE_BROKER_URL"] = f"{node.url}association"

    refused = CliRunner().invoke(commands, ["topology"], env=settings)
    assert "RabbitMQ has no virtual host association" in refused.output
    assert "docker" not in refused.output

    created = CliRunner().invoke(
        commands, ["topology", "--management", management_url(node)], env=settings
    )
    assert created.exit_code == 0, created.output
