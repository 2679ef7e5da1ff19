"""A service runs and migrates with only its own settings."""

import asyncio
import secrets
import signal
import sys
from typing import NamedTuple

import httpx
import pytest

from deploy.issuer import create_issuer
from services.amendments.settings import AmendmentsSettings
from shared.db.connections import connect
from shared.db.database import Database
from tests.architecture.source_code import ROOT
from tests.support.eventually import eventually
from tests.support.ports import free_port
from tests.support.postgres import ZONE

PRODUCTION = {
    "GONGYUE_ENVIRONMENT": "production",
    "GONGYUE_PUBLIC_URL": "https://gongyue.association.cn",
    "GONGYUE_OFFICERS": "li@association.cn secretary",
}


@pytest.mark.parametrize("scheme", ["postgresql", "postgres", "postgresql+asyncpg"])
async def test_a_url_is_accepted_as_providers_write_it(postgres, scheme):
    url = f"{postgres.server.url().replace('postgresql+asyncpg', scheme)}&sslmode=disable"
    accepted = AmendmentsSettings(database_url=url).database_url.get_secret_value()
    database = Database(accepted, zone=ZONE)
    raw = await connect(accepted)
    async with database.read() as db:
        assert await db.value("SELECT 1") == await raw.fetchval("SELECT 1") == 1
    await raw.close()
    await database.close()


def test_an_option_that_the_driver_lacks_is_named():
    with pytest.raises(ValueError, match="Remove channel_binding "):
        AmendmentsSettings(database_url="postgres://a@b/c?sslmode=require&channel_binding=require")


async def test_a_url_that_requires_tls_never_connects_without_it():
    async def refuse_tls(reader, writer):
        received.append(await reader.read(8))
        writer.write(b"N")
        writer.close()

    received = []
    async with await asyncio.start_server(refuse_tls, "127.0.0.1", 0) as server:
        port = server.sockets[0].getsockname()[1]
        database = Database(f"postgres://a:b@127.0.0.1:{port}/c?sslmode=require", zone=ZONE)
        with pytest.raises(ConnectionError, match="rejected SSL upgrade"):
            async with database.read():
                pass
        await database.close()
    assert len(received) == 1


async def test_the_sign_in_service_answers_probes():
    app = create_issuer(None, "https://issuer.test", "development")
    async with httpx.AsyncClient(transport=httpx.ASGITransport(app), base_url="http://x") as http:
        for path in ("/livez", "/readyz", "/metrics"):
            assert (await http.get(path)).status_code == 200


async def amendments(*arguments, **environment):
    return await asyncio.create_subprocess_exec(
        *(sys.executable, "-m", "services.amendments", *arguments),
        env=environment,
        cwd=ROOT,
        stderr=asyncio.subprocess.PIPE,
    )


class Worker(NamedTuple):
    process: asyncio.subprocess.Process
    http: httpx.AsyncClient
    database_settings: dict[str, str]


async def is_unready_with(http, **expected):
    try:
        response = await http.get("/readyz")
    except httpx.TransportError:
        return False
    state = response.json()["services"]["amendments"]
    return response.status_code == 503 and expected.items() <= state.items()


@pytest.fixture
async def worker(postgres):
    """A running worker that has found its database missing. Its broker is unreachable."""
    name, port = f"alone_{secrets.token_hex(4)}", free_port()
    own = {"AMENDMENTS_DATABASE_URL": postgres.server.url(name, name)}
    no_broker = {"GONGYUE_BROKER_URL": f"amqp://a:b@127.0.0.1:{free_port()}/"}
    options = ("--port", str(port), "--parts", "relay,consumer,timers")
    process = await amendments(*options, **own, **PRODUCTION, **no_broker)
    http = httpx.AsyncClient(base_url=f"http://127.0.0.1:{port}", trust_env=False)

    try:
        await eventually(lambda: is_unready_with(http, database="unavailable"), within=120)
        yield Worker(process, http, own)
    finally:
        process.send_signal(signal.SIGTERM)
        await process.communicate()
        await http.aclose()
        await asyncio.to_thread(postgres.server.drop_databases, [name])


async def migrate(worker, postgres):
    """Run ``--migrate`` with only the URLs of the worker's database and of the administrator."""
    administrator = {"GONGYUE_DATABASE_ADMINISTRATOR_URL": postgres.server.url()}
    migration = await amendments("--migrate", **worker.database_settings, **administrator)
    _, errors = await migration.communicate()
    assert migration.returncode == 0, errors


async def is_waiting_only_for_the_broker(worker):
    return await is_unready_with(worker.http, migrations="ok", parts="disconnected")


@pytest.mark.deploy
async def test_a_service_without_its_database_stays_alive_and_says_that_it_waits(worker):
    assert (await worker.http.get("/livez")).status_code == 200
    assert (await worker.http.get("/v1/rulebook")).json()["code"] == "unavailable"
    assert b"waiting_for_database" in await worker.process.stderr.readline()


@pytest.mark.deploy
async def test_after_its_migration_a_running_service_waits_only_for_the_broker(worker, postgres):
    await migrate(worker, postgres)

    await eventually(lambda: is_waiting_only_for_the_broker(worker), within=120)


@pytest.mark.deploy
async def test_the_migration_of_one_service_protects_its_history_tables(worker, postgres):
    await migrate(worker, postgres)
    await eventually(lambda: is_waiting_only_for_the_broker(worker), within=120)

    metrics = (await worker.http.get("/metrics")).text

    assert 'history_unprotected{service="amendments"} 0.0' in metrics
