"""Runs the commands of ``docs/operations/cluster.md`` verbatim, then kills the first PostgreSQL and RabbitMQ servers to test
failover.
"""

import re
import shutil
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from tests.architecture.source_code import ROOT, SOURCE_PACKAGES
from tests.support.containers import Machine
from tests.support.eventually import eventually
from tests.support.tools import find_tool

pytestmark = [pytest.mark.deploy, pytest.mark.rabbit, pytest.mark.timeout(900)]

FOLDER = Path(__file__).parent
BLOCK = re.compile(r"^```(?:sh|text)\n(.*?)^```$", re.MULTILINE | re.DOTALL)
ADMIT, COPY, WAIT, URLS, TAKE_OVER, JOIN, GROW, HAPROXY = BLOCK.findall(
    (ROOT / "docs/operations/cluster.md").read_text(encoding="utf-8")
)
PASSWORD = "REPLICA_PASSWORD='one that is long'\n"
QUEUES = 8
SECONDS = 20
"""How long the clients write. A server is killed during this time."""


class Servers:
    """The servers described in ``docs/operations/cluster.md``, one container each."""

    def __init__(self, machine: Machine, folder: Path) -> None:
        self._machine, self._folder = machine, folder

    def compose(self, command: str, given: str = "") -> str:
        """Run ``docker compose``. Returns what it printed."""
        ended = self._machine.run(f"docker compose {command}", folder=self._folder, input=given)
        assert ended.returncode == 0, ended.stdout + ended.stderr
        return str(ended.stdout)

    def on(self, server: str, commands: str) -> str:
        """Run ``commands`` on a server."""
        return self.compose(f"exec -T {server} sh -eu", commands)

    def write(self, what: str) -> int:
        """Let a client write rows or messages for a while. Returns how many were confirmed."""
        script = (FOLDER / "write.py").read_text(encoding="utf-8")
        confirmed, longest = self.compose(
            f"exec -T suite python - {what} {SECONDS}", script
        ).split()
        print(f"{confirmed} {what} were confirmed, one after {longest} s")
        return int(confirmed)

    def stored(self, server: str) -> int:
        """Return the number of test rows on a PostgreSQL server."""
        count = "psql --username=postgres -At --command='SELECT count(*) FROM idempotency_keys' membership"
        return int(self.on(server, count))

    def queues(self, server: str) -> dict[str, list[str]]:
        """Return the message count and the member nodes of each queue, by queue name."""
        listed = self.on(server, "rabbitmqctl --quiet list_queues name messages members")
        return {line.split()[0]: line.split()[1:] for line in listed.splitlines()[1:]}


@pytest.fixture(scope="module")
def servers(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Servers]:
    """One PostgreSQL and three separate nodes of RabbitMQ, of which one is in use."""
    find_tool("haproxy")
    folder = tmp_path_factory.mktemp("cluster")
    for package in SOURCE_PACKAGES:
        shutil.copytree(ROOT / package, folder / package)
    shutil.copy(FOLDER / "docker-compose.yml", folder)
    url = URLS.splitlines(keepends=True)[0]
    others = [
        url.replace("membership", name).replace("MEMBERSHIP", name.upper())
        for name in ("cases", "amendments", "notifications")
    ]
    (folder / ".env").write_text("".join([URLS, *others]))
    (folder / "haproxy.cfg").write_text(HAPROXY)
    cookie = folder / "cookie"
    cookie.write_text("the same on all nodes")
    cookie.chmod(0o400)
    shutil.chown(cookie, 999)
    with Machine() as machine:
        servers = Servers(machine, folder)
        servers.compose("up --detach --build --wait db1 mq1 mq2 mq3 suite")
        servers.compose("up --detach --wait balancer")
        yield servers


async def test_failover_to_the_replica_loses_no_confirmed_write(servers: Servers) -> None:
    servers.on("suite", "python -m deploy.cli migrate")
    servers.on("db1", PASSWORD + ADMIT)
    servers.compose("run --rm -T --user 999 db2 sh -eu", PASSWORD + COPY)
    servers.compose("up --detach --wait db2")
    servers.on("db1", WAIT)

    async def both_have_rows() -> bool:
        return servers.stored("db2") > 0

    with ThreadPoolExecutor() as pool:
        writing = pool.submit(servers.write, "rows")
        await eventually(both_have_rows, within=60)
        servers.compose("kill db1")
        before = servers.stored("db2")
        servers.on("db2", TAKE_OVER)
        confirmed = writing.result()
    assert confirmed > before, "nothing was written after the loss"
    assert servers.stored("db2") >= confirmed


async def test_queues_survive_the_loss_of_their_original_node(servers: Servers) -> None:
    servers.on("suite", "python -m deploy.cli topology")
    for node in ("mq2", "mq3"):
        servers.on(node, JOIN)
    assert all(members.count("@") == 1 for _, members in servers.queues("mq1").values())
    servers.on("mq1", GROW)

    async def messages_arrive() -> bool:
        return servers.queues("mq2")["notifications.events.v1"][0] != "0"

    with ThreadPoolExecutor() as pool:
        writing = pool.submit(servers.write, "messages")
        await eventually(messages_arrive, within=60)
        servers.compose("kill mq1")
        confirmed = writing.result()
    assert len(servers.queues("mq2")) == QUEUES

    async def all_are_there() -> bool:
        """RabbitMQ updates its message counts only every few seconds."""
        return int(servers.queues("mq2")["notifications.events.v1"][0]) >= confirmed

    await eventually(all_are_there, within=20)
