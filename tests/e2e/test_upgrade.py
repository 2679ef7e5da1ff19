"""Upgrade and rollback under load. Run with ``python -m pytest -m soak -s tests/e2e/test_upgrade.py``."""

import asyncio
import re
import shutil
import sys
import time
from collections import defaultdict
from collections.abc import AsyncIterator, Callable, Mapping, Sequence
from contextlib import asynccontextmanager
from dataclasses import dataclass, field
from itertools import count, cycle
from pathlib import Path
from random import Random
from typing import Any

import httpx
import pytest

from deploy.demo.member_list import invented_identifier
from deploy.service_definitions import services as declared
from services.signin.signer import Signer
from shared.settings import OWN_ISSUER
from tests.architecture.source_code import ROOT
from tests.support.containers import Machine
from tests.support.deployment.env_file import OPERATOR_SETTINGS
from tests.support.deployment.releases import next_release

pytestmark = [pytest.mark.soak, pytest.mark.rabbit, pytest.mark.timeout(1800)]

PER_SECOND = 5
PROCESSES = 2
(UPGRADE,) = re.findall(
    r"```sh\n([^`]*git pull[^`]*)```",
    (ROOT / "docs/operations/containers.md").read_text(encoding="utf-8"),
)


@dataclass
class LoadGenerator:
    """Load generator that sends requests to the processes in turn and retries a failed request once, on the next
    process.
    """

    ports: Mapping[str, Sequence[int]]
    token: Callable[[str], str]
    sent: int = 0
    repeated: list[str] = field(default_factory=list)
    failed: list[str] = field(default_factory=list)
    applied: set[str] = field(default_factory=set)
    slowest: float = 0

    @asynccontextmanager
    async def working(self) -> AsyncIterator[None]:
        """Send requests for the duration of the block, then print statistics."""
        working = asyncio.create_task(self._work())
        try:
            yield
        finally:
            working.cancel()
            await working
        sys.stdout.write(
            f"\n{self.sent} requests, {len(self.repeated)} failed at the first try, {len(self.failed)} at the second;"
            f" the slowest took {self.slowest:.1f} s\n"
        )

    async def _work(self) -> None:
        """Send requests until cancelled, then wait for the outstanding responses."""
        numbers = count(1)
        requests = cycle(
            (self._apply, self._report, *map(self._read, ("members", "rulebook", "feed.atom")))
        )
        async with (
            httpx.AsyncClient(timeout=60, trust_env=False) as http,
            asyncio.TaskGroup() as open,
        ):
            try:
                while True:
                    open.create_task(self._try(http, *next(requests)(next(numbers))))
                    await asyncio.sleep(1 / PER_SECOND)
            except asyncio.CancelledError:
                return

    def _apply(self, number: int) -> tuple[str, str, str, Any]:
        particulars = {
            "legal_name_zh": f"第{number}公司",
            "legal_name_en": f"Company {number}",
            "sectors": ["application_service"],
            "legal_representative": "张磊",
            "contact_email": "a@unit.example",
        }
        body = {
            "identifier": invented_identifier(Random(number)),
            "particulars": particulars,
            "accepts_rules": True,
        }
        return "membership", "POST", "applications", body

    def _report(self, number: int) -> tuple[str, str, str, Any]:
        return "cases", "POST", "oversight-reports", {"text": f"{number}"}

    def _read(self, path: str) -> Callable[[int], tuple[str, str, str, Any]]:
        service = {"members": "membership", "rulebook": "amendments", "feed.atom": "notifications"}[
            path
        ]
        return lambda _number: (service, "GET", path, None)

    async def _try(
        self, http: httpx.AsyncClient, service: str, method: str, path: str, body: Any
    ) -> None:
        self.sent += 1
        begun, key = time.monotonic(), f"key-{self.sent}"
        first = self.sent % PROCESSES
        headers = (
            {"Idempotency-Key": key} if method == "POST" and path != "oversight-reports" else {}
        )
        if path == "applications":
            headers["Authorization"] = f"Bearer {self.token(f'dev:{self.sent}')}"
        for attempt in range(2):
            port = self.ports[service][(first + attempt) % PROCESSES]
            try:
                answer = await http.request(
                    method, f"http://127.0.0.1:{port}/v1/{path}", json=body, headers=headers
                )
                error = (
                    "" if answer.status_code < 500 else f"{answer.status_code} {answer.text[:200]}"
                )
            except httpx.TransportError as unreachable:
                error = repr(unreachable)
            if not error:
                assert answer.status_code < 300, f"{path}: {answer.text}"
                break
            (self.failed if attempt else self.repeated).append(f"{method} {path}: {error}")
        self.slowest = max(self.slowest, time.monotonic() - begun)
        if path == "applications" and not error:
            self.applied.add(answer.json()["id"])


