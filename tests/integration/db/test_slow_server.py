"""A large COPY survives a server that stops reading, and ends with an error if the server is gone."""

import asyncio
import os
import signal
import sys

import pytest

from deploy.postgres.server import EmbeddedPostgres
from shared.db import connections
from shared.db.database import Database
from tests.support.postgres import ZONE

pytestmark = [pytest.mark.slow, pytest.mark.skipif(sys.platform != "linux", reason="TCP options")]

ROWS = 40
STALL_SECONDS = 4


@pytest.fixture(scope="module")
def url():
    with EmbeddedPostgres(durable=False, tcp=True) as postgres:
        yield postgres.tcp_url()


@pytest.fixture
async def connection(url, monkeypatch):
    monkeypatch.setitem(connections.TCP_OPTIONS, "TCP_USER_TIMEOUT", 1000)
    connection = await connections.connect(url)
    await connection.execute("CREATE TEMPORARY TABLE lines (line text)")
    yield connection
    connection.terminate()


async def copy_while_stalled(connection, url, then):
    """Copy more than the buffers hold. The server's process stops at the start, and ``then`` is called a while later."""

    async def rows():
        os.kill(connection.get_server_pid(), signal.SIGSTOP)
        for _ in range(ROWS):
            yield b"x" * 2**20 + b"\n"

    async def copy():
        await connection.copy_to_table("lines", source=rows())

    pid = connection.get_server_pid()
    sending = asyncio.create_task(connections.send_patiently(connection, url, copy()))
    try:
        await asyncio.sleep(STALL_SECONDS)
        await then(pid)
        await sending
    finally:
        os.kill(pid, signal.SIGCONT)


async def test_a_server_that_stops_reading_for_a_while_gets_all_rows(connection, url):
    async def resume(pid):
        os.kill(pid, signal.SIGCONT)

    await copy_while_stalled(connection, url, resume)

    assert await connection.fetchval("SELECT count(*) FROM lines") == ROWS


async def test_the_copy_fails_when_the_watching_connection_ends(connection, url):
    async def end_other_connections(pid):
        other = await connections.connect(url)
        await other.execute(
            "SELECT pg_terminate_backend(pid) FROM pg_stat_activity"
            " WHERE backend_type = 'client backend' AND pid NOT IN ($1, pg_backend_pid())",
            pid,
        )
        await other.close()

    with pytest.raises(ConnectionError):
        await copy_while_stalled(connection, url, end_other_connections)


async def test_the_server_ends_a_silent_services_connection_within_a_minute(url):
    names = ("tcp_keepalives_idle", "tcp_keepalives_interval", "tcp_keepalives_count")
    database = Database(url, zone=ZONE)
    async with database.read() as db:
        idle, interval, count = [int(await db.value(f"SHOW {name}")) for name in names]
    await database.close()

    assert idle + interval * count <= 60
