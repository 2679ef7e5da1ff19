"""The cases and notifications services, each with an API process and a worker, as in ``docker-compose.yml``.

The other two services take no part in publishing a result.
"""

import asyncio
import tempfile
from collections.abc import AsyncIterator, Mapping, Sequence
from contextlib import AsyncExitStack, asynccontextmanager
from dataclasses import dataclass
from datetime import UTC, date, datetime
from pathlib import Path

import asyncpg
import httpx
from sqlalchemy import make_url

from deploy.demo.caller import Caller
from services.cases.service import cases
from services.cases.settings import CasesSettings
from services.cases.violations.domain import Version
from services.cases.violations.store import save_version_copy
from services.notifications.encryption import Keyring
from services.notifications.service import notifications
from services.notifications.settings import NotificationsSettings
from shared.db.database import Database
from shared.kernel.actor import Role
from shared.mail_pool import DEFAULT_CONNECTIONS
from shared.service.declaration import Service
from tests.bench.mail_server import mail_server
from tests.bench.main_job.members import Member, add_endpoints, fill_rosters
from tests.bench.servers import Servers, open_database
from tests.bench.sink import Sink, running_sink
from tests.support.cases.office import PROVISIONS
from tests.support.deployment.topologies import ServiceProcess, serving_jwks
from tests.support.messaging.broker_topology import fresh_topology
from tests.support.office import migrated_service
from tests.support.postgres import raw_connection
from tests.support.start_time import DEFAULT_START
from tests.support.suite import issuer, token
from tests.support.tools import find_tool

KEYS = "01" * 32
PARTS = {"API": "api", "worker": "relay,consumer,timers,workers"}
SENDING_WORKER = "notifications worker"


@dataclass(frozen=True, slots=True)
class MailLink:
    """The way to the mail server: the seconds for each round trip, and ``NOTIFICATIONS_SMTP_CONNECTIONS``."""

    round_trip: float = 0
    connections: int = DEFAULT_CONNECTIONS


LOCAL = MailLink()


@dataclass(frozen=True, slots=True, kw_only=True)
class Installation:
    """The running services and receivers. ``database`` and ``observer`` connect to the notifications database."""

    members: Sequence[Member]
    processes: Mapping[str, ServiceProcess]
    cases_api: httpx.AsyncClient
    notifications_api: httpx.AsyncClient
    database: Database
    observer: asyncpg.Connection
    sink: Sink
    mail_log: Path

    def case_officer(self, name: str) -> Caller:
        return Caller(self.cases_api, token(name, Role.CASE_OFFICER))


@asynccontextmanager
async def running_installation(
    servers: Servers, members: Sequence[Member], link: MailLink
) -> AsyncIterator[Installation]:
    """Run both services with new databases until the block ends."""
    async with AsyncExitStack() as stack:
        enter = stack.enter_async_context
        mail_log = Path(stack.enter_context(tempfile.TemporaryDirectory())) / "mail"
        smtp_url = await enter(mail_server(delay=0, log=mail_log, round_trip=link.round_trip))
        sink = await enter(running_sink(find_tool("nginx")))

        publisher = await migrated_service(servers.postgres, cases, CasesSettings)
        subscriber = await migrated_service(servers.postgres, notifications, NotificationsSettings)
        cases_database = await enter(_temporary_database(servers, publisher))
        database = await enter(_temporary_database(servers, subscriber))
        services = [publisher, subscriber]

        await _set_working_morning(services)
        await fill_rosters([cases_database, database], members)
        await add_endpoints(database, Keyring.parse(KEYS), members, f"http://127.0.0.1:{sink.port}")
        async with cases_database.begin() as tx:
            await save_version_copy(tx, Version(1, date(2020, 1, 1), PROVISIONS))
        await _vacuum(services)

        processes = await enter(_running_processes(servers, services, smtp_url, link.connections))
        yield Installation(
            members=members,
            processes=processes,
            cases_api=await enter(_client_of(processes["cases API"])),
            notifications_api=await enter(_client_of(processes["notifications API"])),
            database=database,
            observer=await enter(raw_connection(_database_url(subscriber))),
            sink=sink,
            mail_log=mail_log,
        )


@asynccontextmanager
async def _temporary_database(servers: Servers, service: Service) -> AsyncIterator[Database]:
    """Open the service's database, and drop it afterwards, so that the next run does not pay for its autovacuum."""
    url = _database_url(service)
    database = open_database(url)
    try:
        yield database
    finally:
        await database.close()
        await asyncio.to_thread(servers.postgres.server.drop_databases, [make_url(url).database])


async def _set_working_morning(services: Sequence[Service]) -> None:
    """Set the test clock, because results are e-mailed only in office hours."""
    advance = DEFAULT_START - datetime.now(UTC)  # noqa: TID251 - the test clock is relative to system time
    for service in services:
        async with raw_connection(_database_url(service)) as connection:
            await connection.execute("INSERT INTO test_clock (advance) VALUES ($1)", advance)


async def _vacuum(services: Sequence[Service]) -> None:
    """Vacuum the new data, which autovacuum would otherwise do during the measurement."""
    for service in services:
        async with raw_connection(_database_url(service)) as connection:
            await connection.execute("VACUUM ANALYZE")


@asynccontextmanager
async def _running_processes(
    servers: Servers, services: Sequence[Service], smtp_url: str, connections: int
) -> AsyncIterator[Mapping[str, ServiceProcess]]:
    settings = {
        "GONGYUE_SUBJECT_CLAIM": "email",
        "NOTIFICATIONS_SMTP_URL": smtp_url,
        "NOTIFICATIONS_SMTP_CONNECTIONS": str(connections),
        "NOTIFICATIONS_MAIL_FROM": "office@association.example",
        "NOTIFICATIONS_WEBHOOK_KEYS": KEYS,
    }
    await fresh_topology(servers.broker, [service.name for service in services])

    async with serving_jwks(issuer) as jwks_url, AsyncExitStack() as stack:
        processes = {}
        for service in services:
            for role, parts in PARTS.items():
                process = ServiceProcess(
                    service, jwks_url, servers.broker, "--parts", parts, settings=settings
                )
                stack.push_async_exit(process)
                processes[f"{service.name} {role}"] = process

        await asyncio.gather(*(process.start() for process in processes.values()))
        yield processes


def _client_of(process: ServiceProcess) -> httpx.AsyncClient:
    return httpx.AsyncClient(
        base_url=f"http://127.0.0.1:{process.port}", timeout=60, trust_env=False
    )


def _database_url(service: Service) -> str:
    return service.settings.database_url.get_secret_value()
