"""``gongyue check``, against real servers."""

import asyncio
import re
from collections.abc import AsyncIterator

import aio_pika
import pytest
from sqlalchemy import text
from typer.testing import CliRunner, Result

from deploy.checks.running import warnings
from deploy.cli import app
from deploy.demo.member_list import invented_member_list
from deploy.issuer import DevelopmentIssuer
from deploy.service_definitions import services
from deploy.trial.broker import RabbitNode
from services.membership.register.errors import AlreadyMember
from services.notifications.encryption import Keyring
from services.notifications.settings import NotificationsSettings
from shared.contracts.base import Event, envelope
from shared.databases import migrate
from shared.db.database import Database
from shared.db.transaction import Transaction
from shared.kernel.actor import Role
from shared.kernel.ids import new_id
from shared.messaging.handler import each
from shared.messaging.memory import MemoryBus
from shared.messaging.rabbit import queue_name
from shared.service.app import db_application_name
from shared.service.background import ServicePart
from tests.support.deployment.topologies import ISSUER, serving_jwks
from tests.support.eventually import eventually
from tests.support.messaging.broker_topology import fresh_topology
from tests.support.messaging.event_pipeline import consume_events
from tests.support.messaging.events import an_event
from tests.support.notifications.endpoints import create_endpoints
from tests.support.notifications.mailbox import Mailbox, mailbox
from tests.support.ports import free_port
from tests.support.postgres import ZONE, TestPostgres, raw_connection
from tests.support.suite import running

OLD, NEW = "1a" * 32, "2b" * 32
NAMES = ("membership", "cases", "amendments", "notifications")

pytestmark = [pytest.mark.deploy, pytest.mark.rabbit]


@pytest.fixture
async def deployment(
    postgres: TestPostgres, rabbit: RabbitNode, monkeypatch: pytest.MonkeyPatch
) -> AsyncIterator[Mailbox]:
    """Configure a complete deployment with no running services, and yield its mail server."""
    for name in NAMES:
        url = await asyncio.to_thread(postgres.empty_database)
        monkeypatch.setenv(f"{name.upper()}_DATABASE_URL", url)
    monkeypatch.setenv("GONGYUE_BROKER_URL", rabbit.url)
    monkeypatch.setenv("NOTIFICATIONS_MAIL_FROM", "Association <notices@office.example>")
    issuer = DevelopmentIssuer(None, issuer=ISSUER, environment="development")
    async with serving_jwks(issuer) as keys, mailbox() as box:
        monkeypatch.setenv("GONGYUE_JWKS_URL", keys)
        monkeypatch.setenv("NOTIFICATIONS_SMTP_URL", box.url)
        administrator = postgres.server.url().replace("+asyncpg", "")
        for service in services():
            await asyncio.to_thread(migrate, service, administrator)
        await fresh_topology(rabbit.url, NAMES)
        yield box


async def check() -> Result:
    return await asyncio.to_thread(CliRunner().invoke, app, ["check"])


async def test_a_complete_deployment_passes(deployment: Mailbox) -> None:
    result = await check()
    assert "✗" not in result.output
    assert result.output.count("✓") == 13
    assert result.exit_code == 0
    assert deployment.received == []


async def test_another_installation_on_the_same_server_does_not_count_as_running(
    deployment: Mailbox, postgres: TestPostgres
) -> None:
    other = Database(
        await asyncio.to_thread(postgres.new_database),
        zone=ZONE,
        application=db_application_name("membership"),
    )
    async with other.begin():
        result = await check()
    await other.close()
    assert result.exit_code == 0, result.output


async def test_stalled_background_parts_are_reported_only_while_their_service_runs(
    deployment: Mailbox,
) -> None:
    async with running(services()[0], MemoryBus(), parts={ServicePart.API}) as membership:
        registrar = membership.as_("officer", Role.REGISTRAR)
        csv = {"Content-Type": "text/csv"}
        await registrar.post(
            "/v1/imports", expect=202, content=invented_member_list(2), headers=csv
        )
        # An import and an event have waited for an hour, because only the API runs.
        async with membership.database.begin() as tx:
            await tx.publish(an_event())
            for table, column in (("imports", "created_at"), ("outgoing_events", "recorded_at")):
                await tx.run(text(f"UPDATE {table} SET {column} = {column} - interval '1 hour'"))

        found = (await check()).output
        assert "✗ background parts: relay of membership, timer run_imports of member" in found
        assert "✗ broker: nobody takes the events for membership." in found

    async def passes() -> bool:
        return (await check()).exit_code == 0

    await eventually(passes)


async def test_a_worker_without_a_heartbeat_is_reported_until_it_runs(deployment: Mailbox) -> None:
    service = services()[0]

    async def is_reported() -> bool:
        return bool(re.search("✗ workers: .*membership", (await check()).output))

    async with running(service, MemoryBus(), parts={ServicePart.API}) as api:
        async with api.database.begin() as tx:
            await tx.run("INSERT INTO heartbeats VALUES ('relay', now() - interval '1 minute')")
        assert await is_reported()
        async with running(service, MemoryBus(), parts={ServicePart.RELAY}):
            assert not await is_reported()


