"""The services work through PgBouncer in session mode, with all their timeouts."""

import asyncio
import os
from pathlib import Path
from pwd import getpwuid

import pytest
from sqlalchemy import text
from sqlalchemy.engine import make_url
from sqlalchemy.exc import DBAPIError

from deploy.checks.running import check
from shared.db.database import Database
from shared.db.wakeups import Topic
from tests.support.eventually import eventually
from tests.support.gateway import accepts_connections
from tests.support.ports import free_port
from tests.support.postgres import ZONE
from tests.support.tools import ToolMissing, find_tool

pytestmark = pytest.mark.deploy

CONFIGURATION = """
[databases]
* = host={sockets}
[pgbouncer]
listen_addr = 127.0.0.1
listen_port = {port}
unix_socket_dir =
auth_type = trust
auth_file = {folder}/users.txt
pool_mode = {mode}
default_pool_size = 3
{user}
"""
SETTINGS = text(
    "SELECT pg_backend_pid() AS server, current_setting('statement_timeout') AS statement,"
    " current_setting('lock_timeout') AS lock, current_setting('TimeZone') AS zone,"
    " current_setting('idle_in_transaction_session_timeout') AS idle, current_setting('jit') AS jit"
)


def user_for(sockets):
    """Return PgBouncer's ``user`` setting. It does not run as root, and only PostgreSQL's account can open the
    socket.
    """
    return f"user = {getpwuid(sockets.stat().st_uid).pw_name}" if os.geteuid() == 0 else ""


@pytest.fixture
async def pgbouncer_url(postgres, tmp_path, request):
    """The URL of a new database behind PgBouncer."""
    try:
        program = await asyncio.to_thread(find_tool, "pgbouncer")
    except ToolMissing as missing:
        pytest.skip(str(missing))
    direct, port = make_url(await asyncio.to_thread(postgres.new_database)), free_port()
    sockets = Path(direct.query["host"])
    (tmp_path / "users.txt").write_text(f'"{direct.username}" ""\n')
    file = tmp_path / "pgbouncer.ini"
    file.write_text(
        CONFIGURATION.format(
            mode=getattr(request, "param", "session"),
            sockets=sockets,
            port=port,
            folder=tmp_path,
            user=user_for(sockets),
        )
    )
    process = await asyncio.create_subprocess_exec(
        program.path, "--quiet", file, env=dict(program.environment)
    )
    await eventually(lambda: accepts_connections(port))
    yield f"postgresql+asyncpg://{direct.username}@127.0.0.1:{port}/{direct.database}"
    process.kill()
    await process.wait()


async def test_timeouts_also_apply_on_a_reused_connection(pgbouncer_url):
    servers = []
    for _ in range(2):
        database = Database(pgbouncer_url, zone=ZONE)
        async with database.begin() as tx:
            server, *settings = await tx.row(SETTINGS)
        await database.close()
        assert settings == ["1min", "15s", "UTC", "30s", "off"]
        servers.append(server)
    assert servers[0] == servers[1]


async def nothing_due():
    """Stand in for the next-due query of an idle worker."""


async def test_commit_wakes_another_process(pgbouncer_url):
    answering, relaying = Database(pgbouncer_url, zone=ZONE), Database(pgbouncer_url, zone=ZONE)
    tasks = [
        asyncio.create_task(answering.wakeups.notify_other_processes()),
        asyncio.create_task(relaying.wakeups.listen({Topic.OUTGOING_EVENTS})),
    ]
    relay = relaying.wakeups.alarm(Topic.OUTGOING_EVENTS)

    async with asyncio.timeout(30):
        assert await relay.sleep(nothing_due), "setup: the start of listening wakes the relay"
        async with answering.begin() as tx:
            tx.wakes.add(Topic.OUTGOING_EVENTS)
        assert await relay.sleep(nothing_due), "the commit must wake the relay"

    for task in tasks:
        task.cancel()
    await asyncio.gather(*tasks, return_exceptions=True)
    await answering.close()
    await relaying.close()


async def test_server_that_pgbouncer_cannot_reach_is_an_outage(pgbouncer_url):
    database = Database(pgbouncer_url, zone=ZONE)
    async with database.begin() as tx:
        name = await tx.value(text("SELECT current_database()"))
        await tx.run(text(f"ALTER DATABASE {name} CONNECTION LIMIT 0"))
    with pytest.raises(DBAPIError):
        async with database.read() as db:
            await db.value(text("SELECT pg_terminate_backend(pg_backend_pid())"))
    for outage in (TimeoutError, ConnectionError):  # PgBouncer makes the first connection wait.
        with pytest.raises(outage):
            async with database.read():
                pass
    await database.close()


@pytest.mark.parametrize(
    ("pgbouncer_url", "finding"),
    [
        ("session", "it is empty"),
        ("transaction", "PgBouncer or another pooler in transaction mode"),
    ],
    indirect=["pgbouncer_url"],
)
async def test_check_names_transaction_mode(pgbouncer_url, finding, postgres, monkeypatch):
    for name in ("MEMBERSHIP", "AMENDMENTS", "NOTIFICATIONS"):
        monkeypatch.setenv(f"{name}_DATABASE_URL", postgres.server.url())
    monkeypatch.setenv("CASES_DATABASE_URL", pgbouncer_url)
    monkeypatch.setenv("GONGYUE_BROKER_URL", "")
    monkeypatch.setenv("GONGYUE_JWKS_URL", f"http://127.0.0.1:{free_port()}/keys")

    messages = {name: message for name, _, message in await check()}
    assert finding in messages["database of cases"]
