"""Run the commands of ``docs/operations/without-containers.md`` verbatim on an isolated machine."""

import asyncio
import os
import re
import sys
from collections.abc import Iterator
from pathlib import Path
from urllib.parse import urlsplit

import pytest

from deploy.trial.suite import SERVICES
from services.signin.signer import JWKS_PATH
from tests.architecture.source_code import ROOT
from tests.support.broker import RabbitNode
from tests.support.containers import Machine
from tests.support.containers.network import forward
from tests.support.postgres import TestPostgres
from tests.support.tools import find_tool

pytestmark = [pytest.mark.deploy, pytest.mark.rabbit, pytest.mark.timeout(900)]

BLOCK = re.compile(r"^```(?:sh|text)\n(.*?)^```$", re.MULTILINE | re.DOTALL)
SERVER = re.compile(r"^((?:gongyue|python) .*--host (\S+)[^#\n]*|nginx [^#\n]*).*$", re.MULTILINE)
SERVERS = 5
READY = """
until (exec 3<>/dev/tcp/{host}/8000 && printf 'GET {path} HTTP/1.0\\r\\n\\r\\n' >&3 && head -n 1 <&3 | grep -q ' 200 ') 2>/dev/null
do kill -0 $! || exit 1; sleep 0.2; done
"""
HEALTH = {"issuer": "/.well-known/jwks.json", "hub": "/livez", "gateway": "/livez"}
PAGE = "curl --silent --fail http://gateway:8000/en/members\n"
NAMES = """
import asyncio
from tests.support.containers.network import DnsServer

async def main():
    await asyncio.get_running_loop().create_datagram_endpoint(lambda: DnsServer([]), ("127.0.0.53", 53))
    await asyncio.Event().wait()

asyncio.run(main())
"""
"""Script for a DNS server that answers from `/etc/hosts`, as systemd-resolved does."""


def in_background(command: re.Match[str]) -> str:
    """Return shell code that starts a server in the background and waits until it responds."""
    host = command[2] or "gateway"
    return f"{command[1]} &{READY.format(host=host, path=HEALTH.get(host, '/readyz'))}"


def script() -> str:
    """Return the manual's commands as one shell script, which ends by fetching a portal page."""
    text = (ROOT / "docs/operations/without-containers.md").read_text(encoding="utf-8")
    hosts, prepare, run = BLOCK.findall(text)
    servers, count = SERVER.subn(in_background, run)
    assert count == SERVERS
    names = f"cat >>/etc/hosts <<'E'\n{hosts}E\npython - <<'E' &\n{NAMES}E\n"
    end = "trap 'kill $(jobs -p); wait' EXIT"
    return f"set -eo pipefail\n{end}\n{names}{prepare}{servers}{PAGE}"


@pytest.fixture
def settings(postgres: TestPostgres) -> Iterator[dict[str, str]]:
    """Environment variables for a PostgreSQL server on which the services' databases do not exist yet."""
    name, nginx = f"operated_{os.getpid()}", Path(find_tool("nginx").path)
    yield {
        "PATH": f"{Path(sys.executable).parent}:{os.environ['PATH']}:{nginx.parent}",  # noqa: TID251
        "PYTHONPATH": str(ROOT),
        "GONGYUE_JWKS_URL": f"http://issuer:8000{JWKS_PATH}",
        "GONGYUE_BROKER_URL": "amqp://guest:guest@rabbitmq:5672/",
        "GONGYUE_DATABASE_ADMINISTRATOR_URL": postgres.server.url().replace("+asyncpg", ""),
        **{f"{s.upper()}_DATABASE_URL": postgres.server.url(f"{name}_{s}", name) for s in SERVICES},
    }
    postgres.server.drop_databases([f"{name}_{service}" for service in SERVICES])


async def test_the_commands_for_a_deployment_without_containers_succeed(
    settings: dict[str, str], rabbit: RabbitNode, tmp_path: Path
) -> None:
    (tmp_path / "deploy").symlink_to(ROOT / "deploy")
    (tmp_path / "commands").write_text(script())
    with Machine() as machine, machine.listen("rabbitmq", 5672) as listener:
        await forward(listener, "127.0.0.1", urlsplit(rabbit.url).port or 0)
        ended = await asyncio.to_thread(
            machine.run, "bash commands", folder=tmp_path, environment=settings
        )
    assert ended.returncode == 0, ended.stdout[-3000:] + ended.stderr[-3000:]
    assert "Members" in ended.stdout
