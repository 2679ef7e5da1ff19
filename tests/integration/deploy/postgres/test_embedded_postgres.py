"""The embedded PostgreSQL server, with real processes and real crashes."""

import os
import signal
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from tempfile import TemporaryDirectory, gettempdir
from urllib.parse import parse_qs, urlsplit

import pytest
from sqlalchemy import text
from sqlalchemy.ext.asyncio import create_async_engine

from deploy.postgres.binaries import installations
from deploy.postgres.data_folder import PostgresUnavailable
from deploy.postgres.server import EmbeddedPostgres

pytestmark = pytest.mark.deploy

OTHER_PROCESS = """
import sys
from pathlib import Path
from deploy.postgres.server import EmbeddedPostgres
server = EmbeddedPostgres(Path(sys.argv[1]) if len(sys.argv) > 1 else None, durable=False)
server.start()
print(server.url(), flush=True)
sys.stdin.readline()
server.stop()
"""


@pytest.fixture
def data(tmp_path: Path) -> Iterator[Path]:
    data = tmp_path / "data"
    yield data
    if data.is_symlink():  # the files are in another folder if the test runs as root
        subprocess.run(["rm", "-rf", data.resolve()], check=True)


@pytest.fixture
def long_path() -> Iterator[Path]:
    """A path that is too long for a socket, in a folder that every user can enter."""
    with TemporaryDirectory() as folder:
        Path(folder).chmod(0o711)
        yield Path(folder, "x" * 120)


@pytest.fixture
def start_in_subprocess() -> Iterator[Callable[..., tuple[subprocess.Popen[str], str]]]:
    """A function that starts a server in another process and returns the process and the server's URL."""
    processes = []

    def start(*arguments: str | Path) -> tuple[subprocess.Popen[str], str]:
        process = subprocess.Popen(
            [sys.executable, "-c", OTHER_PROCESS, *arguments],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            text=True,
            env={"PYTHONPATH": os.pathsep.join(sys.path), "TMPDIR": gettempdir()},
        )
        processes.append(process)
        assert process.stdout is not None
        return process, process.stdout.readline().strip()

    yield start
    for process in processes:
        process.communicate()


async def run_sql(url: str, *statements: str) -> object:
    engine = create_async_engine(url)
    try:
        async with engine.begin() as connection:
            for statement in statements:
                result = await connection.execute(text(statement))
            return result.scalar() if result.returns_rows else None
    finally:
        await engine.dispose()


def socket_folder(url: str) -> Path:
    return Path(parse_qs(urlsplit(url).query)["host"][0])


def modes(path: Path) -> dict[Path, tuple[int, int, int]]:
    stats = {folder: folder.stat() for folder in (path, *path.parents) if folder.exists()}
    return {folder: (s.st_mode, s.st_uid, s.st_gid) for folder, s in stats.items()}


def eventually(condition: Callable[[], bool], seconds: float = 20) -> bool:
    deadline = time.monotonic() + seconds
    while not condition() and time.monotonic() < deadline:
        time.sleep(0.02)
    return condition()


async def test_temporary_server_works_and_leaves_no_files() -> None:
    with EmbeddedPostgres(durable=False) as server:
        server.create_database('od"d', owner="Some Role")
        url = server.url('od"d', "Some Role")
        assert await run_sql(url, "SELECT current_user || ' of ' || current_database()") == (
            'Some Role of od"d'
        )
        assert str(await run_sql(url, "SHOW server_version")).startswith(f"{max(installations())}.")
        assert await run_sql(url, "SELECT lower('ÄÉ') || current_setting('timezone')") == "äéUTC"
        assert await run_sql(url, "SHOW listen_addresses") == ""
        folder = socket_folder(url)
        assert folder.stat().st_mode & 0o777 == 0o700
        assert len(str(folder / ".s.PGSQL.5432")) < 100
    assert not folder.parent.exists()


