"""A commit in one process wakes the workers of another process."""

import asyncio
import os
import signal
from collections.abc import AsyncIterator, Awaitable, Callable, Iterator
from contextlib import contextmanager
from functools import partial

import pytest
from sqlalchemy import text

from shared.db import wakeups
from shared.db.database import Database
from shared.db.wakeups import Alarm, Topic
from tests.support.messaging.supervised import supervised
from tests.support.postgres import ZONE, TestPostgres, read_value

pytestmark = pytest.mark.slow

LISTENERS = (
    "FROM pg_stat_activity WHERE datname = current_database()"
    " AND (query LIKE 'LISTEN%' OR query = 'SELECT')"
)


class Processes:
    """Two connection pools to one database, simulating the API process and the relay process."""

    def __init__(self, answering: Database, relaying: Database) -> None:
        self.answering = answering
        self.relaying = relaying
        self.relay = relaying.wakeups.alarm(Topic.OUTGOING_EVENTS)


@pytest.fixture
def fast_health_checks(monkeypatch: pytest.MonkeyPatch) -> None:
    """Shorten the interval and timeout of the health check on the wake-up connection."""
    monkeypatch.setattr(wakeups, "FALLBACK_POLL_SECONDS", 0.2)
    monkeypatch.setattr(wakeups, "PING_TIMEOUT_SECONDS", 0.2)


@pytest.fixture
async def processes(new_database: Callable[[], Awaitable[Database]]) -> AsyncIterator[Processes]:
    answering = await new_database()
    relaying = Database(answering.engine.url.render_as_string(hide_password=False), zone=ZONE)
    processes = Processes(answering, relaying)
    listen = partial(relaying.wakeups.listen, {Topic.OUTGOING_EVENTS})
    async with supervised(answering.wakeups.notify_other_processes, listen):
        yield processes
    await relaying.close()


async def commit_something(database: Database) -> None:
    async with database.begin() as tx:
        tx.wakes.add(Topic.OUTGOING_EVENTS)


async def nothing_due() -> None:
    """Report that the worker has no scheduled work."""


async def wait_for_wakeup(alarm: Alarm) -> None:
    async with asyncio.timeout(20):
        assert await alarm.sleep(nothing_due)


@contextmanager
def paused(process: int) -> Iterator[None]:
    """Pause a process until the block ends."""
    os.kill(process, signal.SIGSTOP)
    try:
        yield
    finally:
        os.kill(process, signal.SIGCONT)


async def test_commit_in_another_process_wakes_the_relay(processes: Processes) -> None:
    await wait_for_wakeup(
        processes.relay
    )  # the relay is always woken once when it starts to listen
    await commit_something(processes.answering)
    await wait_for_wakeup(processes.relay)


async def test_one_commit_wakes_all_workers_for_its_topic(processes: Processes) -> None:
    wakeups = processes.answering.wakeups
    alarms = [wakeups.alarm(Topic.OUTGOING_EVENTS) for _ in range(2)]
    await commit_something(processes.answering)
    for alarm in alarms:
        await wait_for_wakeup(alarm)


async def test_wakeups_resume_after_a_lost_connection(processes: Processes) -> None:
    await wait_for_wakeup(processes.relay)
    async with processes.answering.begin() as tx:
        await tx.run(text(f"SELECT pg_terminate_backend(pid) {LISTENERS}"))
    await wait_for_wakeup(processes.relay)
    await commit_something(processes.answering)
    await wait_for_wakeup(processes.relay)


async def test_wakeups_resume_after_the_connection_hangs(
    fast_health_checks: None, processes: Processes
) -> None:
    """The server's end of the connection is paused, as if a firewall dropped all packets."""
    await wait_for_wakeup(processes.relay)
    with paused(await read_value(processes.answering, text(f"SELECT pid {LISTENERS}"))):
        await wait_for_wakeup(processes.relay)
        await commit_something(processes.answering)
        await wait_for_wakeup(processes.relay)


async def test_wakeup_that_could_not_be_sent_is_sent_later(
    processes: Processes, postgres: TestPostgres
) -> None:
    await wait_for_wakeup(processes.relay)
    name = processes.answering.engine.url.database
    server = Database(postgres.server.url(name or ""), zone=ZONE)
    await read_value(server, text("REVOKE EXECUTE ON FUNCTION pg_notify FROM public"))
    await commit_something(processes.answering)
    waiting = asyncio.create_task(wait_for_wakeup(processes.relay))
    assert not (await asyncio.wait([waiting], timeout=0.5))[0]
    await read_value(server, text("GRANT EXECUTE ON FUNCTION pg_notify TO public"))
    await waiting
    await server.close()


async def test_rollback_does_not_wake_the_relay(processes: Processes) -> None:
    await wait_for_wakeup(processes.relay)
    with pytest.raises(ZeroDivisionError):
        async with processes.answering.begin() as tx:
            tx.wakes.add(Topic.OUTGOING_EVENTS)
            raise ZeroDivisionError
    waiting = asyncio.create_task(wait_for_wakeup(processes.relay))
    assert not (await asyncio.wait([waiting], timeout=0.2))[0]
    await commit_something(processes.answering)
    await waiting


async def test_workers_wake_when_the_clock_of_the_machine_jumps(processes: Processes) -> None:
    """The clock also jumps when a suspended machine resumes."""
    clock = {"ahead": 0.0}
    time = asyncio.get_running_loop().time
    watching = processes.answering.wakeups
    alarm = watching.alarm(Topic.TIMERS)
    task = asyncio.create_task(watching.watch_clock(lambda: time() + clock["ahead"]))
    waiting = asyncio.create_task(wait_for_wakeup(alarm))
    assert not (await asyncio.wait([waiting], timeout=1.5))[0]
    clock["ahead"] = 3600.0
    await waiting
    task.cancel()


async def test_pause_between_wakeups_for_timers_does_not_delay_the_relay(
    processes: Processes, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(wakeups, "TIMERS_PAUSE_SECONDS", 3600)
    await wait_for_wakeup(processes.relay)
    for _ in range(3):
        processes.answering.wakeups.wake({Topic.TIMERS})
        await commit_something(processes.answering)
        await wait_for_wakeup(processes.relay)