@pytest.fixture
def checkout(tmp_path: Path) -> Path:
    """A checkout of the current code, with production settings."""
    folder = next_release([], tmp_path / "this")
    (folder / ".env").write_text(OPERATOR_SETTINGS)
    shutil.copy(ROOT / "docker-compose.yml", folder)
    return folder


@dataclass
class Deployment:
    machine: Machine
    checkout: Path
    load: LoadGenerator = field(init=False)

    async def run(self, command: str, status: int = 0) -> str:
        done = await asyncio.to_thread(self.machine.run, command, folder=self.checkout)
        assert done.returncode == status, done.stdout + done.stderr
        return done.stdout + done.stderr

    async def upgrade(self, pull: str, status: int = 0) -> str:
        """Run the manual's commands, with ``pull`` in place of ``git pull``."""
        return await self.run(UPGRADE.replace("git pull", pull), status)

    async def stored_applications(self) -> set[str]:
        psql = "psql --username postgres --dbname membership --tuples-only"
        query = "SELECT id FROM applications"
        return set((await self.run(f"docker compose exec -T postgres {psql} -c '{query}'")).split())


@pytest.fixture
async def deployment(checkout: Path, tmp_path: Path) -> AsyncIterator[Deployment]:
    with Machine() as machine:
        deployment = Deployment(machine, checkout)
        await deployment.run("mkdir -p /srv/backups && sh deploy/docker/make-env")
        await deployment.run("docker compose up --detach --build --wait")
        await deployment.run(
            f"docker compose exec -T issuer cat /data/keys/issuer.json >{tmp_path}/key"
        )
        signer = Signer(tmp_path / "key", issuer=OWN_ISSUER)
        gateway = [machine.forward_port(8000)] * PROCESSES
        deployment.load = LoadGenerator(
            defaultdict(lambda: gateway), lambda sub: signer.token(sub=sub)
        )
        yield deployment


async def test_requests_succeed_during_an_upgrade_and_rollback_without_a_migration(
    deployment: Deployment,
) -> None:
    load = deployment.load

    async with load.working():
        await deployment.upgrade("touch shared/later.txt")
        await deployment.upgrade("rm shared/later.txt")

    assert load.failed == []
    assert len(load.repeated) <= load.sent / 100, "more than 1% of the requests needed a retry"
    assert await deployment.stored_applications() == load.applied


async def test_a_migration_stops_the_services_and_loses_no_entry(
    deployment: Deployment, tmp_path: Path
) -> None:
    later = next_release(declared(), tmp_path / "later")
    load = deployment.load

    async with load.working():
        await deployment.upgrade(f"mv services ../earlier && cp -r {later}/services .")
    refusal = await deployment.upgrade("rm -r services && mv ../earlier services", status=1)

    assert load.applied
    assert load.applied <= await deployment.stored_applications()
    assert not [failure for failure in load.failed + load.repeated if ": 500 " in failure]
    assert "restore the backup from before the upgrade" in refusal
    assert "before-" in await deployment.run("ls /srv/backups")
