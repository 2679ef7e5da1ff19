"""The servers and the commands of ``docs/operations/cluster.md``."""

import re
from pathlib import Path

from tests.architecture.source_code import ROOT
from tests.support.containers import Machine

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

    def add_replica(self) -> None:
        self.on("db1", PASSWORD + ADMIT)
        self.compose("run --rm -T --user 999 db2 sh -eu", PASSWORD + COPY)
        self.compose("up --detach --wait db2")
        self.on("db1", WAIT)

    def address_of(self, server: str) -> str:
        return self.on("suite", f"getent hosts {server}").split()[0]

    def move_name(self, name: str, server: str) -> None:
        """Let a host name point to ``server``. Open connections stay with the old one."""
        line = f"{self.address_of(server)} {name}"
        self._machine.run(
            f'others=$(grep -vw {name} /etc/hosts); printf "%s\\n" "$others" "{line}" >/etc/hosts',
            check=True,
        )

    def silence(self, server: str, clients: list[str]) -> None:
        """Drop all packets to a server. The ``clients`` keep its ARP entry, so they get no error either."""
        hardware = self.on(server, "ip -brief link show eth0").split()[2]
        entry = f"{self.address_of(server)} lladdr {hardware} dev eth0 nud permanent"
        for client in clients:
            self.compose(f"exec -T --user 0 {client} ip neigh replace {entry}")
        self.compose(f"exec -T --user 0 {server} ip link set eth0 down")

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