async def test_stopped_services_are_reported_once_they_have_run(deployment: Mailbox) -> None:
    url = services()[0].settings.database_url.get_secret_value()
    async with raw_connection(url) as connection:
        await connection.execute(
            "INSERT INTO heartbeats VALUES ('relay', now() - interval '1 hour')"
        )

    result = await check()

    assert "✗ workers: no heartbeat from membership" in result.output
    assert result.exit_code == 1


async def test_a_broker_that_refuses_the_user_gets_advice(
    deployment: Mailbox, rabbit: RabbitNode, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("GONGYUE_BROKER_URL", f"amqp://unknown:unknown@{rabbit.address}/")

    assert re.search("✗ broker: .*lost its data.*run gongyue topology", (await check()).output)


async def test_development_mode_at_an_https_address_is_a_warning(
    deployment: Mailbox, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("GONGYUE_PUBLIC_URL", "https://gongyue.association.cn")
    result = await check()
    assert "! warning: GONGYUE_PUBLIC_URL is an HTTPS address" in result.output
    assert "No database URL" not in result.output
    assert result.exit_code == 0


def test_a_check_without_settings_says_that_it_uses_the_defaults(monkeypatch) -> None:
    for service in services():
        monkeypatch.delenv(f"{service.name.upper()}_DATABASE_URL", raising=False)
    assert any("No database URL is set" in warning for warning in warnings())


async def test_rejected_event_is_reported(deployment: Mailbox) -> None:
    service = services()[0]
    async with running(service, MemoryBus(), parts={ServicePart.API}) as membership:
        async with membership.database.begin() as tx:
            event = envelope(an_event(), id=new_id("evt"), sequence=1, time=tx.now)
        await consume_events(
            membership.database, {type(an_event()): [each(failing_handler)]}, [event]
        )
        assert "✗ events: 1 refused in membership." in (await check()).output


async def failing_handler(_tx: Transaction, _event: Event) -> None:
    raise AlreadyMember


async def test_all_problems_are_reported_in_one_run(
    deployment: Mailbox, postgres: TestPostgres, rabbit: RabbitNode, monkeypatch: pytest.MonkeyPatch
) -> None:
    deployment.refusals["notices@office.example"] = "550 5.7.1 sender not allowed"
    monkeypatch.setenv("GONGYUE_ENVIRONMENT", "production")
    monkeypatch.setenv("GONGYUE_TOKEN_SECONDS", "1")
    monkeypatch.setenv("GONGYUE_JWKS_URL", f"http://127.0.0.1:{free_port()}/keys")
    monkeypatch.setenv("CASES_DATABASE_URL", postgres.empty_database())
    monkeypatch.setenv("AMENDMENTS_DATABASE_URL", postgres.server.url("nothing"))
    async with await aio_pika.connect(rabbit.url) as connection:
        await (await connection.channel()).queue_delete(queue_name("cases"))

    result = await check()

    problems = dict(re.findall(r"^✗ ([\w ]+): (.*)", result.output, re.M))
    for name in (
        "GONGYUE_TOKEN_SECONDS",
        "GONGYUE_ISSUER",
        "CASES_RECEIPT_KEY",
        "NOTIFICATIONS_WEBHOOK_KEYS",
    ):
        assert name in problems["settings"]
    assert "run gongyue migrate" in problems["database of cases"]
    assert "does not exist" in problems["database of amendments"]
    assert "cases.events.v1" in problems["broker"]
    assert "sender not allowed" in problems["mail server"]
    assert problems.keys() == {
        "settings",
        "issuer",
        "broker",
        "mail server",
        "database of cases",
        "database of amendments",
    }
    assert result.exit_code == 1


@pytest.mark.parametrize(
    ("keys", "text"),
    [
        (OLD, "✓ webhook keys: the first is enough"),
        (f"{NEW},{OLD}", "✓ webhook keys: 1 webhook secrets still need a former key"),
        (NEW, "✗ webhook keys: they open all but 1 webhook secrets: add the former key"),
    ],
)
@pytest.mark.usefixtures("deployment")
async def test_check_reports_whether_an_old_webhook_key_is_still_needed(
    monkeypatch: pytest.MonkeyPatch, keys: str, text: str
) -> None:
    monkeypatch.setenv("NOTIFICATIONS_WEBHOOK_KEYS", keys)
    url = NotificationsSettings().database_url.get_secret_value()
    database = Database(url, zone=ZONE)
    await create_endpoints(database, Keyring.parse(OLD), {"mem_1": "https://hooks.unit.example/"})
    await database.close()
    assert text in (await check()).output
