"""Health status and retry backoff of background workers."""

import asyncio
from collections import Counter

from shared.workers import FailureTracker, Supervisor
from tests.support.eventually import eventually


class FailingWorker:
    """A fake worker whose every attempt fails immediately. It advances its own clock by each retry delay."""

    def __init__(self) -> None:
        self.now = 1000.0
        self.counted = Counter[str]()
        self.failures = FailureTracker("timer", self._count, lambda: self.now)

    def _count(self, part: str, count: int) -> None:
        self.counted[part] += count

    def fail_for(self, seconds: float) -> None:
        until = self.now + seconds
        while self.now < until:
            self.now += self.failures.add(OSError("No space left on device"))


def test_worker_is_unhealthy_only_after_a_minute_of_failures() -> None:
    part = FailingWorker()
    part.fail_for(30)
    assert not part.failures.is_persistent
    part.fail_for(60)
    assert part.failures.is_persistent


def test_worker_is_healthy_again_after_a_period_without_failures() -> None:
    part = FailingWorker()
    part.fail_for(600)
    part.now += 30
    assert part.failures.is_persistent
    part.now += 60
    assert not part.failures.is_persistent
    part.fail_for(1)
    assert not part.failures.is_persistent, "an earlier outage does not count"


def test_retries_start_quickly_and_back_off_during_a_long_outage() -> None:
    part = FailingWorker()
    part.fail_for(5)
    assert part.counted["timer"] >= 3
    part.fail_for(900)
    assert part.counted["timer"] < 90


def test_a_part_counts_as_working_soon_after_a_long_outage() -> None:
    now = 0
    failures = FailureTracker("relay", lambda _part, _count: None, lambda: now)
    while now < 100:
        now += 25
        failures.add(ConnectionError())

    now += 30
    assert failures.is_persistent
    now += 10
    assert not failures.is_persistent


async def test_a_task_is_restarted_if_a_library_cancels_the_call_that_it_awaits() -> None:
    """aiormq does this when the broker has gone silent."""
    counted = Counter[str]()
    calls: list[asyncio.Future[None]] = []

    async def consume() -> None:
        calls.append(asyncio.Future())
        await calls[-1]

    async def is_restarted() -> bool:
        calls[0].cancel()
        return len(calls) > 1

    supervisor = Supervisor(lambda part, count: counted.update({part: count}))
    task = supervisor.start("consumer", consume)
    await asyncio.sleep(0)
    await eventually(is_restarted, within=10)
    await supervisor.close()

    assert counted["consumer"] == 1
    assert task.cancelled()