async def test_databases_can_be_cloned_and_dropped_repeatedly() -> None:
    with EmbeddedPostgres(durable=False) as server:
        server.create_database("template", owner="a")
        await run_sql(server.url("template", "a"), "CREATE TABLE t AS SELECT 7 AS x")
        for _ in range(2):
            server.create_database("copy", owner="b", template="template")
        assert await run_sql(server.url("copy"), "SELECT x FROM t") == 7
        for _ in range(2):
            server.drop_databases(["copy", "nowhere"])
        count = "SELECT count(*) FROM pg_database WHERE datname = 'copy'"
        assert await run_sql(server.url(), count) == 0
        with pytest.raises(PostgresUnavailable, match="nowhere"):
            server.create_database("copy", owner="b", template="nowhere")


async def test_tcp_connection_needs_the_password() -> None:
    with EmbeddedPostgres(durable=False, tcp=True) as server:
        server.create_database("mine", owner="me")
        url = server.tcp_url("mine", "me")
        assert await run_sql(url, "SELECT host(inet_server_addr())") == "127.0.0.1"
        password = urlsplit(url).password
        assert password
        with pytest.raises(Exception, match="password authentication failed"):
            await run_sql(url.replace(password, "guess"), "SELECT 1")


async def test_data_survives_a_stop_and_a_crash(data: Path) -> None:
    server = EmbeddedPostgres(data)
    with server:
        await run_sql(server.url(), "CREATE TABLE t (x int)", "INSERT INTO t VALUES (1)")
    with server:
        await run_sql(server.url(), "INSERT INTO t VALUES (2)")
        server.kill()
        with pytest.raises(OSError):  # noqa: PT011 - refused, or the socket is gone
            await run_sql(server.url(), "SELECT 1")
        server.start()
        assert await run_sql(server.url(), "SELECT sum(x) FROM t") == 3


async def test_long_data_path_gets_a_short_socket_path(long_path: Path) -> None:
    with EmbeddedPostgres(long_path, durable=False) as server:
        assert (long_path / "pgdata").is_dir()
        folder = socket_folder(server.url())
        assert len(str(folder / ".s.PGSQL.5432")) < 100
        assert await run_sql(server.url(), "SELECT 1") == 1
    assert not folder.parent.joinpath("s").exists()


async def test_server_does_not_change_permissions_of_other_folders(data: Path) -> None:
    around = (
        max(installations().items())[1] / "bin" / "postgres",
        Path("/var/lib/gongyue") if os.geteuid() == 0 else Path(gettempdir()),
        data.parent,
    )
    before = [modes(path) for path in around]
    for server in (EmbeddedPostgres(durable=False), EmbeddedPostgres(data, durable=False)):
        with server:
            during = [modes(path) for path in around]
        after = [modes(path) for path in around]
        for known, then, now in zip(before, during, after, strict=True):
            assert known.items() <= then.items()
            assert known.items() <= now.items()


async def test_data_folder_in_use_is_refused_with_its_process_id(
    data: Path, start_in_subprocess: Callable[..., tuple[subprocess.Popen[str], str]]
) -> None:
    process, url = start_in_subprocess(data)
    with pytest.raises(PostgresUnavailable, match=f"{data} is in use by process {process.pid}"):
        EmbeddedPostgres(data).start()
    assert await run_sql(url, "SELECT 1") == 1


async def test_server_of_a_killed_process_is_replaced(
    data: Path, start_in_subprocess: Callable[..., tuple[subprocess.Popen[str], str]]
) -> None:
    process, url = start_in_subprocess(data)
    await run_sql(url, "CREATE TABLE t AS SELECT 7 AS x")
    orphan = await run_sql(url, "SELECT pg_read_file('postmaster.pid')")
    process.send_signal(signal.SIGKILL)
    process.wait()
    with EmbeddedPostgres(data, durable=False) as server:
        assert await run_sql(server.url(), "SELECT x FROM t") == 7
        assert await run_sql(server.url(), "SELECT pg_read_file('postmaster.pid')") != orphan


async def test_temporary_server_of_a_killed_process_is_removed(
    start_in_subprocess: Callable[..., tuple[subprocess.Popen[str], str]],
) -> None:
    process, url = start_in_subprocess()
    process.send_signal(signal.SIGKILL)
    process.wait()
    with EmbeddedPostgres(durable=False):
        assert eventually(lambda: not socket_folder(url).parent.exists())
