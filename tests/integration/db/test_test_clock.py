"""The test clock stops when a timer is due, and runs there what can have work."""

import asyncio
from dataclasses import dataclass, field, replace
from datetime import datetime, timedelta

from sqlalchemy import text

from deploy.trial.clock import ClockedService, TestClock
from services.cases.service import cases
from shared.timers import Timer, in_one_transaction
from tests.support.suite import SUITE

DAY = timedelta(days=1)


@dataclass
class Deadline:
    """One item of work, which makes ``follower`` due when it is done."""

    due: datetime | None = None
    follower: Deadline | None = None
    runs: list[datetime] = field(default_factory=list)
    done: datetime | None = None

    async def act(self, tx):
        self.runs.append(tx.now)
        if self.due is None or self.due > tx.now:
            return 0
        self.due, self.done = None, tx.now
        if self.follower:
            self.follower.due = tx.now
        return 1

    async def next_due(self, _tx):
        return self.due


def timers_of(*deadlines):
    return [
        Timer(str(n), in_one_transaction(one.act), one.next_due) for n, one in enumerate(deadlines)
    ]


async def clock_with(database, timers):
    """Return a clock, its time, and a function that gives the days from then until some moments."""
    service = replace(cases(suite=SUITE), timers=timers, pending_event=None)
    clock = TestClock([ClockedService(service, database)])
    start = await clock.now()
    return clock, start, lambda *moments: [round((one - start) / DAY) for one in moments]


async def test_timers_run_on_their_days_and_idle_ones_are_skipped(new_database):
    idle, second, last, polled = Deadline(), Deadline(), Deadline(), Deadline()
    overdue, first = Deadline(), Deadline(follower=second)
    timers = timers_of(idle, last, overdue, first, second)
    timers.append(Timer("polled", in_one_transaction(polled.act)))
    clock, start, days = await clock_with(await new_database(), timers)
    overdue.due, first.due = start - DAY, start + 2 * DAY
    polled.due, last.due = start + 3 * DAY, start + 5 * DAY

    await clock.advance_to(start + 10 * DAY)

    assert days(overdue.done, first.done, second.done, polled.done, last.done) == [2, 2, 2, 5, 5]
    assert days(*idle.runs) == [10]


async def test_rare_timers_run_once_a_week_and_at_the_target(new_database):
    rare, stops = Deadline(), {day: Deadline() for day in (1, 6, 8, 9, 16)}
    timers = [*timers_of(*stops.values()), Timer("rare", in_one_transaction(rare.act), None, 3600)]
    clock, start, days = await clock_with(await new_database(), timers)
    for day, deadline in stops.items():
        deadline.due = start + day * DAY

    await clock.advance_to(start + 17 * DAY)

    assert days(*rare.runs) == [8, 16, 17]


async def test_an_item_that_becomes_due_during_a_stop_runs_on_its_day(new_database):
    first, second = Deadline(), Deadline()
    clock, start, days = await clock_with(await new_database(), timers_of(second, first))
    first.due = start + 2 * DAY
    second.due = first.due + timedelta(microseconds=1)

    await clock.advance_to(start + 10 * DAY)

    assert days(first.done, second.done) == [2, 2]
    assert first.done < second.done


async def test_the_clock_waits_for_an_item_that_the_service_has_locked(new_database):
    """On day 2 the service holds the item, and moves it to day 3. The clock must stop there, not skip to day 10."""
    database, deadline, others = await new_database(), Deadline(), []

    async def as_the_service(is_locked):
        async with database.begin() as tx:
            # Gives the transaction an id, as locking a row would.
            await tx.value(text("SELECT CAST(pg_current_xact_id() AS text)"))
            is_locked.set()
            await asyncio.sleep(0.3)
            deadline.due += DAY

    async def act(tx):
        if others:
            return await deadline.act(tx)
        is_locked = asyncio.Event()
        others.append(asyncio.create_task(as_the_service(is_locked)))
        await is_locked.wait()
        return 0

    timer = Timer("shared", in_one_transaction(act), deadline.next_due)
    clock, start, days = await clock_with(database, [timer])
    deadline.due = start + 2 * DAY

    await clock.advance_to(start + 10 * DAY)
    await asyncio.gather(*others)

    assert deadline.done
    assert days(deadline.done) == [3]
