"""A service with several processes on one port."""

import asyncio
import os
import signal
from collections.abc import AsyncIterator, Iterator
from contextlib import AsyncExitStack, ExitStack, asynccontextmanager, contextmanager
from pathlib import Path

import httpx
import pytest
from prometheus_client.parser import text_string_to_metric_families

from deploy.demo.caller import Caller
from deploy.issuer import DevelopmentIssuer
from shared.kernel.actor import Role
from shared.serve import WORKER_TIMEOUT_SECONDS
from shared.service.declaration import Service
from tests.support.deployment.topologies import ServiceProcess, serving_jwks
from tests.support.eventually import eventually
from tests.support.notifications.circulars import a_circular
from tests.support.suite import ISSUER

pytestmark = pytest.mark.deploy

NOWHERE = "http://127.0.0.1:9/"
SLOW_SECONDS = 6
"""A startup delay that exceeds uvicorn's default worker timeout."""

Counters = dict[tuple[str, frozenset[tuple[str, str]]], float]


@contextmanager
def paused(process: int) -> Iterator[None]:
    """Pause a process until the block ends."""
    os.kill(process, signal.SIGSTOP)
    try:
        yield
    finally:
        os.kill(process, signal.SIGCONT)


@asynccontextmanager
async def two_workers(service: Service, log: Path) -> AsyncIterator[tuple[ServiceProcess, Caller]]:
    """Run the API in two workers. Yield the process, and a secretary who opens a new connection for each request."""
    issuer = DevelopmentIssuer(None, issuer=ISSUER, environment="development")
    arguments = ("--parts=api", "--workers=2")
    new_connections = httpx.Limits(max_keepalive_connections=0)
    async with (
        serving_jwks(issuer) as jwks_url,
        ServiceProcess(service, jwks_url, "amqp://unused.invalid", *arguments, log=log) as process,
        httpx.AsyncClient(
            base_url=f"http://127.0.0.1:{process.port}", limits=new_connections
        ) as http,
    ):
        yield process, Caller(http, issuer.token(sub="secretary", roles=[Role.SECRETARY]))


async def test_two_workers_share_one_port_and_accept_the_same_cursors(
    service: Service, tmp_path: Path
) -> None:
    async with two_workers(service, tmp_path / "log") as (process, secretary):
        drafts = [await secretary.post("/v1/circulars", a_circular(), expect=201) for _ in "ab"]

        first, second = process.workers
        with paused(first):
            page = await secretary.get("/v1/circulars?limit=1")
        with paused(second):
            rest = await secretary.get(f"/v1/circulars?limit=1&cursor={page['next_cursor']}")

        assert {circular["id"] for circular in page["items"] + rest["items"]} == {
            draft["id"] for draft in drafts
        }


async def test_workers_that_have_served_requests_shut_down_cleanly(
    service: Service, tmp_path: Path
) -> None:
    log = tmp_path / "log"
    async with two_workers(service, log) as (process, secretary):
        for worker in process.workers:
            with paused(worker):  # so the other worker serves the request
                await secretary.get("/v1/circulars")

        assert await process.stop() == 0, log.read_text()


def count_startups(log: Path) -> int:
    return log.read_text().count("Application startup complete")


async def assert_the_log_would_show_a_killed_worker(process: ServiceProcess, log: Path) -> None:
    """The control case: kill a worker, and wait until it is replaced."""

    async def has_successor() -> bool:
        return count_startups(log) == 5

    first = process.workers[0]
    os.kill(first, signal.SIGKILL)

    await eventually(has_successor, within=180)
    assert f"Child process [{first}] died" in log.read_text()  # noqa: ASYNC240 - a small local file


async def test_slow_starting_workers_are_not_killed(service: Service, tmp_path: Path) -> None:
    log = tmp_path / "log"

    async def ready() -> int:
        return count_startups(log)

    async def all_ready() -> bool:
        return await ready() == 4

    async def all_exist() -> bool:
        return len(process.workers) == 4

    arguments = ("--parts=api", "--workers=4")
    process = ServiceProcess(service, NOWHERE, "amqp://unused.invalid", *arguments, log=log)
    async with AsyncExitStack() as stack:
        stack.push_async_exit(process)
        await process.launch()
        await eventually(all_exist, within=180)

        with ExitStack() as busy_machine:
            for worker in process.workers:
                busy_machine.enter_context(paused(worker))
            assert await ready() == 0, "a worker was ready before it was paused"
            await asyncio.sleep(SLOW_SECONDS)
        await eventually(all_ready, within=180)
        assert f"Uvicorn running on http://127.0.0.1:{process.port}" in log.read_text()
        assert "died" not in log.read_text()

        await assert_the_log_would_show_a_killed_worker(process, log)


def counters_in(exposition: str) -> Counters:
    """Parse the counter and histogram samples of a ``/metrics`` response, keyed by name and labels."""
    return {
        (sample.name, frozenset(sample.labels.items())): sample.value
        for metric in text_string_to_metric_families(exposition)
        if metric.type in ("counter", "histogram")
        for sample in metric.samples
    }


def assert_no_counter_vanished_or_decreased(seen: Counters, counted: Counters) -> None:
    """Only the metrics of a single process may vanish."""
    gone = {name for name in seen.keys() - counted.keys() if "process" not in name[0]}
    assert not gone
    assert [n for n, value in seen.items() if counted.get(n, value) < value] == []


def assert_the_requests_to_both_workers_are_summed(seen: Counters, round: int) -> None:
    """In each round, each worker answers ten public requests and ten that lack a token."""
    sent = {
        dict(labels)["status"]: value
        for (name, labels), value in seen.items()
        if name == "http_request_seconds_count" and "/v1/" in dict(labels)["route"]
    }
    assert sent == {"200": 20 * round, "401": 20 * round}


@pytest.mark.timeout(600)
async def test_metrics_count_the_requests_of_all_workers_including_killed_ones(
    service: Service,
) -> None:
    """A scrape reaches any one worker, and Prometheus would read a lower value as a counter reset.

    In each of three rounds, both workers serve requests and a scrape, and then one is killed and replaced.
    """
    arguments = ("--parts=api", "--workers=2")
    new_connections = httpx.Limits(max_keepalive_connections=0)
    async with (
        ServiceProcess(service, NOWHERE, "amqp://unused.invalid", *arguments) as process,
        httpx.AsyncClient(
            base_url=f"http://127.0.0.1:{process.port}", limits=new_connections, timeout=60
        ) as http,
    ):

        async def has_two_workers() -> bool:
            exposition = await scraped()
            counting = [pid for pid in process.workers if f'pid="{pid}"' in exposition]
            return len(counting) == 2

        async def scraped() -> str:
            return (await http.get("/metrics")).text

        await eventually(has_two_workers)
        seen = counters_in(await scraped())
        for round in range(1, 4):
            # The other worker serves both the requests and the scrape.
            for worker in process.workers:
                with paused(worker):
                    for path in ("/v1/event-types", "/v1/inbox") * 10:
                        await http.get(path)
                    counted = counters_in(await scraped())
                    assert_no_counter_vanished_or_decreased(seen, counted)
                    seen = counted
            assert_the_requests_to_both_workers_are_summed(seen, round)

            # Let uvicorn's pending health check finish. If a worker dies before it responds, uvicorn waits for the full
            # timeout.
            await asyncio.sleep(0.2)
            os.kill(process.workers[0], signal.SIGKILL)
            await eventually(has_two_workers, within=WORKER_TIMEOUT_SECONDS + 60)
