"""The command ``gongyue up``, run as a separate process."""

import asyncio
import os
import shutil
import signal
import subprocess
import sys
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path

import httpx
import pytest

from deploy.issuer import DevelopmentIssuer
from deploy.oversight import decrypt_report, read_key
from deploy.trial.suite import AUTHORITY_KEY, open_data_folder
from shared.db.migration_runner import upgrade
from shared.kernel.actor import Role
from shared.settings import OWN_ISSUER
from tests.support.deployment.sql import execute
from tests.support.ports import free_port

pytestmark = pytest.mark.deploy

TIMEOUT_SECONDS = 60
GONGYUE = ("-m", "deploy.cli")
STOPPABLE_GONGYUE = """
import sys, threading, uvicorn
from deploy.cli import main

servers = []
create_server = uvicorn.Server.__init__

def remember_server(server, config):
    create_server(server, config)
    servers.append(server)

def stop_the_web_servers():
    sys.stdin.readline()
    for server in servers:
        server.should_exit = True

uvicorn.Server.__init__ = remember_server
threading.Thread(target=stop_the_web_servers, daemon=True).start()
main()
"""


@pytest.fixture(scope="module")
def data(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Path]:
    kept = tmp_path_factory.mktemp("up") / "kept"
    yield kept
    server = kept / "postgres"
    if server.is_symlink():  # the files are in another folder if the test runs as root
        subprocess.run(["rm", "-rf", server.resolve()], check=True)


@contextmanager
def serving(
    data: Path, port: int, program: Sequence[str] = GONGYUE
) -> Iterator[subprocess.Popen[str]]:
    """Start ``gongyue up``, wait until it is ready, and kill it on exit from the block."""
    command = [sys.executable, *program, "up", "--port", str(port), "--data", str(data)]
    with (
        (data.parent / "errors").open("w") as errors,
        subprocess.Popen(
            command, stdin=subprocess.PIPE, stdout=subprocess.DEVNULL, stderr=errors, text=True
        ) as process,
    ):
        try:
            wait_until(lambda: process.poll() is not None or is_ready(port))
            assert process.poll() is None
            yield process
        finally:
            process.kill()


def wait_until(is_true: Callable[[], bool]) -> None:
    """Wait for a condition. Fails the test after a minute."""
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while not is_true():
        assert time.monotonic() < deadline
        time.sleep(0.1)


def is_ready(port: int) -> bool:
    try:
        url = f"http://127.0.0.1:{port}/readyz"
        # Verify=False avoids loading certificates.
        return httpx.get(url, verify=False, trust_env=False).is_success
    except httpx.TransportError:
        return False


def postgres_pid(data: Path) -> int:
    """Process ID of the PostgreSQL server that the command started."""
    first, *_ = (data / "postgres" / "pgdata" / "postmaster.pid").read_text().splitlines()
    return int(first)


def assert_the_stored_keys_sign_tokens_and_decrypt_reports(data: Path, port: int) -> None:
    url = f"http://127.0.0.1:{port}/v1/oversight-reports"
    issuer = DevelopmentIssuer(
        data / "keys" / "issuer.json", issuer=OWN_ISSUER, environment="development"
    )
    token = issuer.token(sub="inspector", roles=[Role.AUTHORITY])

    with httpx.Client(trust_env=False) as http:
        assert http.post(url, json={"text": "未回避"}).status_code == 201
        answer = http.get(url, headers={"Authorization": f"Bearer {token}"})

    (report,) = answer.json()["items"]
    key = read_key(data / "keys" / AUTHORITY_KEY)
    assert decrypt_report(report, key) == ("未回避", [])


def assert_a_second_process_cannot_use_the_folder(data: Path) -> None:
    command = [sys.executable, "-m", "deploy.cli", "up", "--data", str(data)]

    second = subprocess.run(command, capture_output=True, text=True, check=False)

    assert second.returncode == 1
    assert "is in use by process" in second.stderr
    assert "Traceback" not in second.stderr


def assert_a_killed_postgres_is_restarted(data: Path, port: int) -> None:
    os.kill(postgres_pid(data), signal.SIGKILL)

    wait_until(lambda: not is_ready(port))
    wait_until(lambda: is_ready(port))


def assert_sigterm_also_stops_postgres(data: Path, process: subprocess.Popen[str]) -> None:
    server = postgres_pid(data)
    os.kill(server, 0)  # signal 0 only checks that the process exists

    process.send_signal(signal.SIGTERM)

    assert process.wait(TIMEOUT_SECONDS) == 0
    with pytest.raises(ProcessLookupError):
        os.kill(server, 0)


def test_up_manages_its_data_folder_and_postgres_from_start_to_sigterm(data: Path) -> None:
    port = free_port()
    with serving(data, port) as process:
        assert_the_stored_keys_sign_tokens_and_decrypt_reports(data, port)
        assert_a_second_process_cannot_use_the_folder(data)
        assert_a_killed_postgres_is_restarted(data, port)
        assert_sigterm_also_stops_postgres(data, process)


def test_up_refuses_the_data_of_a_later_release(tmp_path: Path) -> None:
    with open_data_folder(tmp_path / "later", is_new=True) as (service, *_):
        url = service.settings.database_url.get_secret_value()
        upgrade(url, service.migrations)
        asyncio.run(execute(url, "UPDATE alembic_version SET version_num = '09999'"))

    command = [sys.executable, *GONGYUE, "up", "--port", "0", "--data", tmp_path / "later"]
    ended = subprocess.run(
        command, capture_output=True, text=True, timeout=TIMEOUT_SECONDS, check=False
    )
    shutil.rmtree((tmp_path / "later" / "postgres").resolve())

    assert ended.returncode == 1
    assert "a later release has migrated it" in ended.stderr


def test_up_fails_when_its_web_server_has_stopped(data):
    with serving(data, free_port(), ["-c", STOPPABLE_GONGYUE]) as process:
        server = postgres_pid(data)
        process.communicate("stop\n", timeout=TIMEOUT_SECONDS)
        assert process.returncode == 1
    errors = (data.parent / "errors").read_text()
    assert errors.endswith("gongyue ends: its web server has stopped\n")
    with pytest.raises(ProcessLookupError):
        os.kill(server, 0)


def test_up_fails_when_its_database_cannot_be_started_again(data):
    version = data / "postgres" / "pgdata" / "PG_VERSION"
    with serving(data, free_port()) as process:
        right = version.read_text()
        version.write_text("99\n")
        os.kill(postgres_pid(data), signal.SIGKILL)
        assert process.wait(TIMEOUT_SECONDS) == 1
    version.write_text(right)
    assert "\ngongyue ends: data folder" in (data.parent / "errors").read_text()
