"""Every committed event has exactly one effect, in order, even if processes are killed."""

import asyncio
from collections.abc import Awaitable, Callable

import pytest
from sqlalchemy import text

from deploy.trial.broker import RabbitNode
from shared.db.database import Database
from tests.support.eventually import eventually
from tests.support.messaging.broker_topology import fresh_topology
from tests.support.messaging.event_effects import Effect, EffectComparison, compare_effects
from tests.support.messaging.event_workload import (
    create_workload_tables,
    recorded_effects,
    run_transactions,
)
from tests.support.messaging.processes import running_workers

pytestmark = pytest.mark.slow

TRANSACTIONS, AGGREGATES = 1_000, 100
NewDatabase = Callable[[], Awaitable[Database]]


async def _all_arrived(listener: Database, committed: set[Effect]) -> bool:
    return committed <= set(await recorded_effects(listener))


async def _url(database: Database) -> str:
    return database.engine.url.render_as_string(hide_password=False)


async def _run(
    new_database: NewDatabase,
    node: RabbitNode,
    *,
    relays: int,
    broken: str | None = None,
    kills: int = 1,
    crash_within: int = 4,
    transactions: int = TRANSACTIONS,
) -> tuple[EffectComparison, int]:
    """Commit transactions while the broker is killed repeatedly. Return the verdict and the number of process
    restarts.

    Each relay crashes within ``crash_within`` batches. A batch has at most 50 events and about 70% of the transactions
    commit, so a crash is certain if ``relays * (crash_within - 1)`` is below ``transactions / 75``.
    """
    publisher, listener = await new_database(), await new_database()
    await create_workload_tables(publisher, listener, aggregates=AGGREGATES)
    await fresh_topology(node.url, ["notifications"])
    where = [
        "--publisher", await _url(publisher), "--listener", await _url(listener),
        "--broker", node.url, *(["--broken", broken] if broken else []),
    ]  # fmt: skip
    commands = [["relay", *where, "--crash-within", str(crash_within)] for _ in range(relays)]
    commands += [["consumer", *where] for _ in range(2)]
    async with running_workers(*commands) as workers:
        writing = asyncio.create_task(
            run_transactions(publisher, transactions=transactions, aggregates=AGGREGATES)
        )
        for _ in range(kills):
            await eventually(_progress_probe(listener, writing), within=60)
            await asyncio.to_thread(node.kill)
            await asyncio.to_thread(node.start)
        committed = await writing
        await eventually(lambda: _all_arrived(listener, committed), within=120)
        await eventually(lambda: _all_published(publisher), within=60)
    return compare_effects(committed, await recorded_effects(listener)), sum(
        w.starts for w in workers
    ) - len(workers)


async def _all_published(publisher: Database) -> bool:
    async with publisher.begin() as tx:
        waiting = await tx.value(
            text("SELECT count(*) FROM outgoing_events WHERE published_at IS NULL")
        )
    return not waiting


# The test-slow suite covers this with the in-memory bus and in test_broker_killed.
@pytest.mark.soak
@pytest.mark.rabbit
@pytest.mark.parametrize("relays", [1, 4])
async def test_rabbitmq_events_are_applied_exactly_once_when_broker_is_killed(
    new_database: NewDatabase, breakable_rabbit: RabbitNode, relays: int
) -> None:
    """The relays also crash after the broker's confirmation, so some events are published twice."""
    verdict, crashes = await _run(new_database, breakable_rabbit, relays=relays)
    assert crashes > 0, "no relay crashed, so the test proves nothing"
    assert verdict.is_consistent, verdict


@pytest.mark.soak
@pytest.mark.rabbit
async def test_long_run_over_rabbitmq_with_five_crashes_of_the_broker(
    new_database: NewDatabase, breakable_rabbit: RabbitNode
) -> None:
    verdict, crashes = await _run(
        new_database, breakable_rabbit, relays=3, kills=5, transactions=10_000, crash_within=40
    )
    assert crashes > 0, "no relay crashed, so the test proves nothing"
    assert verdict.is_consistent, verdict


@pytest.mark.soak
@pytest.mark.rabbit
async def test_checker_detects_missing_deduplication(
    new_database: NewDatabase, breakable_rabbit: RabbitNode
) -> None:
    """Negative control: consumers apply events on arrival, and relays crash after the confirm."""
    verdict, crashes = await _run(
        new_database, breakable_rabbit, relays=2, broken="dedupe", kills=0
    )
    assert crashes > 0, "no relay crashed, so the control proves nothing"
    assert verdict.doubled
    assert not verdict.lost


@pytest.mark.soak
@pytest.mark.rabbit
async def test_checker_detects_out_of_order_events(
    new_database: NewDatabase, breakable_rabbit: RabbitNode
) -> None:
    """Negative control: relays publish any unpublished row, and consumers apply events on arrival."""
    verdict, _ = await _run(
        new_database, breakable_rabbit, relays=4, broken="order", kills=0, crash_within=0
    )
    assert verdict.out_of_order
    assert not verdict.lost


@pytest.mark.parametrize("relays", [4, pytest.param(1, marks=pytest.mark.soak)])
async def test_in_memory_events_are_applied_exactly_once_when_process_is_killed(
    new_database: NewDatabase, relays: int
) -> None:
    publisher, listener = await new_database(), await new_database()
    await create_workload_tables(publisher, listener, aggregates=AGGREGATES)
    command = [
        "embedded", "--publisher", await _url(publisher), "--listener", await _url(listener),
        "--relays", str(relays), "--crash-within", "200",
    ]  # fmt: skip

    async with running_workers(command) as [worker]:
        writing = asyncio.create_task(
            run_transactions(publisher, transactions=TRANSACTIONS, aggregates=AGGREGATES)
        )
        for _ in range(10):
            await eventually(_progress_probe(listener, writing), within=60)
            await worker.kill()
        committed = await writing
        await eventually(lambda: _all_arrived(listener, committed), within=120)
        assert worker.starts > 10, "the process must have restarted after each kill"

    verdict = compare_effects(committed, await recorded_effects(listener))
    assert verdict.is_consistent, verdict


def _progress_probe(
    listener: Database, writing: asyncio.Task[set[Effect]]
) -> Callable[[], Awaitable[bool]]:
    """Build a probe that returns True once there are more effects than at its first call, or ``writing`` is done."""
    before: list[int] = []

    async def probe() -> bool:
        before.append(len(await recorded_effects(listener)))
        return writing.done() or before[-1] > before[0]

    return probe
