"""Upgrade and rollback under load. Run with ``python -m pytest -m soak -s tests/e2e/test_upgrade.py``."""

import asyncio
import re
import shutil
import sys
import time
from collections import defaultdict
from collections.abc import AsyncIterator, Callable, Mapping, Sequence
from contextlib import AsyncExitStack, asynccontextmanager
from dataclasses import dataclass, field
from itertools import count, cycle
from pathlib import Path
from random import Random
from typing import Any

import httpx
import pytest

from deploy.demo.member_list import invented_identifier
from deploy.issuer import DevelopmentIssuer
from deploy.service_definitions import services as declared
from deploy.trial.broker import RabbitNode
from services.signin.signer import Signer
from shared.service.declaration import Service
from shared.settings import OWN_ISSUER
from tests.architecture.source_code import ROOT
from tests.support.containers import Machine
from tests.support.deployment.commands import migrate
from tests.support.deployment.env_file import OPERATOR_SETTINGS
from tests.support.deployment.releases import RELEASED, extract_release, next_release
from tests.support.deployment.topologies import (
    ISSUER,
    ServiceProcess,
    configured_services,
    serving_jwks,
)
from tests.support.messaging.broker_topology import fresh_topology
from tests.support.postgres import TestPostgres, raw_connection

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


@asynccontextmanager
async def running(
    services: Sequence[Service], folder: Path, jwks_url: str, broker: str
) -> AsyncIterator[dict[str, list[ServiceProcess]]]:
    """Run the services of the release in ``folder`` for the duration of the block, and yield their processes by
    service.
    """
    processes: dict[str, list[ServiceProcess]] = {}
    async with AsyncExitStack() as stack:
        for service in services:
            for _ in range(PROCESSES):
                process = ServiceProcess(service, jwks_url, broker)
                process.folder = folder
                await stack.enter_async_context(process)
                processes.setdefault(service.name, []).append(process)
        yield processes


async def test_processes_of_the_first_release_and_of_this_one_work_side_by_side(
    postgres: TestPostgres, rabbit: RabbitNode, tmp_path: Path
) -> None:
    issuer = DevelopmentIssuer(None, issuer=ISSUER, environment="development")
    administrator = postgres.server.url().replace("+asyncpg", "")
    async with serving_jwks(issuer) as jwks_url:
        services = configured_services(postgres, rabbit, jwks_url)
        before = await asyncio.to_thread(extract_release, RELEASED[0], tmp_path / "before")
        # Earlier tests leave these databases at the current migrations, which the first release does not know.
        await asyncio.to_thread(postgres.server.drop_databases, [s.name for s in services])
        await asyncio.to_thread(migrate, before, services, administrator)
        await fresh_topology(rabbit.url, [service.name for service in services])

        async with running(services, before, jwks_url, rabbit.url) as processes:
            load = LoadGenerator(
                {name: [p.port for p in pair] for name, pair in processes.items()},
                lambda sub: issuer.token(sub=sub),
            )
            async with load.working():
                await asyncio.to_thread(migrate, ROOT, services, administrator)
                for process in (p for pair in processes.values() for p in pair):
                    await process.replace(ROOT)

    assert load.failed == []
    async with raw_connection(services[0].settings.database_url.get_secret_value()) as db:
        stored = {row["id"] for row in await db.fetch("SELECT id FROM applications")}
    assert stored == load.applied


async def test_requests_succeed_during_documented_upgrade_and_rollback(
    tmp_path: Path,
) -> None:
    this, later = tmp_path / "this", tmp_path / "later"
    next_release([], this)
    next_release(declared(), later)
    (this / ".env").write_text(OPERATOR_SETTINGS)
    for folder in (this, later):
        shutil.copy(ROOT / "docker-compose.yml", folder)
    with Machine() as machine:

        async def run(command: str) -> str:
            done = await asyncio.to_thread(machine.run, command, folder=this)
            assert done.returncode == 0, done.stderr
            return done.stdout

        await run("sh deploy/docker/make-env && docker compose up --detach --build --wait")
        await run(f"docker compose exec -T issuer cat /data/keys/issuer.json >{tmp_path}/key")
        signer = Signer(tmp_path / "key", issuer=OWN_ISSUER)
        gateway = [machine.forward_port(8000)] * PROCESSES
        load = LoadGenerator(defaultdict(lambda: gateway), lambda sub: signer.token(sub=sub))

        async with load.working():
            for pull in (
                f"mv services ../earlier && cp -r {later}/services .",  # the upgrade
                "rm -r services && mv ../earlier services",  # the rollback
            ):
                await run(UPGRADE.replace("git pull", pull))
        psql = "psql --username postgres --dbname membership --tuples-only"
        stored = await run(
            f"docker compose exec -T postgres {psql} -c 'SELECT id FROM applications'"
        )

    assert load.failed == []
    assert len(load.repeated) <= load.sent / 100, "more than 1% of the requests needed a retry"
    assert set(stored.split()) == load.applied, "an application was lost or stored twice"
